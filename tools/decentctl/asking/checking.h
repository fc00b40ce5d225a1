// The steps of `decentctl check` before and after its round. Errors go to the context.
#pragma once

#include <optional>

#include "absl/time/time.h"
#include "tools/decentctl/asking/last_conversation.h"
#include "tools/decentctl/asking/query_options.h"

namespace decentd {

// Turns the request into the check of its one candidate, or else of the terminal's last answer.
// `checked` then receives the stored conversation. Further members receive it only with consent.
// REQUIRES: the request has the options' model and members.
ExitCode PrepareCheck(const Context& context, const AskOptions& options, OnlineSetup& setup,
                      absl::Time deadline, InquiryRequest& request,
                      std::optional<EarlierConversation>& checked);

// Stores `checked` with the findings, if the check has any. Its receivers stay as they are.
void RememberFindings(const Context& context, const OnlineSetup& setup, EarlierConversation checked,
                      const InquiryResult& result);

}  // namespace decentd
