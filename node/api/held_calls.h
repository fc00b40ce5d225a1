// The message that asks a user about a withheld call, and the user's reply (AGENTS.md). The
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
                           std::string_view code, const JudgeErrors& errors);

// Replaces each such question by a note with its calls, and removes all codes. Returns a value if
// the user's last reply tries to approve. The first `answered` messages are no part of this reply.
std::optional<Approval> TakeApproval(std::vector<ChatMessage>& messages, size_t answered = 0);

// Whether the user has answered a question about exactly these calls. Clients can edit a message.
bool HasShown(const Approval& approval, std::span<const ToolCall> calls);

// Whether a note in the messages has one of these calls, and no later message has delivered it.
// The notes are part of the signed query, so the result is the same on each node and at each time.
bool RepeatsDeclinedCall(std::span<const ChatMessage> messages, const ToolOffer& offer,
                         std::span<const ToolCall> calls);

// One note with all such calls, for a text that replaces the conversation. Empty without any.
std::string NoteOfDeclinedCalls(const Query& query);

// The result's delivery without calls that the user has declined. Judges vary, so a repeated
// call would pass them sooner or later.
Delivery DeliveryToUser(const InquiryResult& result);

// Whether only the user can release the calls: the guard holds them, or they repeat a declined one.
bool AwaitsUser(const Delivery& to_user);

// The assistant's turn that stands for held calls in a conversation, and declines them.
std::string NoteForModels(const std::vector<ToolCall>& calls);

// Whether the round has answered these messages. Clients change their instructions and their own
// blocks, split messages in other places, and drop the oldest turns. These differences do not
// count.
bool IsConversationOf(const Query& round, std::span<const ChatMessage> messages);

}  // namespace decentd
