// Recognises the same turns in several rounds, whose queries each repeat the whole conversation.
// Instructions and pictures do not count, because clients change or drop them between turns. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "crypto/digest.h"
#include "node/core/message.h"

namespace decentd {

// Of the first message that is no instruction. All rounds of a conversation share it.
Digest OpeningOf(std::span<const ChatMessage> messages);

// The user's questions. The results of tools, and further messages before a reply, are none.
uint32_t CountTurns(std::span<const ChatMessage> messages);

// A place at which an earlier round can have ended.
struct EarlierStep {
  Digest asked;                        // of the messages up to this place
  std::span<const ChatMessage> reply;  // the assistant's messages after it; can be empty
};

// decentctl ends the part of an answer that the user has seen with this note.
inline constexpr std::string_view kNoteOfStop = "\n\n[The user stopped this answer here.]";

// Whether the user has continued without waiting for the answer.
bool IsStoppedReply(const EarlierStep& step);

struct ConversationDigests {
  std::vector<EarlierStep> steps{};
  Digest asked{};  // of all messages
};

// The result refers to the messages.
ConversationDigests DigestsOf(std::span<const ChatMessage> messages);

}  // namespace decentd
