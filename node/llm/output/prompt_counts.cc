#include "node/llm/output/prompt_counts.h"

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "node/llm/output/cut_prompt.h"
#include "node/llm/output/thoughts.h"

namespace decentd::llm {
namespace {

constexpr size_t kMaxKnownConversations = 256;
constexpr int kMaxNeedlessTests = 4;  // each can cost as much as the prompt
constexpr uint32_t kTestReplyTokens = 16;
constexpr uint64_t kPaddingTokens = 128, kPaddingBytes = 4 * kPaddingTokens;

// One for each prefix of the conversation, from the first message on.
std::vector<size_t> HashesOfPrefixes(const Conversation& conversation) {
  std::vector<size_t> hashes;
  size_t hash = conversation.offer.tools.size() + conversation.sampling.response_format.size();
  for (const ChatMessage& message : conversation.messages) {
    hash = hash * 31 + std::hash<std::string>()(message.content) + message.images.size();
    hashes.push_back(hash);
  }
  return hashes;
}

void Prepend(const std::string& text, ChatMessage& message) {
  message.content.insert(0, text);
  for (Image& image : message.images) image.position += static_cast<uint32_t>(text.size());
}

// The part of a message that each template keeps.
std::string TextInTemplate(const ChatMessage& message) {
  return message.role == "assistant" ? WithoutThoughts(message.content).text : message.content;
}

// A template can drop the beginning of an answer, and the whole text beside its calls.
bool KeepsItsEnd(const ChatMessage& answer) {
  return answer.tool_calls.empty() && !IsBlank(TextInTemplate(answer));
}

// A server that drops whole turns stops up to one turn below its context.
bool IsNear(uint64_t tokens, uint64_t context) {
  return tokens >= context - context / 8 && tokens <= context + context / 8;
}

// The decision without a test.
bool IsLikelyCut(const Conversation& conversation, uint64_t read) {
  return IsContextLength(read) && IsCutWithoutThoughts(conversation.messages, read);
}

}  // namespace

bool IsCutWithoutThoughts(const std::vector<ChatMessage>& messages, uint64_t read) {
  if (!IsCutPrompt(messages, read, true)) return false;
  std::vector<ChatMessage> kept;
  kept.reserve(messages.size());
  for (const ChatMessage& message : messages)
    kept.push_back({message.role, TextInTemplate(message)});
  return IsCutPrompt(kept, read, true);
}

uint64_t PromptCounts::ExpectedTokens(const Conversation& conversation) const {
  const std::vector<size_t> hashes = HashesOfPrefixes(conversation);
  uint64_t later = 0, by_known = 0;
  const auto scaled = [&] { return static_cast<uint64_t>(density_ * static_cast<double>(later)); };
  for (size_t i = hashes.size(); i-- > 0;) {
    if (by_known == 0 && later > 0) {
      const auto known = std::ranges::find(known_, hashes[i], &Known::hash);
      if (known != known_.end()) by_known = known->tokens + scaled() / 2;
    }
    later += FewTokens(TextInTemplate(conversation.messages[i]));
  }
  return std::max(by_known, scaled());
}

void PromptCounts::Remember(const Conversation& conversation, uint64_t read) {
  size_t bytes = 0;
  for (const ChatMessage& message : conversation.messages) bytes += message.content.size();
  if (read < kMinContextTokens || read > bytes) return;
  if (known_.size() == kMaxKnownConversations) known_.pop_back();
  known_.push_front({HashesOfPrefixes(conversation).back(), read});
}

PromptCounts::Verdict PromptCounts::Check(const Conversation& conversation, uint64_t read) {
  if (read == 0 || conversation.messages.empty()) return Verdict::kWhole;
  most_read_ = std::max(most_read_, read);
  if (cut_at_ && read > *cut_at_ && !IsNear(read, *cut_at_)) cut_at_.reset();  // a larger context
  const uint64_t expected = ExpectedTokens(conversation);
  if (read >= expected || expected < kMinContextTokens) {
    Remember(conversation, read);
    return Verdict::kWhole;
  }
  // A cut leaves a full context or the last turn. It also moves the text, so no cache applies.
  const bool is_too_few =
      read < kMinContextTokens && read < FewTokens(conversation.messages.back().content);
  const bool fills_context = read >= kMinContextTokens && IsNear(read, most_read_);
  if (is_too_few || (omits_tokens_ && !fills_context)) return Verdict::kWhole;
  if (cut_at_ && IsNear(read, *cut_at_)) return Verdict::kCut;
  if (needless_tests_ < kMaxNeedlessTests) return Verdict::kNeedsTest;
  return IsLikelyCut(conversation, read) ? Verdict::kCut : Verdict::kWhole;
}

Conversation PromptCounts::Test(const Conversation& conversation, uint64_t read,
                                uint32_t number) const {
  Conversation test = conversation;
  test.sampling.max_tokens = kTestReplyTokens;
  std::vector<ChatMessage>& messages = test.messages;
  const auto last = messages.end() - 1;
  const auto first = std::find_if(
      messages.begin(), last, [](const ChatMessage& message) { return message.role != "system"; });
  // Some servers keep the first turn, and drop the following ones.
  const bool first_explains = read + 2 * FewTokens(first->content) >= ExpectedTokens(conversation);
  auto padded = first_explains || last - first < 2 ? first : first + 1;
  if (padded->role == "assistant" && !KeepsItsEnd(*padded)) {
    const auto user = std::ranges::find(padded, last, "user", &ChatMessage::role);
    padded = user == last ? first : user;
  }
  std::string padding;
  while (padding.size() < kPaddingBytes) padding += " the and for you";  // one token each
  if (padded->role == "assistant") {
    padded->content += padding;
  } else {
    Prepend(padding + "\n", *padded);
  }
  const std::string mark = Concat(100'000 + number % 900'000, "\n");
  Prepend(mark, messages.front());
  Prepend(mark, *last);
  for (ChatMessage& message : messages) message.cache_mark = false;  // writing to a cache costs
  return test;
}

bool PromptCounts::IsCutAfterTest(const Conversation& conversation, uint64_t read,
                                  uint64_t test_read) {
  most_read_ = std::max(most_read_, test_read);
  const bool is_constant = test_read == read && read < kMinContextTokens;
  if (test_read > 0 && !is_constant && test_read < read + kPaddingTokens / 4) {
    if (read >= kMinContextTokens) cut_at_ = read;
    return true;
  }
  ++needless_tests_;
  if (test_read == 0) return IsLikelyCut(conversation, read);
  if (is_constant || test_read > read + 2 * kPaddingBytes) {
    omits_tokens_ = true;
    return IsLikelyCut(conversation, test_read);
  }
  constexpr double kMargin = 0.8;
  const auto whole =
      static_cast<double>(std::max(read + kPaddingTokens, test_read) - kPaddingTokens);
  density_ *=
      kMargin * std::min(1.0, whole / static_cast<double>(ExpectedTokens(conversation) + 1));
  Remember(conversation, read);
  return false;
}

}  // namespace decentd::llm
