// Turns a question into the follow-up of a stored conversation, for its receivers only.
#pragma once

#include <vector>

#include "absl/time/time.h"
#include "tools/decentctl/asking/last_conversation.h"
#include "tools/decentctl/asking/query_options.h"

namespace decentd {

// Applies --continue or --continue-from. Errors go to the context. REQUIRES: the query has the
// options' model and members.
ExitCode FollowConversation(const Context& context, const AskOptions& options, OnlineSetup& setup,
                            absl::Time deadline, Query& query);

// Makes a review the last conversation. `messages`: the material, and the findings as the
// assistant's reply. Its receivers are those that all `rounds` have.
void RememberReview(const Context& context, const AskOptions& options,
                    std::vector<ChatMessage> messages, const std::vector<SharedProof>& rounds);

}  // namespace decentd
