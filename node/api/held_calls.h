// The message that asks a user about a withheld call, and the user's reply (docs/AGENTS.md). The
// message names its round, so the node stores only the proof. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/api/client_format.h"

namespace decentd {

// REQUIRES: the delivery is withheld.
std::string QuestionToUser(const CheckedBundle& proof, const Delivery& delivery,
                           std::string_view code);

// Replaces each such question by a note, and removes all codes. Returns the code that the user has
// written if the conversation ends with a question and the user's reply.
std::optional<Approval> TakeApproval(std::vector<ChatMessage>& messages);

// Whether the round has answered these messages. Clients change their instructions, split messages
// in other places, and drop the oldest turns, so these differences do not count.
bool IsConversationOf(const Query& round, std::span<const ChatMessage> messages);

}  // namespace decentd
