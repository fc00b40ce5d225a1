#include "tools/decentctl/stored/rival_roster.h"

#include <optional>
#include <tuple>

namespace decentd::up {
namespace {

bool IsSameMember(const RosterNode& a, const RosterNode& b) {
  return std::tie(a.name, a.worker, a.evaluator, a.owner, a.model_family) ==
         std::tie(b.name, b.worker, b.evaluator, b.owner, b.model_family);
}

}  // namespace

std::vector<RosterNode> MembersAfterBoth(const Roster& base, const Roster& approved,
                                         const Roster& rival) {
  std::vector<RosterNode> members;
  for (const RosterNode& node : rival.nodes()) {
    const std::optional<NodeIndex> before = base.FindKey(node.key);
    const std::optional<NodeIndex> agreed = approved.FindKey(node.key);
    if (before && !agreed) continue;  // the proposal has removed it
    const bool is_unchanged = before && IsSameMember(base.node(*before), node);
    members.push_back(is_unchanged ? approved.node(*agreed) : node);
  }
  for (const RosterNode& node : approved.nodes()) {
    if (!base.FindKey(node.key) && !rival.FindKey(node.key)) members.push_back(node);
  }
  return members;
}

}  // namespace decentd::up
