// Reminds a user of the point at which a conversation stands.
#pragma once

#include <string>

#include "tools/decentctl/asking/earlier_conversation.h"
#include "tools/decentctl/base/context.h"

namespace decentd::chat {

// Prints the title, the last question and its answer.
void ShowLastTurn(const Context& context, const EarlierConversation& conversation);

// The first words of the last question.
std::string TitleOfLastTurn(const EarlierConversation& conversation);

}  // namespace decentd::chat
