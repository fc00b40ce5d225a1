// The outcome of a round as canonical bytes, which Decisions sign and compare (SPEC, section 9).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/core/ids.h"
#include "node/core/roster.h"

namespace decentd {

enum class Outcome : uint8_t { kDecided = 1, kTooFewAnswers = 2, kTooFewSheets = 3, kCancelled = 4 };
std::string_view OutcomeName(Outcome outcome);  // "decided", "too_few_answers", ...

// The slots of a phase that were decided with 1, ascending by author, and the digests of their
// payloads.
using SlotSet = std::vector<std::pair<NodeIndex, Digest>>;

// H(A) or H(S): SHA-256 of the slot (2 bytes, big-endian) and the digest (32 bytes) of each
// element.
Digest DigestOfSet(const SlotSet& set);

struct Verdict {
  Outcome outcome = Outcome::kDecided;
  Digest winner;      // slot digest of the winning answer; zero unless decided
  Digest answers;     // H(A)
  Digest sheets;      // H(S); of the empty set if phase S did not run
  uint16_t answer_count = 0, sheet_count = 0;  // |A|, |S|: without Abstains
  uint16_t workers = 0, evaluators = 0;        // |W|, |E|
  Rule rule = Rule::kGeometricMedian;
  Digest result;      // of the aggregation, or of the CouncilReply; zero unless decided

  // Equal answers decided the round, and phase S did not run.
  bool unjudged() const { return outcome == Outcome::kDecided && sheet_count == 0; }

  friend bool operator==(const Verdict&, const Verdict&) = default;
  std::string Encode() const;  // fixed size, big-endian
  static std::optional<Verdict> Decode(std::string_view bytes);  // accepts only what Encode creates
};

}  // namespace decentd
