#include "tools/decentctl/operate/roster/join_addresses.h"

#include <algorithm>
#include <optional>

#include "node/base/text/text.h"
#include "node/config/earlier_rosters.h"
#include "node/config/roster_file.h"

namespace decentd {
namespace {

// `known` has the addresses of all members that have not moved, including those of this node.
absl::StatusOr<Roster> WithMovedMembers(const Roster& roster, const Roster& known,
                                        const std::vector<RosterNode>& moved) {
  std::vector<RosterNode> nodes = roster.nodes();
  for (RosterNode& node : nodes) {
    if (const auto index = known.FindKey(node.key)) node.addresses = known.node(*index).addresses;
    const auto found = std::ranges::find(moved, node.key, &RosterNode::key);
    if (found != moved.end()) node.addresses = found->addresses;
  }
  return MakeRoster(roster.epoch(), nodes, roster.parameters());
}

}  // namespace

std::vector<RosterNode> MovedMembers(const NodeConfig& config, const Roster& pasted) {
  const absl::StatusOr<Roster> known = LoadRoster(config.roster);
  std::vector<RosterNode> moved;
  if (!known.ok() || pasted.epoch() < known->epoch()) return moved;
  for (const RosterNode& node : pasted.nodes()) {
    const std::optional<NodeIndex> index = known->FindKey(node.key);
    if (!index || node.name == config.name) continue;
    if (known->node(*index).addresses != node.addresses) moved.push_back(node);
  }
  return moved;
}

std::string MovedMembersInWords(const std::vector<RosterNode>& moved) {
  std::vector<std::string> parts;
  for (const RosterNode& node : moved) {
    parts.push_back(node.name + (node.addresses.empty() ? " without an address"
                                                        : " at " + Join(node.addresses, " and ")));
  }
  return Join(parts, ", ");
}

absl::Status UsePastedAddresses(const NodeConfig& config, const OperatorClient& node,
                                const Roster& pasted) {
  const std::vector<RosterNode> moved = MovedMembers(config, pasted);
  const absl::StatusOr<Roster> known = LoadRoster(config.roster);
  if (moved.empty() || !known.ok()) return known.status();
  // The running node comes first, because it writes the file when it switches to the next roster.
  const NodeStatus status = node.GetStatus().value_or(NodeStatus{});
  for (const RosterStatus& served : status.rosters) {
    const Roster& roster = served.cluster_id == pasted.cluster_id() ? pasted : *known;
    if (served.state != "active" || served.cluster_id != roster.cluster_id()) continue;
    const absl::StatusOr<Roster> updated = WithMovedMembers(roster, *known, moved);
    const absl::Status sent =
        updated.ok() ? node.AdoptRoster(RenderRoster(*updated)).status() : updated.status();
    if (!sent.ok()) return sent;
  }
  for (const RosterNode& member : moved) {
    const absl::Status written = WriteAddresses(config.roster, member.key, member.addresses);
    if (!written.ok()) return written;
  }
  return absl::OkStatus();
}

}  // namespace decentd
