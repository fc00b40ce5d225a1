// The commands that have a conversation: they open it, inquire, and report each event to
// LastConversation. Errors go to the context.
#pragma once

#include <variant>

#include "tools/decentctl/asking/asking.h"

namespace decentd {

// Inquire for `ask`, `check` and `judge`.
std::variant<Answered, ExitCode> InquireInConversation(const Context& context, AskOptions options,
                                                       ChatMessage question);

}  // namespace decentd
