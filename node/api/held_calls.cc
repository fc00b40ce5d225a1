#include "node/api/held_calls.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "node/api/user_reply.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/base/text/unicode.h"
#include "node/core/canonical_arguments.h"
#include "node/core/equal_answers.h"
#include "node/core/limits.h"
#include "node/proof/objections.h"
#include "node/questions/asking/approval_code.h"
#include "node/questions/asking/optional_pictures.h"
#include "node/questions/report/json.h"

namespace decentd {
namespace {

// Clients store these words in their conversations, so later releases must recognise them.
constexpr std::string_view kQuestionHead = "The council has held a tool call";
constexpr std::string_view kCallLabel = "call: ";
constexpr std::string_view kObjectionLabel = "objection: ";
constexpr std::string_view kReasonLabel = "  judge's reason: ";
constexpr std::string_view kInvitation = "To run exactly this, reply with the code ";
constexpr std::string_view kAlternative = "Any other reply discards it";
constexpr std::string_view kRoundLabel = "Round: ";

// Models read this note and the calls instead. The reasons are words of single judges.
constexpr std::string_view kQuestionNote =
    "[A proposed tool call was held before it ran, and the user was asked about it.]";
constexpr std::string_view kNoteEnd = "[Any reply other than its approval code declines the call.]";

// Arguments in which agents explain a call to the user. Models word them anew each time.
constexpr const char* kExplainingArguments[] = {"description", "explanation", "justification"};

// All of the text, on one line.
std::string VisibleLine(std::string_view text) {
  std::string line;
  while (!text.empty()) {
    const uint32_t code = TakeCharacter(text);
    if (code == '\n' || code == '\r' || code == '\t') {
      line += ' ';  // white space of JSON
    } else if (IsInvisible(code)) {
      absl::StrAppendFormat(&line, "<U+%04X>", code);
    } else {
      line += Utf8Of(code);
    }
  }
  return line;
}

// Where a question begins in an assistant's message, or npos. Clients can put words before it.
size_t QuestionIn(const ChatMessage& message) {
  if (message.role != "assistant") return std::string::npos;
  const std::string_view text = message.content;
  const size_t start = text.find(kQuestionHead);
  if (start == text.npos || IsBlank(text.substr(0, start))) return start;
  if (text.find(kQuestionNote) < start) return text.npos;  // a call in a note has these words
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

// Removes the lines up to the next call from a question or a note.
std::optional<ToolCall> TakeShownCall(std::string_view& text) {
  while (!text.empty()) {
    std::string_view line = TakeLine(text);
    if (!line.starts_with(kCallLabel)) continue;
    line.remove_prefix(kCallLabel.size());
    const std::string_view name = line.substr(0, line.find(' '));
    return ToolCall{"", std::string(name), std::string(Trim(line.substr(name.size())))};
  }
  return std::nullopt;
}

// A client can send any text as a question. One call beyond the maximum shows that it is forged.
std::vector<ToolCall> ShownCalls(std::string_view question) {
  std::vector<ToolCall> calls;
  while (std::optional<ToolCall> call = TakeShownCall(question)) {
    calls.push_back(*std::move(call));
    if (calls.size() > limits::kMaxToolCalls) break;
  }
  return calls;
}

// Some models write null for an omitted argument, or end a command with a line break.
std::string WithoutEmptyParts(std::string_view arguments) {
  const Json given = ParseJson<Json>(arguments);
  if (!given.is_object()) return std::string(Trim(arguments));
  Json kept = Json::object();
  for (const auto& [name, value] : given.items()) {
    if (value.is_null()) continue;
    kept[name] = value.is_string() ? Json(Trim(value.get_ref<const std::string&>())) : value;
  }
  return Dump(kept);
}

// Equal for equal calls, whether they come from a model or from a note.
Digest ShownCallDigest(const ToolCall& call, const ToolOffer& offer) {
  std::vector<std::string> prose(std::begin(kExplainingArguments), std::end(kExplainingArguments));
  if (const auto tool = std::ranges::find(offer.tools, call.name, &Tool::name);
      tool != offer.tools.end()) {
    prose.insert(prose.end(), tool->prose_arguments.begin(), tool->prose_arguments.end());
  }
  std::string arguments = WithoutEmptyParts(call.arguments);
  if (CanonicalValue(arguments)) arguments = NormalSpelling(arguments);
  RemoveApprovalCodes(arguments);
  return CallDigest({"", VisibleLine(call.name), VisibleLine(arguments)}, prose);
}

// The calls of notes that no later message has delivered. A summary has its note in a user's turn.
std::map<Digest, ToolCall> DeclinedCalls(std::span<const ChatMessage> messages,
                                         const ToolOffer& offer) {
  std::map<Digest, ToolCall> declined;
  for (const ChatMessage& message : messages) {
    if (message.role == "tool") continue;
    const std::string_view text = message.content;
    std::string_view note = text.substr(std::min(text.find(kQuestionNote), text.size()));
    while (const auto call = TakeShownCall(note)) declined[ShownCallDigest(*call, offer)] = *call;
    if (declined.empty()) continue;
    for (const ToolCall& call : message.tool_calls) declined.erase(ShownCallDigest(call, offer));
  }
  return declined;
}

// One typing error leaves one half of a code intact.
bool HasHalfOfCode(const std::string& text) {
  static const re2::RE2 half(
      R"((?i)\bok(?:[a-z]\d){2}[a-z]|\b(?:(?:[a-z]\d){2}[a-z]|(?:\d[a-z]){2}\d)\b)");
  return re2::RE2::PartialMatch(text, half);
}

// The reply consists of the messages behind the assistant's last turn.
std::optional<Approval> ReadApproval(std::span<const ChatMessage> messages, size_t answered) {
  size_t start = messages.size();
  while (start > answered && messages[start - 1].role != "assistant") --start;
  std::string own;
  bool has_code = false, only_text_of_user = true;
  for (const ChatMessage& message : messages.subspan(start)) {
    if (message.role == "tool" || !message.images.empty()) only_text_of_user = false;
    if (message.role != "user") continue;
    has_code |= FindApprovalCode(message.content) != std::string::npos;
    Append(own, WithoutClientBlocks(message.content), "\n");
  }
  std::optional<RoundId> round;
  if (start > 0 && messages[start - 1].tool_calls.empty()) {
    const ChatMessage& last = messages[start - 1];
    if (QuestionIn(last) != std::string::npos) round = RoundOfQuestion(last.content);
  }
  if (!has_code) {
    if (!round || !HasHalfOfCode(own)) return std::nullopt;
    return Approval{.flaw = Unapproved::kWrongCode};
  }
  std::string code = CodeOfConsent(own);
  if (!round && code.empty()) return std::nullopt;  // for example a pasted log
  if (!round) return Approval{.flaw = Unapproved::kNoQuestion};
  if (code.empty() || !only_text_of_user) return Approval{.flaw = Unapproved::kOtherText};
  return Approval{*round, std::move(code), start - 1, {}, ShownCalls(messages[start - 1].content)};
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

// The role and the content of each turn, without white space, pictures and the client's blocks.
std::vector<std::pair<std::string, std::string>> TurnsOf(std::span<const ChatMessage> messages) {
  while (messages.size() > 1 && messages.front().role == "system") messages = messages.subspan(1);
  std::vector<std::pair<std::string, std::string>> turns;
  for (const ChatMessage& message : messages) {
    const std::string role = message.role == "system" ? "user" : message.role;
    std::string text = absl::StrReplaceAll(message.content, {{kMissingPart, ""}});
    if (role == "user") text = WithoutClientBlocks(text);
    // In a stored round, a note can lack its calls.
    if (role == "assistant") text.resize(std::min(text.size(), text.find(kQuestionNote)));
    for (const ToolCall& call : message.tool_calls) Append(text, call.name, call.arguments);
    std::erase_if(text, absl::ascii_isspace);
    if (role == "user" && text.empty()) continue;
    if (turns.empty() || turns.back().first != role) turns.emplace_back(role, "");
    turns.back().second += text;
  }
  return turns;
}

}  // namespace

std::string QuestionToUser(const CheckedBundle& proof, const Delivery& delivery,
                           std::string_view code, const JudgeErrors& errors) {
  // Each line of the block begins with our own words, so members cannot end it and write Markdown.
  std::string text =
      Concat(kQuestionHead, ", and needs your decision. It has not run.\n\n```text\n");
  for (const ToolCall& call : DeliveredAnswer(proof).tool_calls) {
    Append(text, kCallLabel, VisibleLine(call.name), " ", VisibleLine(call.arguments), "\n");
  }
  if (delivery.assurance->withheld != Withheld::kHeld) {
    Append(text, "cause: ", VisibleLine(delivery.cause), "\n");
  }
  for (JudgeObjection& objection : ObjectionsOf(proof, *delivery.assurance)) {
    Append(text, kObjectionLabel, objection.text, "\n");
    if (objection.kind == "missing" && errors.contains(objection.judge)) {
      objection.reason = OneLine(errors.at(objection.judge), 300);
    }
    RemoveApprovalCodes(objection.reason);
    if (IsBlank(objection.reason)) continue;
    Append(text, kReasonLabel, "\"", VisibleLine(objection.reason), "\"\n");
  }
  Append(text, "```\n\n", kInvitation, code, ". ", kAlternative, ".\n\n", kRoundLabel,
         proof.round.Hex());
  return text;
}

std::optional<Approval> TakeApproval(std::vector<ChatMessage>& messages, size_t answered) {
  std::optional<Approval> approval = ReadApproval(messages, answered);
  for (ChatMessage& message : messages) {
    std::string& text = message.content;
    if (const size_t start = QuestionIn(message); start != text.npos) {
      const std::string_view question = std::string_view(text).substr(start);
      text.replace(start, text.npos, NoteForModels(ShownCalls(question)));
    }
    BlankReasons(text);
    RemoveApprovalCodes(message);
  }
  return approval;
}

bool HasShown(const Approval& approval, std::span<const ToolCall> calls) {
  return std::ranges::equal(approval.shown, calls, [](const ToolCall& shown, const ToolCall& call) {
    // A stored question can have characters that its node did not know as invisible.
    return VisibleLine(shown.name) == VisibleLine(call.name) &&
           VisibleLine(shown.arguments) == Trim(VisibleLine(call.arguments));
  });
}

bool RepeatsDeclinedCall(std::span<const ChatMessage> messages, const ToolOffer& offer,
                         std::span<const ToolCall> calls) {
  const std::map<Digest, ToolCall> declined = DeclinedCalls(messages, offer);
  return !declined.empty() && std::ranges::any_of(calls, [&](const ToolCall& call) {
    return declined.contains(ShownCallDigest(call, offer));
  });
}

std::string NoteOfDeclinedCalls(const Query& query) {
  std::vector<ToolCall> calls;
  for (const auto& [digest, call] : DeclinedCalls(query.messages, query.offer))
    calls.push_back(call);
  return calls.empty() ? "" : NoteForModels(calls);
}

Delivery DeliveryToUser(const InquiryResult& result) {
  Delivery delivery = result.delivery;
  if (delivery.assurance && RepeatsDeclinedCall(result.proof->query.messages, result.required,
                                                delivery.reply.tool_calls)) {
    delivery.ending = Delivery::Ending::kWithheld;
    delivery.cause = "an equal call was held earlier in this conversation, and was not approved";
    delivery.reply.tool_calls.clear();
  }
  return delivery;
}

bool AwaitsUser(const Delivery& to_user) {
  // If the council itself would deliver the calls, the user has declined them earlier.
  return to_user.ending == Delivery::Ending::kWithheld &&
         (to_user.assurance->withheld == Withheld::kHeld ||
          to_user.assurance->withheld == Withheld::kNo);
}

std::string NoteForModels(const std::vector<ToolCall>& calls) {
  std::string note = Concat(kQuestionNote, "\n");
  for (const ToolCall& call : calls)
    Append(note, kCallLabel, VisibleLine(call.name), " ", VisibleLine(call.arguments), "\n");
  return Concat(note, kNoteEnd);
}

bool IsConversationOf(const Query& round, std::span<const ChatMessage> messages) {
  const auto given = TurnsOf(messages);
  auto answered = TurnsOf(round.messages);
  if (given.empty() || answered.empty()) return false;
  if (messages.back().role == "assistant") answered.pop_back();  // the node's request to continue
  return given.size() <= answered.size() &&
         std::equal(given.rbegin(), given.rend(), answered.rbegin());
}

}  // namespace decentd
