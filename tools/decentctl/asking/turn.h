// Asks one question on a terminal, and keeps its conversation up to date.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "tools/decentctl/asking/asking.h"

namespace decentd {

// The effect of a question on the last conversation.
enum class History : uint8_t {
  kUnchanged,
  kWithoutText,  // it begins a conversation that no follow-up can open
  kStored,
};

// A question that has passed all steps before its first round.
struct PlannedTurn {
  InquiryRequest request{};
  History history = History::kUnchanged;
  StoredTurns before{};    // the conversation that stays if the question has no answer
  MemberList consented{};  // to checks; this lasts as long as the conversation
  // These three are as in TerminalObserver::Options.
  bool detaches = false, needs_proof = false, prints_signed_text = true;
  std::function<void(const RoundId&)> on_round = [](const RoundId&) {};
};

// The end of a question.
struct AskedTurn {
  OrFailure<Answered> end;
  bool shows_text = false;  // the terminal already has the text of the only answer
  // The conversation with this turn. No value unless it is answered, or a person has stopped it.
  std::optional<StoredTurns> turns{};
};

// It prints neither the result nor the failure. Outside the chat, it does not return after Ctrl-C.
AskedTurn AskTurn(Asking& asking, PlannedTurn turn);

// No value unless the result has a delivered answer or a held call. If a revision has kept the last
// answer of `before`, the findings of its checks stay too.
std::optional<StoredTurns> TurnsAfter(const StoredTurns& before, const InquiryResult& result,
                                      const MemberList& consented);

// Providers then cache a document for the follow-ups. This costs a quarter more, and saves nine
// tenths in the next turn. Models cache later turns without a mark.
void MarkLongQuestion(std::vector<ChatMessage>& messages);

}  // namespace decentd
