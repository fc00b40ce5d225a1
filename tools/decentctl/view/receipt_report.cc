#include "tools/decentctl/view/receipt_report.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/core/candidates.h"
#include "node/core/second_pass.h"
#include "node/proof/objections.h"
#include "node/questions/report/choice_report.h"
#include "node/questions/report/decent_json.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/bundle_report.h"

namespace decentd {
namespace {

// The parts of a reply that only the bundle proves.
std::vector<std::string> UncheckedParts(const CheckedReceipt& receipt) {
  std::vector<std::string> parts{"veto", "score", "passed", "judges", "tie", "contested"};
  if (!receipt.withheld) parts.insert(parts.end(), {"usage", "finish_reason"});
  parts.emplace_back("decent");
  return parts;
}

std::vector<std::string> SignersOf(const CheckedReceipt& receipt) {
  std::vector<std::string> names;
  for (const NodeIndex node : receipt.signers) names.push_back(receipt.roster.node(node).name);
  return names;
}

// No value for a text, because only the scores show its veto, and a receipt has none.
std::optional<bool> AreCallsDelivered(const CheckedReceipt& receipt) {
  if (!receipt.withheld) return std::nullopt;
  if (receipt.withheld != Withheld::kNo) return false;
  return receipt.winner->tool_calls.empty() ? std::nullopt : std::optional(true);
}

// Its signed reply can be a member's answer, which never replaces the checked text.
bool IsReceiptOfCheck(const CheckedReceipt& receipt) {
  return receipt.query && IsCheck(*receipt.query);
}

// REQUIRES: the query is attached.
Roster PanelsOfReceipt(const CheckedReceipt& receipt) {
  return RosterOf(receipt.roster, receipt.round, *receipt.query);
}

template <class T>
Json UnlessDefault(T value) {
  return value == T{} ? Json() : Json(value);
}

Json WithoutEmpty(const Json& all) {
  Json set = Json::object();
  for (const auto& [name, value] : all.items()) {
    if (!value.empty()) set[name] = value;
  }
  return set;
}

// The node that signs a question can also change the answer through these options.
Json SignedOptions(const Query& query) {
  const Sampling& sampling = query.sampling;
  Json all = {{"committee", UnlessDefault(query.committee)},
              {"members", query.members},
              {"wait_for_all", UnlessDefault(query.wait_for_all)},
              {"judges_optional", UnlessDefault(query.judges_optional)},
              {"answer_soft_ms", UnlessDefault(query.answer_soft_ms)},
              {"answer_hard_ms", UnlessDefault(query.answer_hard_ms)},
              {"sheet_soft_ms", UnlessDefault(query.sheet_soft_ms)},
              {"sheet_hard_ms", UnlessDefault(query.sheet_hard_ms)},
              {"max_tokens", OrNull(sampling.max_tokens)},
              {"temperature", OrNull(sampling.temperature)},
              {"top_p", OrNull(sampling.top_p)},
              {"seed", OrNull(sampling.seed)},
              {"stop", sampling.stop},
              {"response_format", OrNull(sampling.response_format)},
              {"reasoning_effort", OrNull(sampling.reasoning_effort)},
              {"prompt_cache_key", OrNull(sampling.cache_key)}};
  for (const auto& [key, tools] : {std::pair("tools", &query.offer.tools),
                                   std::pair("other_tools", &query.offer.other_tools)}) {
    for (const Tool& tool : *tools) {
      all[key].push_back(WithoutEmpty({{"name", tool.name},
                                       {"description", tool.description},
                                       {"parameters", tool.parameters},
                                       {"require_agreed", UnlessDefault(tool.require_agreed)},
                                       {"always_judged", UnlessDefault(tool.always_judged)},
                                       {"guard", OrNull(GuardName(tool.guard))},
                                       {"prose_arguments", tool.prose_arguments}}));
    }
  }
  if (IsCheck(query)) {
    all["checked_text"] = query.parent->winner;
  } else if (const auto& parent = query.parent) {
    all["parent"] = {{"round_id", parent->round.Hex()},
                     {"winner", parent->winner},
                     {"shared", parent->shared},
                     {"quotation_checked", false}};
  }
  if (query.offer.one_call) all["parallel_tool_calls"] = false;
  if (query.offer.use != ToolUse::kAuto) {
    all["tool_choice"] = query.offer.use == ToolUse::kNone ? "none" : "required";
  }
  for (const Answer& candidate : query.candidates) {
    all["answers"].push_back(
        {{"content", candidate.text}, {"tool_calls", ProposedCallsJson(candidate.tool_calls)}});
  }
  return WithoutEmpty(all);
}

// The ids assign the results to the calls.
Json SignedMessages(const Query& query) {
  Json json = MessagesAsJson(query);
  for (size_t i = 0; i < json.size(); ++i) {
    const ChatMessage& message = query.messages[i];
    for (size_t call = 0; call < message.tool_calls.size(); ++call) {
      json[i]["tool_calls"][call]["id"] = message.tool_calls[call].id;
    }
    if (!message.tool_call_id.empty()) json[i]["tool_call_id"] = message.tool_call_id;
    if (message.cache_mark) json[i]["cache_mark"] = true;
  }
  return json;
}

}  // namespace

std::string SignedLines(std::string_view title, const std::string& text,
                        const std::vector<ToolCall>& calls, const Screen& screen) {
  std::string lines = text.empty() ? "" : screen.Entry(absl::StrFormat("%-11s", title), text);
  for (const ToolCall& call : calls) {
    const std::string id = call.id.empty() ? "" : " as " + call.id;
    lines += screen.Entry("Call       ", Concat(call.name, " ", call.arguments, id));
  }
  return lines;
}

std::string SignedQuestion(const Query& query, const Screen& screen) {
  std::string text;
  for (const ChatMessage& message : IsCheck(query) ? AskedMessages(query) : query.messages) {
    std::string title = message.role == "user" ? "Question" : PrintableLine(message.role);
    title[0] = absl::ascii_toupper(title[0]);
    if (!message.tool_call_id.empty()) {
      text += screen.Entry("Result of  ", PrintableLine(message.tool_call_id));
    }
    // An empty message keeps its line, and calls keep the role that made them.
    text += SignedLines(title, message.content.empty() ? " " : message.content, message.tool_calls,
                        screen);
    if (message.cache_mark) text += "Cache mark\n";
  }
  Append(text, DescribePictures(query));
  Json options = SignedOptions(query);
  if (options.erase("checked_text") > 0) {
    text += SignedLines("Checked", query.parent->winner, {}, screen);
  }
  return options.empty() ? text : text + screen.Entry("Options    ", PrintableJson(Dump(options)));
}

std::string DescribeReceipt(const CheckedReceipt& receipt, const Screen& screen, bool details) {
  const Verdict& verdict = receipt.verdict;
  const bool decided = verdict.outcome == Outcome::kDecided;
  std::string text =
      receipt.query ? SignedQuestion(*receipt.query, screen) : "Question   not attached\n";
  if (receipt.query && !receipt.query->members.empty()) {
    text += screen.Entry("Members    ", ChoiceInWords(PanelsOfReceipt(receipt), *receipt.query));
  }
  Append(text, "Outcome    ", OutcomeName(verdict.outcome), ", with ",
         FormatCount(verdict.answer_count, "answer"), " and ",
         verdict.unjudged() ? "without judges" : FormatCount(verdict.sheet_count, "score sheet"),
         "\n");
  if (IsReceiptOfCheck(receipt)) {
    text += "Check      only the bundle shows its outcome, and the judges' reasons\n";
  } else if (receipt.winner) {
    text += SignedLines("Answer", receipt.winner->text, receipt.winner->tool_calls, screen);
    if (receipt.candidate) {
      Append(text, "Winner     answer ", *receipt.candidate + 1, " of the client\n");
    }
    if (receipt.withheld.value_or(Withheld::kNo) != Withheld::kNo) {
      Append(text, "Withheld   the calls must not be executed: ", WithheldName(*receipt.withheld),
             "\n");
    }
  } else if (decided) {
    text += "Answer     not attached\n";
  }
  const bool has_calls = receipt.winner && !receipt.winner->tool_calls.empty();
  if (receipt.may_be_held || (has_calls && !receipt.withheld)) {
    text += "Assurance  not known: only the bundle shows whether these calls may be delivered\n";
  }
  if (receipt.query && IsMergePass(*receipt.query)) {
    Append(text, "Merge      a second pass; only both bundles show whether it quotes round ",
           receipt.query->parent->round.Hex().substr(0, 8), " correctly\n");
  }
  text +=
      screen.Entry("Unchecked  ", Join(UncheckedParts(receipt), ", ") +
                                      " and the order of the losers: only the bundle proves them");
  if (!details) {
    const auto reply = std::ranges::find(receipt.checks, "reply", &Check::name);
    return reply == receipt.checks.end() ? text : text + screen.Entry("Reply      ", reply->detail);
  }
  return Concat(text, DescribeChecks(receipt.checks, screen), "Signed     ",
                Join(SignersOf(receipt), ", "), "\n",
                DescribeOrigin(receipt.roster, receipt.authenticated, receipt.round, screen));
}

Json ReceiptAsJson(const CheckedReceipt& receipt) {
  const auto& query = receipt.query;
  const auto winner = IsReceiptOfCheck(receipt) ? std::nullopt : receipt.winner;
  return {{"object", "receipt"},
          {"authenticated", receipt.authenticated},
          {"cluster_id", receipt.roster.cluster_id().Hex()},
          {"round_id", receipt.round.Hex()},
          {"outcome", OutcomeName(receipt.verdict.outcome)},
          {"answer_count", receipt.verdict.answer_count},
          {"sheet_count", receipt.verdict.sheet_count},
          {"signers", SignersOf(receipt)},
          {"messages", query ? SignedMessages(*query) : Json()},
          {"options", query ? SignedOptions(*query) : Json()},
          {"tolerated", query ? ToleratedJson(PanelsOfReceipt(receipt)) : Json()},
          {"expiry_unix_ms", query ? Json(query->expiry_unix_ms) : Json()},
          {"answer", winner ? Json(winner->text) : Json()},
          // Not "tool_calls", which in the report of a bundle has only calls that may be executed.
          {"winning_calls", winner ? ProposedCallsJson(winner->tool_calls) : Json()},
          {"delivered", OrNull(AreCallsDelivered(receipt))},
          {"may_be_held", receipt.may_be_held},
          {"candidate", OrNull(receipt.candidate)},
          {"unchecked", UncheckedParts(receipt)},
          {"checks", ChecksAsJson(receipt.checks)}};
}

}  // namespace decentd
