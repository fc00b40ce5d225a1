// Lets `ask --continue` follow a question whose command has ended before its round did.
#pragma once

#include "absl/time/time.h"
#include "tools/decentctl/asking/asking.h"
#include "tools/decentctl/asking/last_conversation.h"

namespace decentd {

// Stores a delivered answer or a held call as the last conversation. Otherwise the question stays
// unanswered.
void Remember(const Context& context, const LastConversation& last, const InquiryResult& result);

// Makes it the last turn of the conversation, and tells the person so. `roster`: of its round.
// `before`: the receivers of the conversation that the question has followed.
void RememberStopped(const Context& context, const LastConversation& last, const Roster& roster,
                     const std::optional<Audience>& before, const StoppedTurn& turn);

// Waits for the round of the open question, if any, and remembers its answer. kOk also if the round
// has none. After an error, a later call can still get the answer.
ExitCode CatchUp(const Context& context, OnlineSetup& setup, const LastConversation& last,
                 absl::Time deadline);

}  // namespace decentd
