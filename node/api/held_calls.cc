#include "node/api/held_calls.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "node/council/approval_code.h"
#include "node/council/optional_pictures.h"
#include "node/proof/objections.h"
#include "node/text/text.h"

namespace decentd {
namespace {

// Clients store these words in their conversations, so later releases must recognise them.
constexpr std::string_view kQuestionHead = "The council has held a tool call";
constexpr std::string_view kObjectionLabel = "objection: ";
constexpr std::string_view kReasonLabel = "  judge's reason: ";
constexpr std::string_view kInvitation = "To run exactly this, reply with the code ";
constexpr std::string_view kAlternative = "Any other reply discards it";
constexpr std::string_view kRoundLabel = "Round: ";

// Models read this note instead. The call and the reasons are words of single members.
constexpr std::string_view kQuestionNote =
    "[A proposed tool call was held before it ran, and the user was asked about it.]";

// Characters that end a line, or hide or reorder text.
bool IsInvisible(uint32_t code) {
  constexpr std::pair<uint32_t, uint32_t> kRanges[] = {
      {0, 0x1F},        {0x7F, 0x9F},     {0xAD, 0xAD},      {0x61C, 0x61C},
      {0x180E, 0x180E}, {0x200B, 0x200F}, {0x2028, 0x202E},  {0x2060, 0x206F},
      {0xFEFF, 0xFEFF}, {0xFFF9, 0xFFFB}, {0xE0000, 0xE0FFF}};
  return std::ranges::any_of(
      kRanges, [&](const auto& range) { return range.first <= code && code <= range.second; });
}

// All of the text, on one line.
std::string VisibleLine(std::string_view text) {
  std::string line;
  while (!text.empty()) {
    const size_t length = std::max<size_t>(Utf8CharacterLength(text), 1);
    uint32_t code = static_cast<uint8_t>(text[0]) & (length == 1 ? 0xFF : 0x7F >> length);
    for (const char next : text.substr(1, length - 1)) code = code << 6 | (next & 0x3F);
    if (code == '\n' || code == '\r' || code == '\t') {
      line += ' ';  // white space of JSON
    } else if (IsInvisible(code)) {
      absl::StrAppendFormat(&line, "<U+%04X>", code);
    } else {
      line += text.substr(0, length);
    }
    text.remove_prefix(length);
  }
  return line;
}

// Where a question begins in an assistant's message, or npos. Clients can put words before it.
size_t QuestionIn(const ChatMessage& message) {
  if (message.role != "assistant") return std::string::npos;
  const std::string_view text = message.content;
  const size_t start = text.find(kQuestionHead);
  if (start == text.npos || IsBlank(text.substr(0, start))) return start;
  return text.find(kInvitation, start) == text.npos ? text.npos : start;
}

std::optional<RoundId> RoundOfQuestion(std::string_view question) {
  const size_t label = question.rfind(kRoundLabel);
  if (label == question.npos) return std::nullopt;
  const auto digest =
      Digest::FromHex(question.substr(label + kRoundLabel.size(), 2 * Digest::kSize));
  return digest ? std::optional(RoundId{*digest}) : std::nullopt;
}

// Finds our words in a quotation, which a client can wrap, indent or escape.
class Quoted {
 public:
  explicit Quoted(std::string_view words)
      : pattern_(absl::StrReplaceAll(
            std::string(Trim(words)),
            {{" ", R"((?:[\s>|]|\\+[nr]|&gt;|<br ?/?>)+)"}, {"'", R"(\S{1,8})"}})) {}

  size_t Find(std::string_view text, size_t from = 0) const {
    re2::StringPiece found;
    return pattern_.Match({text.data(), text.size()}, from, text.size(), re2::RE2::UNANCHORED,
                          &found, 1)
               ? static_cast<size_t>(found.data() - text.data())
               : text.npos;
  }

 private:
  re2::RE2 pattern_;
};

bool QuotesQuestion(std::string_view text) {
  static const Quoted parts[] = {Quoted(kQuestionHead), Quoted(kInvitation), Quoted(kAlternative)};
  return std::ranges::any_of(parts, [&](const Quoted& one) { return one.Find(text) != text.npos; });
}

// Empty unless the user has written one code. Some agents quote the last answer in a message of
// the user, for example to report that they cannot parse it. No person has decided then.
std::string CodeOfUser(std::span<const ChatMessage> reply) {
  std::string code;
  for (const ChatMessage& message : reply) {
    if (message.role == "system") continue;
    const std::string& text = message.content;
    if (message.role != "user" || QuotesQuestion(text)) return "";
    for (size_t at = 0; (at = FindApprovalCode(text, at)) != text.npos; ++at) {
      const std::string found = absl::AsciiStrToUpper(text.substr(at, kRemovedCode.size()));
      if (!code.empty() && found != code) return "";  // a list of guesses
      code = found;
    }
  }
  return code;
}

// A question can return in any message: as a subagent's result, or in a client's error report. Such
// a quotation must not give a judge's words the user's authority. Pictures keep their positions.
void BlankReasons(std::string& text) {
  constexpr size_t kMaxBytes = 64 * 1024;  // of the objections in one question
  constexpr size_t kMaxObjectionBytes = 1024;
  static const Quoted label(kReasonLabel), invitation(kInvitation);
  std::vector<size_t> invitations;
  for (size_t at = 0; (at = invitation.Find(text, at)) != text.npos; ++at)
    invitations.push_back(at);
  for (size_t at = 0; (at = label.Find(text, at)) != text.npos; ++at) {
    // A reason can imitate the invitation, so the last one counts.
    const auto after = std::ranges::upper_bound(invitations, at + kMaxBytes);
    size_t end = after == invitations.begin() ? 0 : *(after - 1);
    if (end < at) {  // a part of the question, or another text with these words
      const size_t before = std::min(at, kMaxObjectionBytes);
      if (!ContainsAny(std::string_view(text).substr(at - before, before), {kObjectionLabel}))
        continue;
      const std::string_view rest =
          Utf8Prefix(std::string_view(text).substr(at), kMaxObjectionBytes);
      end = at + std::min(rest.find('\n'), rest.size());
    }
    text.replace(at, end - at, end - at, ' ');
  }
}

// The role and the content of each turn, without white space and pictures.
std::vector<std::pair<std::string, std::string>> TurnsOf(std::span<const ChatMessage> messages) {
  while (messages.size() > 1 && messages.front().role == "system") messages = messages.subspan(1);
  std::vector<std::pair<std::string, std::string>> turns;
  for (const ChatMessage& message : messages) {
    const std::string role = message.role == "system" ? "user" : message.role;
    if (turns.empty() || turns.back().first != role) turns.emplace_back(role, "");
    std::string text = absl::StrReplaceAll(message.content, {{kMissingPart, ""}});
    for (const ToolCall& call : message.tool_calls) Append(text, call.name, call.arguments);
    std::erase_if(text, absl::ascii_isspace);
    turns.back().second += text;
  }
  return turns;
}

}  // namespace

std::string QuestionToUser(const CheckedBundle& proof, const Delivery& delivery,
                           std::string_view code) {
  // Each line of the block begins with our own words, so members cannot end it and write Markdown.
  std::string text =
      Concat(kQuestionHead, ", and needs your decision. It has not run.\n\n```text\n");
  for (const ToolCall& call : DeliveredAnswer(proof).tool_calls) {
    Append(text, "call: ", VisibleLine(call.name), " ", VisibleLine(call.arguments), "\n");
  }
  if (delivery.assurance->withheld != Withheld::kHeld) {
    Append(text, "cause: ", VisibleLine(delivery.cause), "\n");
  }
  for (JudgeObjection& objection : ObjectionsOf(proof, *delivery.assurance)) {
    Append(text, kObjectionLabel, objection.text, "\n");
    RemoveApprovalCodes(objection.reason);
    if (IsBlank(objection.reason)) continue;
    Append(text, kReasonLabel, "\"", VisibleLine(objection.reason), "\"\n");
  }
  Append(text, "```\n\n", kInvitation, code, ". ", kAlternative, ".\n\n", kRoundLabel,
         proof.round.Hex());
  return text;
}

std::optional<Approval> TakeApproval(std::vector<ChatMessage>& messages) {
  std::optional<Approval> approval;
  for (auto message = messages.begin(); message != messages.end(); ++message) {
    if (const size_t start = QuestionIn(*message); start != std::string::npos) {
      const std::string_view question = std::string_view(message->content).substr(start);
      const auto next =
          std::ranges::find(message + 1, messages.end(), "assistant", &ChatMessage::role);
      const std::span reply(message + 1, next);
      const std::optional<RoundId> round = RoundOfQuestion(question);
      if (round && next == messages.end() && message->tool_calls.empty()) {
        std::string code = CodeOfUser(reply);
        const auto history = static_cast<size_t>(message - messages.begin());
        if (!code.empty()) approval = {*round, std::move(code), history};
      }
      message->content.replace(start, std::string::npos, kQuestionNote);
    }
    BlankReasons(message->content);
    RemoveApprovalCodes(*message);
  }
  return approval;
}

bool IsConversationOf(const Query& round, std::span<const ChatMessage> messages) {
  const auto given = TurnsOf(messages);
  auto answered = TurnsOf(round.messages);
  if (given.empty()) return false;
  if (given.back().first == "assistant") answered.pop_back();  // the node's request to continue
  return given.size() <= answered.size() &&
         std::equal(given.rbegin(), given.rend(), answered.rbegin());
}

}  // namespace decentd
