#include "node/proof/tool_policy.h"

#include <fnmatch.h>

#include <algorithm>
#include <set>

#include "node/core/limits.h"
#include "node/text/text.h"

namespace decentd {
namespace {

bool NamesTool(const std::string& pattern, const std::string& tool) {
  return pattern == tool || fnmatch(pattern.c_str(), tool.c_str(), 0) == 0;
}

std::string ToolPart(const std::string& prose) { return prose.substr(0, prose.rfind('.')); }

std::vector<std::string> ToolPatterns(const ToolPolicy& policy) {
  std::vector<std::string> patterns = policy.require_agreed;
  for (const std::string& prose : policy.prose_arguments) patterns.push_back(ToolPart(prose));
  return patterns;
}

}  // namespace

absl::Status CheckToolPolicy(const ToolPolicy& policy) {
  if (std::max(policy.require_agreed.size(), policy.prose_arguments.size()) > limits::kMaxTools) {
    return InvalidArgument("expected at most ", limits::kMaxTools, " names in one list");
  }
  for (const std::string& prose : policy.prose_arguments) {
    if (ToolPart(prose).size() + 1 >= prose.size() || !IsValidUtf8(prose) ||
        prose.size() > 2 * limits::kMaxToolNameBytes) {
      return InvalidArgument("expected a prose argument as TOOL.ARGUMENT, such as pay.memo, found '",
                             OneLine(prose, 80), "'");
    }
  }
  for (const std::string& pattern : ToolPatterns(policy)) {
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
    if (pattern.find('*') == std::string::npos && std::ranges::count(tools, pattern) == 0) {
      return InvalidArgument("no tool '", pattern, "' is offered; correct the name, or write '",
                             pattern, "*' if only some requests offer it");
    }
  }
  return absl::OkStatus();
}

void ApplyToolPolicy(const ToolPolicy& policy, ToolOffer& offer) {
  for (Tool& tool : offer.tools) {
    const auto names = [&](const std::string& pattern) { return NamesTool(pattern, tool.name); };
    const bool required = std::ranges::any_of(policy.require_agreed, names);
    std::set<std::string> prose;
    for (const std::string& entry : policy.prose_arguments) {
      if (names(ToolPart(entry))) prose.insert(entry.substr(entry.rfind('.') + 1));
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
