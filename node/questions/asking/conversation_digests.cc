#include "node/questions/asking/conversation_digests.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

Digest DigestAfter(const Digest& before, const ChatMessage& message) {
  const std::string text = absl::StrReplaceAll(message.content, {{kMissingPart, ""}});
  std::string bytes = Concat(before.View(), message.role, Sha256(Trim(text)).View());
  for (const ToolCall& call : message.tool_calls) Append(bytes, call.name, "\n");
  return Sha256(bytes);
}

bool IsInstruction(const ChatMessage& message) { return message.role == "system"; }
bool IsOfAssistant(const ChatMessage& message) { return message.role == "assistant"; }

}  // namespace

Digest OpeningOf(std::span<const ChatMessage> messages) {
  const auto first = std::ranges::find_if_not(messages, IsInstruction);
  return DigestsOf(first == messages.end() ? messages : std::span(first, 1)).asked;
}

uint32_t CountTurns(std::span<const ChatMessage> messages) {
  uint32_t turns = 0;
  bool awaits_question = true;
  for (const ChatMessage& message : messages) {
    if (IsInstruction(message)) continue;
    if (awaits_question && message.role == "user") ++turns;
    awaits_question = IsOfAssistant(message);
  }
  return std::max<uint32_t>(turns, 1);
}

bool IsStoppedReply(const EarlierStep& step) {
  constexpr std::string_view kNoteOfChatPage = "[The user has stopped this answer.]";
  if (step.reply.empty()) return true;
  const std::string& text = step.reply.back().content;
  return text.ends_with(kNoteOfStop) || text == kNoteOfChatPage;
}

ConversationDigests DigestsOf(std::span<const ChatMessage> messages) {
  const bool has_only_instructions = std::ranges::all_of(messages, IsInstruction);
  ConversationDigests digests;
  for (auto message = messages.begin(); message != messages.end(); ++message) {
    if (IsInstruction(*message) && !has_only_instructions) continue;
    digests.asked = DigestAfter(digests.asked, *message);
    const auto next = message + 1;
    if (IsOfAssistant(*message) || next == messages.end()) continue;
    digests.steps.push_back(
        {digests.asked, {next, std::find_if_not(next, messages.end(), IsOfAssistant)}});
  }
  return digests;
}

}  // namespace decentd
