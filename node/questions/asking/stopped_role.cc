#include "node/questions/asking/stopped_role.h"

#include <algorithm>
#include <vector>

#include "node/base/text/text.h"
#include "node/questions/asking/signed_query.h"

namespace decentd {
namespace {

// A member counts as reachable for seconds after its end, but loses its path immediately.
NodeSet StoppedNodesIn(const NodeStatus& status, const Roster& roster) {
  NodeSet stopped = UnreachableIn(status, roster);
  if (status.cluster_id != roster.cluster_id()) return stopped;
  for (NodeIndex node{0}; node.value < roster.n(); ++node.value) {
    const std::string& name = roster.node(node).name;
    if (name != status.name && std::ranges::count(status.paths, name, &MemberPath::name) == 0) {
      stopped.Add(node);
    }
  }
  return stopped;
}

}  // namespace

std::string StoppedRoles(const NodeStatus& status, const Roster& panels, bool needs_judges) {
  const NodeSet stopped = StoppedNodesIn(status, panels);
  if (stopped.Size() > panels.f()) return "";
  std::vector<std::string> problems;
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    if (phase == Phase::kSheet && !needs_judges) continue;
    const NodeSet running = panels.panel(phase) - stopped;
    const NodeSet missing = panels.panel(phase) - running;
    if (missing.Empty() || running.Size() >= panels.gate(phase)) continue;
    std::vector<std::string> names;
    missing.ForEach([&](NodeIndex node) { names.push_back(panels.node(node).name); });
    problems.push_back(Concat("too few ", phase == Phase::kAnswer ? "workers" : "evaluators", ": ",
                              running.Size(), " of ", panels.panel_size(phase), " reachable, ",
                              panels.gate(phase), " needed (missing: ", Join(names, ", "), ")"));
  }
  return Join(problems, "; ");
}

}  // namespace decentd
