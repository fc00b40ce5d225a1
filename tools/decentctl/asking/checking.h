// The steps of a check before and after its round.
#pragma once

#include <optional>
#include <string>

#include "tools/decentctl/asking/follow_up.h"

namespace decentd {

// Turns the request into the check of this text, as an answer to the request's question.
ExitCode PrepareCheckOfText(const Asking& asking, std::string text, InquiryRequest& request);

// Turns the request into the check of the conversation's last answer. Further members need a
// consent, which `checked` then has. REQUIRES: ChooseMembers has applied `chosen` to the request.
ExitCode PrepareCheck(Asking& asking, EarlierConversation& checked, Naming naming,
                      const MemberOptions& chosen, InquiryRequest& request);

// Adds the check's findings to the conversation, and stores it. With an id, that is the last
// conversation, if it has the checked answer. Its receivers stay as they are. No value if it has
// added none.
std::optional<EarlierConversation> AddFindings(const Asking& asking, EarlierConversation checked,
                                               Naming naming, const InquiryResult& result);

}  // namespace decentd
