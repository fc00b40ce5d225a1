#include "tools/decentctl/hook/decisions.h"

#include <algorithm>

#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"

namespace decentd::hook {
namespace {

using Decisions = std::vector<Entry>;

// The user's own words for a rejection, or an empty text.
std::string ReasonOfRejection(const RecordedCall& call, const nlohmann::json& line,
                              const Entry& result) {
  if (!result.failed || call.tool.empty()) return "";
  if (line.contains("userFeedback")) return TextAt(line, {"userFeedback"});
  // Older versions do not record who has decided. An MCP server could imitate their text.
  const bool by_user = line.contains("permissionDecision")
                           ? TextAt(line, {"permissionDecision", "source"}) == "user_reject"
                           : !call.tool.starts_with("mcp__");
  if (!by_user) return "";
  if (!result.text.starts_with("The user doesn't want to proceed with this tool use.") &&
      !result.text.starts_with("Permission for this tool use was denied.")) {
    return ValueAt(line, {"holdsPersonsWords"}) == true ? result.text : "";
  }
  for (const std::string_view lead : {"reason for the rejection:", "user said:"}) {
    const size_t at = result.text.find(lead);
    if (at != std::string::npos) return std::string(Trim(result.text.substr(at + lead.size())));
  }
  return "";
}

// The agent has written the options, so an answer that equals one is only a choice.
void AddAnswers(const nlohmann::json& question, const std::vector<std::string>& answers,
                Decisions& decisions) {
  std::string asked = "[asks the user:]\n" + TextAt(question, {"question"});
  std::vector<std::string> verdicts;
  for (const std::string& answer : answers) {
    const nlohmann::json& options = ItemsAt(question, {"options"});
    const auto chosen = std::find_if(options.begin(), options.end(), [&](const auto& option) {
      return TextAt(option, {"label"}) == answer;
    });
    if (chosen != options.end()) {
      Append(asked, "\n[option:] ", answer, ": ", TextAt(*chosen, {"description"}));
      if (verdicts.empty()) verdicts.emplace_back("[chooses what the agent has offered above]");
    } else if (!IsBlank(answer)) {
      verdicts.push_back("[answers:]\n" + answer);
    }
  }
  if (verdicts.empty()) return;
  decisions.push_back({Entry::Kind::kQuestion, asked});
  decisions.push_back({Entry::Kind::kVerdict, Join(verdicts, "\n")});
}

// Claude Code joins the chosen options and a typed answer with commas, which labels can contain.
std::vector<std::string> PartsOfAnswer(const nlohmann::json& question, std::string_view answer) {
  std::vector<std::string> parts;
  while (!answer.empty()) {
    std::string part;
    for (const nlohmann::json& option : ItemsAt(question, {"options"})) {
      const std::string label = TextAt(option, {"label"});
      if (label.size() > part.size() && (answer == label || answer.starts_with(label + ", "))) {
        part = label;
      }
    }
    parts.emplace_back(part.empty() ? answer : std::string_view(part));
    answer.remove_prefix(std::min(answer.size(), parts.back().size() + 2));
  }
  return parts;
}

Decisions ClaudeAnswers(const nlohmann::json& questions, const nlohmann::json& outcome) {
  Decisions decisions;
  for (const nlohmann::json& question : questions) {
    const std::string text = TextAt(question, {"question"});
    std::vector<std::string> answers =
        PartsOfAnswer(question, TextAt(outcome, {"answers", text.c_str()}));
    for (const nlohmann::json& one : ItemsAt(outcome, {"answers", text.c_str()})) {
      answers.push_back(TextAt(one, {}));
    }
    answers.push_back(TextAt(outcome, {"annotations", text.c_str(), "notes"}));
    AddAnswers(question, answers, decisions);
  }
  return decisions;
}

}  // namespace

Decisions ClaudeDecisions(const RecordedCall& call, const nlohmann::json& line,
                          const Entry& result) {
  if (const std::string reason = ReasonOfRejection(call, line, result); !IsBlank(reason)) {
    return {{Entry::Kind::kQuestion, Concat("[calls:]\n- ", call.tool, " ", call.input.dump())},
            {Entry::Kind::kVerdict, "[rejects this call, and writes:]\n" + reason}};
  }
  const nlohmann::json& outcome = ValueAt(line, {"toolUseResult"});
  if (result.failed) return {};
  // The input can have answers too, which are then the model's.
  if (call.tool == "AskUserQuestion" && ValueAt(call.input, {"answers"}).empty()) {
    return ClaudeAnswers(ItemsAt(call.input, {"questions"}), outcome);
  }
  if (call.tool != "ExitPlanMode" || !result.text.starts_with("User has approved") ||
      ValueAt(outcome, {"isAgent"}) == true) {
    return {};
  }
  // The user can edit the plan before approving it.
  const std::string plan = TextAt(outcome.contains("plan") ? outcome : call.input, {"plan"});
  if (IsBlank(plan)) return {};
  return {{Entry::Kind::kPlan, "[proposes this plan:]\n" + plan},
          {Entry::Kind::kVerdict, "[approves the plan that the agent has written above]"}};
}

Decisions CodexDecisions(const RecordedCall& call, const Entry& result) {
  constexpr std::string_view kTyped = "user_note: ";
  if (call.tool != "request_user_input") return {};
  const auto outcome = ParseJson<nlohmann::json>(result.text);
  Decisions decisions;
  for (const nlohmann::json& question : ItemsAt(call.input, {"questions"})) {
    const std::string id = TextAt(question, {"id"});
    std::vector<std::string> answers;
    for (const nlohmann::json& one : ItemsAt(outcome, {"answers", id.c_str(), "answers"})) {
      answers.push_back(TextAt(one, {}));
      if (answers.back().starts_with(kTyped)) answers.back().erase(0, kTyped.size());
    }
    AddAnswers(question, answers, decisions);
  }
  return decisions;
}

Decisions ApprovedCommand(std::string_view body) {
  return {{Entry::Kind::kCommand, Concat("[the project's text for the user's command:]\n", body)},
          {Entry::Kind::kVerdict, "[approves the project's text above, by naming its command]"}};
}

}  // namespace decentd::hook
