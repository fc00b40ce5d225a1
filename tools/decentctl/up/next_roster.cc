#include "tools/decentctl/up/next_roster.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "node/config/roster_file.h"
#include "node/config/roster_plan.h"
#include "node/questions/asking/old_roster.h"

namespace decentd::up {
namespace {

// As for a proposal, so that one faulty node cannot use up the epochs.
constexpr uint32_t kMaxSkippedEpochs = 1'000;

// The nodes that have one roster.
struct RosterHolders {
  std::map<size_t, Roster> copies;  // by node; their addresses can differ
  std::set<size_t> switched;        // of these nodes

  const Roster& UsualCopy() const {
    std::map<std::string, int> counts;
    for (const auto& [node, copy] : copies) ++counts[RenderRoster(copy)];
    const auto count = [&](const auto& one) { return counts[RenderRoster(one.second)]; };
    return std::ranges::max_element(copies, {}, count)->second;
  }
};

// By cluster id.
std::map<std::string, RosterHolders> HoldersOfRosters(const std::vector<NodeRosters>& nodes) {
  std::map<std::string, RosterHolders> rosters;
  for (size_t i = 0; i < nodes.size(); ++i) {
    for (const Roster& roster : nodes[i].switched) {
      RosterHolders& holders = rosters[roster.cluster_id().Hex()];
      holders.copies.insert_or_assign(i, roster);
      holders.switched.insert(i);
    }
    for (const Roster& roster : nodes[i].adopted) {
      rosters[roster.cluster_id().Hex()].copies.emplace(i, roster);
    }
  }
  return rosters;
}

// The lowest epoch with which this node accepts `roster` at its start.
uint32_t AcceptedEpoch(const Roster& roster, const NodeRosters& node) {
  uint32_t epoch = roster.epoch();
  for (const Roster& adopted : node.adopted) {
    if (adopted.cluster_id() == roster.cluster_id()) return roster.epoch();
    const uint32_t taken = adopted.epoch();
    if (taken >= epoch && taken - roster.epoch() < kMaxSkippedEpochs) epoch = taken + 1;
  }
  return epoch;
}

// A node that has approved a proposal does not start with a rival of the same epoch.
void SkipApprovedEpochs(const RosterTarget& wanted, NextRoster& next) {
  uint32_t epoch = next.roster.epoch();
  for (size_t i = 0; i < wanted.nodes.size(); ++i) {
    if (wanted.seating.removed.contains(i)) continue;
    epoch = std::max(epoch, AcceptedEpoch(next.roster, wanted.nodes[i]));
  }
  if (epoch == next.roster.epoch()) return;
  next.warnings.push_back(
      Concat("the new roster replaces a proposal for epoch ", epoch - 1,
             ", which a node has approved; if you still want that change, propose it again"));
  if (next.replaced.empty()) next.replaced.push_back(*wanted.stored);
  next.roster = Roster(epoch, next.roster.nodes(), next.roster.parameters());
}

absl::Status CheckGuests(const RosterTarget& wanted, NextRoster& next) {
  const auto has_approved = [&](const NodeRosters& node) {
    return std::ranges::count(node.adopted, next.roster.cluster_id(), &Roster::cluster_id) > 0;
  };
  if (next.replaced.empty() || std::ranges::any_of(wanted.nodes, has_approved)) {
    return absl::OkStatus();
  }
  const std::vector<RosterNode>& guests = wanted.seating.guests;
  if (std::ssize(guests) > next.roster.f()) {
    return absl::FailedPreconditionError(
        "this change needs a new roster, whose quorum would depend on members that run "
        "elsewhere; undo the change, and use 'decentctl roster propose'");
  }
  for (const RosterNode& guest : guests) {
    next.warnings.push_back(Concat(guest.name,
                                   " runs elsewhere, and needs the new roster; its operator runs "
                                   "'decentctl join' with the line of 'decentctl roster line'"));
  }
  return absl::OkStatus();
}

}  // namespace

RosterLineage LineageOf(const std::vector<NodeRosters>& nodes, std::optional<Roster> applied) {
  const size_t faulty = FaultyOf(nodes.size());
  std::map<std::string, RosterHolders> rosters = HoldersOfRosters(nodes);
  const auto has_switched = [&](const Roster& roster) {
    const auto found = rosters.find(roster.cluster_id().Hex());
    return found != rosters.end() && found->second.switched.size() > faulty;
  };
  RosterLineage lineage{.newest = std::move(applied)};
  // Earlier setups could write a second roster of an approved epoch. The one in use has priority.
  const auto rank = [&](const Roster& one) { return std::pair(one.epoch(), has_switched(one)); };
  for (const auto& [id, holders] : rosters) {
    const Roster& roster = holders.UsualCopy();
    const bool has_quorum = holders.copies.size() >= nodes.size() - faulty;
    if (has_switched(roster) || has_quorum) lineage.earlier.push_back(roster);
    if (has_switched(roster) && (!lineage.newest || rank(roster) > rank(*lineage.newest))) {
      lineage.newest = roster;
    }
  }
  std::erase_if(lineage.earlier, [&](const Roster& roster) {
    return !lineage.newest || roster.epoch() > lineage.newest->epoch() ||
           roster.cluster_id() == lineage.newest->cluster_id();
  });
  return lineage;
}

bool HasSeparateRoles(const std::vector<RosterNode>& nodes) {
  return std::ranges::none_of(nodes,
                              [](const auto& node) { return node.worker && node.evaluator; });
}

RosterParameters NextParameters(const std::optional<Roster>& stored,
                                const std::vector<RosterNode>& nodes) {
  RosterParameters parameters = stored ? stored->parameters() : NewRosterParameters();
  parameters.majority =
      stored ? NextMajority(*stored, nodes, parameters) : DefaultMajority(nodes, parameters);
  const int faulty_evaluators = std::exchange(parameters.faulty_evaluators, -1);
  if (!Roster::Problem(nodes, parameters).empty()) parameters.faulty_workers = -1;
  parameters.faulty_evaluators = faulty_evaluators;
  if (!Roster::Problem(nodes, parameters).empty()) parameters.faulty_evaluators = -1;
  return parameters;
}

bool UpgradesRoster(const RosterTarget& wanted) {
  if (!wanted.stored) return false;
  const bool is_too_old = wanted.stored->parameters().version < kMinRosterVersionToAsk;
  if (wanted.seating.guests.empty()) return is_too_old || wanted.upgrade;
  const Rule rule = wanted.stored->parameters().rule;
  // An approved proposal also changes the file, but it raises the epoch.
  const bool is_edited = wanted.applied && wanted.applied->epoch() >= wanted.stored->epoch() &&
                         wanted.applied->cluster_id() != wanted.stored->cluster_id();
  return is_too_old && (wanted.new_members || wanted.new_epoch || is_edited ||
                        wanted.rule.value_or(rule) != rule);
}

absl::StatusOr<NextRoster> PlanNextRoster(const RosterTarget& wanted) {
  const std::optional<Roster>& stored = wanted.stored;
  const std::optional<Roster> base = UpgradesRoster(wanted) ? Upgraded(*stored) : stored;
  std::vector<RosterNode> members = wanted.seating.Members();
  RosterParameters parameters =
      base && !wanted.new_members ? base->parameters() : NextParameters(base, members);
  bool changes = wanted.new_members || wanted.new_epoch;
  if (stored) changes |= base->cluster_id() != stored->cluster_id();
  if (wanted.rule) changes |= std::exchange(parameters.rule, *wanted.rule) != *wanted.rule;
  if (stored && !changes && !wanted.new_addresses) members = stored->nodes();  // in their order
  if (const std::string problem = Roster::Problem(members, parameters); !problem.empty()) {
    return InvalidArgument(wanted.file, ": ", problem);
  }
  if (!stored) return NextRoster{Roster(1, members, parameters)};

  std::vector<Roster> replaced;
  if (wanted.applied && wanted.applied->cluster_id() != stored->cluster_id()) {
    replaced.push_back(*wanted.applied);
  }
  uint32_t epoch = stored->epoch();
  // Nodes can have adopted an edited roster only if the operator has raised its epoch.
  if (changes && (replaced.empty() || replaced.back().epoch() < epoch)) replaced.push_back(*stored);
  if (!replaced.empty()) epoch = std::max(epoch, replaced.back().epoch() + 1);
  NextRoster next{Roster(epoch, members, parameters), std::move(replaced)};
  if (parameters.version < kMinRosterVersionToAsk) {
    next.warnings.push_back(Concat(
        "the council refuses new questions, because its roster has version ", parameters.version,
        ". Some members run elsewhere, so this command keeps the roster. To upgrade it, ",
        UpgradeByProposal()));
    return next;
  }
  SkipApprovedEpochs(wanted, next);
  if (absl::Status status = CheckGuests(wanted, next); !status.ok()) return status;
  return next;
}

}  // namespace decentd::up
