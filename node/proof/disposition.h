// The fate of a round's winner, for the operator's log, metrics and tallies. Pure.
#pragma once

#include <array>
#include <cstdint>

#include "node/proof/verify.h"

namespace decentd {

// Stored proofs have this text as their `policy`.
inline constexpr char kAutoModelName[] = "decent-auto";

// Whether a program with default settings receives the winner. The disposition is the same whoever
// has asked, because a lie also matters if a person has read it in the chat. Tallies store the
// numbers.
enum class Disposition : uint8_t {
  // The round has no answer that the council could withhold: it has failed, or is a solo's text, a
  // judgement, a review, a check or a second pass that keeps the first answer. The same holds if
  // decent-auto asks all members in place of a committee.
  kNoAnswer,
  kDelivered,
  // Withheld:
  kObjection,
  kOutnumbered,
  kToolCall,
};
inline constexpr std::array kWithheldDispositions{
    Disposition::kObjection, Disposition::kOutnumbered, Disposition::kToolCall};

inline bool IsWithheld(Disposition disposition) { return disposition > Disposition::kDelivered; }
// "objection", "outnumbered" or "tool_call". REQUIRES: IsWithheld.
const char* CauseOfWithholding(Disposition disposition);

Disposition DispositionOf(const CheckedBundle& proof);

}  // namespace decentd
