#include "node/llm/judge/judge_texts.h"

#include <algorithm>
#include <bit>
#include <optional>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/check.h"
#include "node/llm/answering.h"
#include "node/llm/judge/judge_labels.h"
#include "node/llm/judge/tool_judging.h"

namespace decentd::llm {
namespace {

constexpr size_t kMaxOverlapBytes = 200;  // on each side of a border
constexpr size_t kRepeatedStartBytes = 200;
constexpr std::string_view kElsewhere = "\n[... shown in other requests ...]\n";
constexpr size_t kLastingLabelLength = 6;  // so that a growing text rarely contains one by chance

std::string TurnRule(const std::string& mark) {
  return Concat("Only ", mark,
                " begins a turn. The turn ends only where the code after its role is repeated.");
}

std::string_view Characters(std::string_view text, TextRange range) {
  return Utf8Prefix(text, range.end).substr(Utf8Prefix(text, range.begin).size());
}

}  // namespace

std::string BothEnds(std::string_view text, size_t each, std::string_view between) {
  if (text.size() <= 2 * each) return std::string(text);
  return Concat(Utf8Prefix(text, each), between,
                Characters(text, {text.size() - each, text.size()}));
}

std::array<TextRange, 2> TextRange::Halves(bool grows) const {
  const size_t first = grows ? std::bit_floor(size() * 2 / 3) : size() / 2;
  const size_t middle = begin + first;
  const size_t overlap = std::min(kMaxOverlapBytes, first / 4);
  return {{{begin, middle + overlap}, {middle - overlap, end}}};
}

std::string TextPart(std::string_view text, TextRange range) {
  std::string part;
  if (range.begin > 0) Append(part, Utf8Prefix(text, kRepeatedStartBytes), kElsewhere);
  part += Characters(text, range);
  if (range.end < text.size()) part += kElsewhere;
  return part;
}

JudgedQuestion::JudgedQuestion(const Conversation& conversation, std::string_view secret,
                               std::optional<TextPlace> common) {
  ChooseLabels(conversation, secret, common);
  const std::vector<ChatMessage>& messages = conversation.messages;
  const bool continued = common || IsLikelyContinued(conversation);
  std::string format = conversation.sampling.response_format;
  if (!format.empty()) format.insert(0, "[the client can read only answers in this format]\n");
  if (!continued && messages.size() == 1 && messages[0].role == "user") {
    text_ = WithPictures(messages[0]);
    last_request_ = whole();
    turns_[0] = {"user", mark_};
    if (!format.empty()) Append(text_, "\n\n", format);
    return;
  }
  text_ = TurnRule(mark_);
  turns_[0] = {"client", mark_};
  if (!conversation.offer.tools.empty())
    AddTurn("client", DescribeTools(conversation.offer), secret);
  if (!format.empty()) AddTurn("client", format, secret);
  for (size_t i = 0; i < messages.size(); ++i) {
    const ChatMessage& message = messages[i];
    const bool ends_common = common && common->message == i;
    if (!ends_common || common->position == message.content.size()) {
      AddTurn(message.role, DescribeMessage(message, WithPictures(message)), secret,
              ends_common || message.cache_mark);
      continue;
    }
    Require(message.images.empty(), "a common beginning divides no message with pictures");
    AddTurn(message.role, DescribeMessage(message, message.content.substr(0, common->position)),
            secret, /*cache_mark=*/true);
    const size_t request_begin = last_request_.begin;
    AddTurn(message.role, DescribeMessage(message, message.content.substr(common->position)),
            secret);
    last_request_.begin = request_begin;
  }
  // These rules can change with each step.
  if (const std::string rules = DescribeToolUse(conversation.offer); !rules.empty()) {
    AddTurn("client", rules, secret);
  }
}

void JudgedQuestion::ChooseLabels(const Conversation& conversation, std::string_view secret,
                                  std::optional<TextPlace> common) {
  std::vector<std::string> texts = {Squeezed(DescribeTools(conversation.offer)),
                                    Squeezed(conversation.sampling.response_format)};
  for (const ChatMessage& message : conversation.messages) {
    texts.push_back(Squeezed(DescribeMessage(message, message.content)));
  }
  const auto user = std::ranges::find(conversation.messages, "user", &ChatMessage::role);
  Digest first = user == conversation.messages.end() ? Digest() : Sha256(user->content);
  if (common) {
    std::string instructions;
    for (size_t i = 0; i < common->message; ++i) instructions += conversation.messages[i].content;
    instructions.append(conversation.messages[common->message].content, 0, common->position);
    first = Sha256(instructions);
  }
  SecretNumbers numbers(Concat(secret, "question", first.View()));
  const std::vector<std::string> labels = RandomLabels(numbers, 2, texts, kLastingLabelLength);
  mark_ = labels[0];
  fence_ = labels[1];
}

std::string JudgedQuestion::WithPictures(const ChatMessage& message) {
  std::string text;
  size_t begin = 0;
  for (const Image& image : message.images) {
    const size_t end = std::clamp<size_t>(image.position, begin, message.content.size());
    images_.push_back(&image);
    text.append(message.content, begin, end - begin);
    Append(text, "[", mark_, " picture ", images_.size(), "]");
    begin = end;
  }
  text.append(message.content, begin);
  return text;
}

void JudgedQuestion::AddTurn(const std::string& role, const std::string& text,
                             std::string_view secret, bool cache_mark) {
  SecretNumbers numbers(Concat(secret, "seal", mark_, text_.size(), role, Sha256(text).View()));
  const std::string seal = RandomLabels(numbers, 1, {}, kLastingLabelLength).front();
  text_ += "\n\n";
  turns_[text_.size()] = {role, seal, cache_mark};
  starts_[seal] = text_.size();
  Append(text_, "[", mark_, " ", role, " ", seal, "]\n");
  if (role == "user") last_request_ = {text_.size(), text_.size() + text.size()};
  Append(text_, text, "\n[", mark_, " end ", seal, "]");
}

std::vector<BlockEnd> JudgedQuestion::BlocksIn(std::string_view part) const {
  const std::string start = Concat("[", mark_, " ");
  std::vector<BlockEnd> blocks;
  for (size_t at = 0; (at = part.find(start, at)) != part.npos; ++at) {
    const size_t end = part.find_first_of("]\n", at);
    if (end == part.npos || part[end] != ']') continue;  // the border of a part
    const std::vector<std::string_view> words = Split(part.substr(at, end - at), ' ');
    size_t number = 0;
    if (const auto sealed = starts_.find(words.back());
        words[1] == "end" && sealed != starts_.end()) {
      const Turn& turn = turns_.at(sealed->second);
      blocks.push_back({end + 1, nullptr, turn.cache_mark, turn.role});
    } else if (words[1] == "picture" && ParseNumber(words.back(), number) &&
               number - 1 < images_.size()) {
      blocks.push_back({end + 1, images_[number - 1]});
    }
  }
  return blocks;
}

std::string JudgedQuestion::Part(TextRange range) const {
  std::string part;
  if (range.begin > 0) {
    const Turn& turn = std::prev(turns_.upper_bound(range.begin))->second;
    Append(part, TurnRule(mark_), kElsewhere, "[", mark_, " ", turn.role, " ", turn.seal,
           ", continued]\n");
  }
  part += Characters(text_, range);
  if (range.end < text_.size()) part += kElsewhere;
  if (last_request_.size() > 0 &&
      (last_request_.begin < range.begin || last_request_.end > range.end)) {
    Append(part, "\n\n[", mark_, " the user's last request]\n",
           BothEnds(Characters(text_, last_request_), range.size() / 8, kElsewhere));
  }
  return part;
}

}  // namespace decentd::llm
