#include "node/proof/tool_policy.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"

namespace decentd {
namespace {

constexpr size_t kMaxWildcards = 64;  // of one policy; each is searched in each tool's name

bool FitsPattern(std::string_view pattern, std::string_view name) {
  size_t star = pattern.find('*');
  if (star == pattern.npos) return pattern == name;
  if (!name.starts_with(pattern.substr(0, star))) return false;
  for (; star != pattern.npos; star = pattern.find('*')) {
    const size_t at = name.find(pattern.substr(0, star));
    if (at == name.npos) return false;
    name.remove_prefix(at + star);
    pattern.remove_prefix(star + 1);
  }
  return name.ends_with(pattern);
}

// Agents put a namespace before the names of tools, as in mcp__bank__pay.
bool NamesTool(std::string_view pattern, std::string_view tool) {
  const size_t separator = tool.rfind("__");
  return FitsPattern(pattern, tool) ||
         (separator != tool.npos && FitsPattern(pattern, tool.substr(separator + 2)));
}

// An entry that names no tool is read again as users often mean it: in any case, and with .* for *.
std::set<std::string> NamedTools(const std::vector<std::string>& patterns, const ToolOffer& offer) {
  std::set<std::string> named;
  for (const std::string& pattern : patterns) {
    const auto is_named = [&](const Tool& tool) { return NamesTool(pattern, tool.name); };
    const bool is_exact = std::ranges::any_of(offer.tools, is_named);
    const std::string loose = absl::StrReplaceAll(LowerCase(pattern), {{".*", "*"}});
    for (const Tool& tool : offer.tools) {
      if (is_exact ? is_named(tool) : NamesTool(loose, LowerCase(tool.name)))
        named.insert(tool.name);
    }
  }
  return named;
}

std::string ToolPart(const std::string& prose) { return prose.substr(0, prose.rfind('.')); }

std::vector<std::string> ToolPatterns(const ToolPolicy& policy) {
  std::vector<std::string> patterns = policy.require_agreed;
  patterns.insert(patterns.end(), policy.always_judged.begin(), policy.always_judged.end());
  patterns.insert(patterns.end(), policy.guard.begin(), policy.guard.end());
  for (const std::string& prose : policy.prose_arguments) patterns.push_back(ToolPart(prose));
  return patterns;
}

}  // namespace

bool IsOtherSyntax(std::string_view pattern) {
  // Tools can have names such as c++ or $web_search.
  return pattern.find_first_of("\"'[](){};=|^?\\") != pattern.npos || pattern.ends_with('$') ||
         ContainsAny(pattern, {".+"});
}

absl::Status CheckToolPolicy(const ToolPolicy& policy) {
  if (std::max({policy.require_agreed.size(), policy.prose_arguments.size(),
                policy.always_judged.size(), policy.guard.size()}) > limits::kMaxTools) {
    return InvalidArgument("expected at most ", limits::kMaxTools, " names in one list");
  }
  for (const std::string& prose : policy.prose_arguments) {
    if (ToolPart(prose).size() + 1 >= prose.size() || !IsValidUtf8(prose) ||
        prose.size() > 2 * limits::kMaxToolNameBytes) {
      return InvalidArgument(
          "expected a prose argument as TOOL.ARGUMENT, such as pay.memo, found '",
          OneLine(prose, 80), "'");
    }
  }
  size_t wildcards = 0;
  for (const std::string& pattern : ToolPatterns(policy)) {
    wildcards += std::ranges::count(pattern, '*');
    if (wildcards > kMaxWildcards)
      return InvalidArgument("expected at most ", kMaxWildcards, " times '*'");
    if (pattern.empty() || pattern.size() > limits::kMaxToolNameBytes ||
        std::ranges::any_of(pattern, [](char c) { return c <= ' ' || c > '~' || c == ','; })) {
      return InvalidArgument("expected the name of one tool, or '*' for all tools, found '",
                             OneLine(pattern, 80), "'");
    }
  }
  return absl::OkStatus();
}

absl::Status CheckToolPolicy(const ToolPolicy& policy, const std::vector<std::string>& tools) {
  if (absl::Status status = CheckToolPolicy(policy); !status.ok()) return status;
  for (const std::string& pattern : ToolPatterns(policy)) {
    const auto is_named = [&](const std::string& tool) { return NamesTool(pattern, tool); };
    if (std::ranges::any_of(tools, is_named)) continue;
    if (IsOtherSyntax(pattern)) {
      return InvalidArgument("'", pattern, "' names no tool; expected plain names, in which only ",
                             "'*' is special");
    }
    if (pattern.find('*') == std::string::npos) {
      return InvalidArgument("no tool '", pattern, "' is offered; correct the name, or write '",
                             pattern, "*' if only some requests offer it");
    }
  }
  return absl::OkStatus();
}

void ApplyToolPolicy(const ToolPolicy& policy, ToolOffer& offer, Guard guard) {
  const std::set<std::string> judged = NamedTools(policy.always_judged, offer);
  const std::set<std::string> guarded = NamedTools(policy.guard, offer);
  const std::set<std::string> agreed = NamedTools(policy.require_agreed, offer);
  for (Tool& tool : offer.tools) {
    tool.always_judged |= judged.contains(tool.name);
    if (tool.guard != Guard::kAllJudges && guarded.contains(tool.name)) tool.guard = guard;
    const bool required = agreed.contains(tool.name);
    std::set<std::string> prose;
    for (const std::string& entry : policy.prose_arguments) {
      if (NamesTool(ToolPart(entry), tool.name)) prose.insert(entry.substr(entry.rfind('.') + 1));
    }
    if (tool.require_agreed) {
      std::erase_if(tool.prose_arguments,
                    [&](const std::string& name) { return required && !prose.contains(name); });
      continue;
    }
    if (!required) prose.insert(tool.prose_arguments.begin(), tool.prose_arguments.end());
    tool.prose_arguments.assign(prose.begin(), prose.end());
    tool.require_agreed = required;
  }
}

}  // namespace decentd
