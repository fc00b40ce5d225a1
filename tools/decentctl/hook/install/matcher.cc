#include "tools/decentctl/hook/install/matcher.h"

#include <algorithm>
#include <string_view>

#include "node/base/text/pattern.h"
#include "node/base/text/text.h"

namespace decentd::hook {
namespace {

constexpr std::string_view kClaudeCodeTools =
    "Bash Edit Write WebFetch Agent Artifact AskUserQuestion BashOutput CronCreate CronDelete "
    "CronList EnterPlanMode EnterWorktree ExitPlanMode ExitWorktree Glob Grep KillShell LSP "
    "ListAgents ListMcpResourcesTool Monitor MultiEdit NotebookEdit PowerShell PushNotification "
    "Read ReadMcpResourceTool RemoteTrigger ScheduleWakeup SendMessage Skill StructuredOutput Task "
    "TaskCreate TaskGet TaskList TaskOutput TaskStop TaskUpdate TodoWrite ToolSearch WebSearch "
    "Workflow";
// Edit, Write and Agent are other names of apply_patch and spawn_agent.
constexpr std::string_view kCodexTools =
    "Bash apply_patch Edit Write Agent request_user_input spawn_agent update_plan view_image "
    "write_stdin";

using ToolNames = std::vector<std::string_view>;

// Users install the tools of MCP servers, so each word of the expression can name one.
bool CanMatchMcpTool(const re2::RE2& expression, const ToolNames& tools) {
  static const auto kNamePart = LazyPattern(R"(([\w-]+))");
  if (ContainsAny(expression.pattern(), {"mcp_"})) return true;
  std::string word;
  for (re2::StringPiece rest(expression.pattern());
       re2::RE2::FindAndConsume(&rest, *kNamePart, &word);) {
    const auto is_meant = [&](std::string_view tool) { return LowerCase(tool) == LowerCase(word); };
    if (std::ranges::none_of(tools, is_meant) &&
        re2::RE2::PartialMatch(Concat("mcp__", word, "__", word), expression)) {
      return true;
    }
  }
  return false;
}

}  // namespace

absl::StatusOr<std::vector<std::string>> CheckMatcher(const std::string& matcher, Agent agent) {
  const bool codex = agent == Agent::kCodex;
  const ToolNames tools = Split(codex ? kCodexTools : kClaudeCodeTools, ' ');
  const absl::Status no_tool =
      InvalidArgument("it matches no tool of the agent; write for example 'Bash|",
                      codex ? "apply_patch" : "Edit", "|mcp__.*'");
  std::vector<std::string> unknown;
  if (matcher.empty() || matcher == "*") return unknown;

  // The agents compare a list of plain names exactly.
  if (re2::RE2::FullMatch(matcher, codex ? R"([\w|]+)" : R"([\w|, -]+)")) {
    size_t known = 0;
    std::string name;
    const re2::RE2 listed(R"(([\w-]+))");
    for (re2::StringPiece rest(matcher); re2::RE2::FindAndConsume(&rest, listed, &name);) {
      if (std::ranges::count(tools, name) > 0 || re2::RE2::FullMatch(name, "mcp__.+__.+")) {
        ++known;
      } else {
        unknown.push_back(name);
      }
    }
    if (known == 0) return no_tool;
    return unknown;
  }

  // Claude Code has the expressions of JavaScript: they can look around, and cannot set flags.
  if (!codex && re2::RE2::PartialMatch(matcher, R"(\(\?[a-zA-Z]+\))")) {
    return InvalidArgument("Claude Code does not accept flags such as (?i)");
  }
  std::string pattern = matcher;
  const bool looks_around = !codex && re2::RE2::GlobalReplace(&pattern, R"(\(\?<?[=!])", "(?:") > 0;
  const re2::RE2 expression(pattern, re2::RE2::Quiet);
  if (!expression.ok()) return InvalidArgument("it is no regular expression: ", expression.error());
  const auto matches = [&](std::string_view tool) {
    return re2::RE2::PartialMatch(std::string(tool), expression);
  };
  if (looks_around || std::ranges::any_of(tools, matches) || CanMatchMcpTool(expression, tools)) {
    return unknown;
  }
  return no_tool;
}

}  // namespace decentd::hook
