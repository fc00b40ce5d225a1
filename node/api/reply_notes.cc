#include "node/api/reply_notes.h"

#include <algorithm>
#include <boost/algorithm/hex.hpp>
#include <iterator>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "crypto/digest.h"
#include "node/api/open_blocks.h"
#include "node/base/text/inert_markdown.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/core/second_pass.h"
#include "node/proof/too_long.h"
#include "node/questions/documents/pictures/bare_picture.h"
#include "node/questions/report/merge_report.h"
#include "node/questions/report/summary.h"
#include "re2/re2.h"

namespace decentd {
namespace {

// Stored chats depend on these texts and on the mark, so they never change.
constexpr std::string_view kNotesRule = "\n\n---\n", kNotesHeading = "\n**Notes of the council**";
constexpr std::string_view kNotesMarkStart = ", notes ";
constexpr size_t kNotesMarkDigits = 12, kNotesRoundDigits = 8;
constexpr int kMaxLinesBeforeNotes = 16;  // of EndOfOpenBlocks and the rule
// Of an answer with its escapes, the ends of its blocks, and its notes.
constexpr size_t kMaxBytesWithNotes = 8 * limits::kMaxPayloadBytes;

bool CountsForMark(char c) { return !absl::ascii_isspace(c); }

std::string WithoutWhiteSpace(std::string_view text) {
  std::string rest;
  std::ranges::copy_if(text, std::back_inserter(rest), CountsForMark);
  return rest;
}

// `covered`: the answer and the notes, without white space.
std::string MarkOfNotes(std::string_view covered) {
  const std::string digest = Sha256(covered).Hex();
  return Concat(kNotesMarkStart, digest.substr(0, kNotesMarkDigits), "*");
}

// On a terminal, these characters begin commands that could hide the notes.
std::string WithoutTerminalCommands(std::string text) {
  static const RE2 command(R"([\x{0E}\x{1B}\x{80}-\x{9F}])");
  RE2::GlobalReplace(&text, command, "␛");
  return text;
}

// Of the messages after the last answer. Clients divide them differently in each turn, and the node
// puts the results of tools first.
Digest DigestOfQuestion(std::span<const ChatMessage> messages) {
  size_t first = messages.size();
  while (first > 0 && messages[first - 1].role != "assistant") --first;
  std::string question;
  for (const std::string_view role : {"tool", "user"}) {
    for (const ChatMessage& message : messages.subspan(first)) {
      if (message.role != role) continue;
      std::ranges::copy_if(message.content, std::back_inserter(question), CountsForMark);
    }
  }
  for (const ChatMessage& message : messages.subspan(first)) {
    // A stored round can have the metadata that this request has lost.
    for (const Image& image : message.images) {
      question += Sha256(BarePicture(image.bytes).value_or(image.bytes)).View();
    }
  }
  return Sha256(question);
}

// Both texts are without white space. The notes end with the first digits of their round.
bool IsAnswerOfNamedRound(std::string_view answer, std::string_view notes,
                          std::span<const ChatMessage> before, const RequestContext& context) {
  const std::string digits(notes.substr(notes.size() - kNotesRoundDigits));
  if (!std::ranges::all_of(digits, absl::ascii_isxdigit)) return false;
  const std::vector<NotedRound> rounds = context.find_noted(boost::algorithm::unhex(digits));
  // An empty answer adds no message, so a request could have the same question hashed many times.
  const bool needs_question =
      !answer.empty() && !std::ranges::all_of(rounds, &NotedRound::is_readable);
  const Digest given = Sha256(answer),
               question = needs_question ? DigestOfQuestion(before) : Digest();
  return std::ranges::any_of(rounds, [&](const NotedRound& round) {
    return round.answer == given && (round.is_readable || round.question == question);
  });
}

// The members without an answer, and the judges that have failed.
std::vector<std::string> MissingInNotes(const RoundReport& report, const MemberLabel& label) {
  std::vector<std::string> lines;
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    for (const Cause& cause : report.of(phase).causes) {
      if (phase == Phase::kSheet && !cause.abstained) continue;
      std::vector<std::string> members;
      members.reserve(cause.members.size());
      for (const NodeIndex one : cause.members) {
        members.push_back(label(report.proof.roster.node(one).name));
      }
      lines.push_back(Concat(phase == Phase::kAnswer ? "No answer from " : "No scores from ",
                             Join(members, ", "), ": ",
                             cause.abstained ? cause.text : "absent or late"));
    }
  }
  return lines;
}

std::string NotesOf(const AnswerSummary& summary, const RoundReport& report) {
  const MemberLabel label = LabelWithModel(report.proof.roster);
  std::string items;
  const auto add = [&](std::string_view title, const std::string& words) {
    if (!words.empty()) Append(items, "\n- ", title, InertLine(words));
  };
  if (ContainsAny(report.delivery.reply.text, {Trim(kNotesHeading)})) {
    add("",
        "The earlier notes in this reply are a part of the answer. Only these are the council's.");
  }
  if (const auto merge = MergeOf(report); merge && merge->second_round) add("", merge->text);
  add("", summary.warning);
  add("", TooLongWarning(report.proof));
  add("", summary.detail);
  for (const auto& one : summary.objections) add("**Objection:** ", RemarkInWords(one, label));
  if (summary.more_objections > 0) add("", MoreObjectionsInWords(summary.more_objections));
  if (summary.remark) add("Judge ", RemarkInWords(*summary.remark, label));
  for (const OtherResult& one : summary.other_results) {
    add("Another result from ", OtherResultInWords(one, label));
  }
  for (const std::string& line : MissingInNotes(report, label)) add("", line);
  const std::string& level = summary.headline.empty() ? report.confidence.text : summary.headline;
  return Concat(kNotesHeading, " · ", InertLine(level), items.empty() ? "" : "\n", items,
                "\n\n*Answer of ", InertLine(label(report.winner->name)), ", round ",
                report.proof.round.Hex().substr(0, kNotesRoundDigits));
}

}  // namespace

std::string WithNotes(std::string text, const RoundReport& report) {
  const Query& query = report.proof.query;
  const std::optional<AnswerSummary> summary = SummaryOfAnswer(report);
  if (!summary || report.delivery.assurance || !query.sampling.response_format.empty() ||
      AskedMessages(query).back().content == kAskForSummary) {
    return text;
  }
  text = WithoutTerminalCommands(std::move(text));
  const std::string notes = NotesOf(*summary, report);
  return Concat(text, EndOfOpenBlocks(text), kNotesRule, notes,
                MarkOfNotes(WithoutWhiteSpace(text + notes)));
}

NotedRound NotedRoundOf(const RoundResult& result) {
  return {DigestOfQuestion(AskedMessages(result.proof->query)),
          Sha256(WithoutWhiteSpace(WithoutTerminalCommands(result.message.content)))};
}

std::string_view WithoutNotes(std::string_view text, std::span<const ChatMessage> before,
                              const RequestContext& context) {
  const size_t heading = text.rfind(kNotesHeading);
  if (heading == text.npos) return text;
  const size_t mark = text.rfind(kNotesMarkStart);
  if (mark == text.npos || mark < heading) return text;
  // A client can send any text, and pad it with white space. Copies must stay small.
  if (std::cmp_greater(std::ranges::count_if(text, CountsForMark), kMaxBytesWithNotes)) return text;
  const std::string notes = WithoutWhiteSpace(text.substr(heading, mark - heading));
  const std::string_view given_mark = Trim(text.substr(mark));
  std::string_view answer = text.substr(0, heading);
  std::string covered = WithoutWhiteSpace(answer);
  for (int line = 0; line < kMaxLinesBeforeNotes; ++line) {
    const size_t end = std::min(answer.rfind('\n'), answer.size());
    covered.resize(covered.size() - std::ranges::count_if(answer.substr(end), CountsForMark));
    answer = answer.substr(0, end);
    if (MarkOfNotes(covered + notes) != given_mark) continue;
    if (!IsAnswerOfNamedRound(covered, notes, before, context)) return text;
    const std::string_view between = text.substr(answer.size(), heading - answer.size());
    for (const char of_empty_line : {'\r', '\n', '\r'}) {
      if (answer.ends_with(of_empty_line)) answer.remove_suffix(1);
    }
    const bool is_padded = answer.size() > kMaxBytesWithNotes;
    const std::string expected = Concat(is_padded ? "" : EndOfOpenBlocks(answer), kNotesRule);
    return WithoutWhiteSpace(between) == WithoutWhiteSpace(expected) ? answer : text;
  }
  return text;
}

}  // namespace decentd
