#include "tools/decentctl/up/common_files.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/config/roster_plan.h"
#include "tools/decentctl/stored/rival_roster.h"
#include "tools/decentctl/up/name_record.h"
#include "tools/decentctl/up/next_roster.h"

namespace decentd::up {
namespace {

fs::path OwnRosterFile(const Site& site, size_t node) { return site.Folder(node) / "roster.yaml"; }
fs::path OwnNamesFile(const Site& site, size_t node) { return site.Folder(node) / "names"; }

std::vector<NodeRosters> RostersOfNodes(const Site& site, size_t count) {
  std::vector<NodeRosters> nodes;
  for (size_t i = 0; i < count; ++i) {
    nodes.push_back(ReadNodeRosters(OwnRosterFile(site, i), Site::DataVolume(i)));
  }
  return nodes;
}

// No value if the nodes have no copy. LoadNameRecord then reads their former settings.
std::optional<std::string> NamesAtNodes(const Site& site, size_t nodes) {
  std::map<std::string, size_t> counts;
  for (size_t i = 0; i < nodes; ++i) {
    const absl::StatusOr<std::string> text = ReadTextFile(OwnNamesFile(site, i));
    if (text.ok() && ++counts[*text] > FaultyOf(nodes)) return *text;
  }
  return std::nullopt;
}

std::optional<Roster> ReadableRoster(const fs::path& file) {
  absl::StatusOr<Roster> roster = LoadRoster(file);
  if (!roster.ok()) return std::nullopt;
  return *std::move(roster);
}

// The roster that the nodes have approved for the epoch of `applied`, if they have never used that.
std::optional<Roster> ApprovedInsteadOf(const Roster& applied, const RosterLineage& lineage,
                                        const std::vector<NodeRosters>& nodes) {
  const auto has_used = [&](const NodeRosters& node) {
    return std::ranges::count(node.adopted, applied.cluster_id(), &Roster::cluster_id) > 0;
  };
  if (std::cmp_greater(std::ranges::count_if(nodes, has_used), FaultyOf(nodes.size()))) return {};
  if (lineage.newest->epoch() != applied.epoch()) return {};
  if (lineage.newest->cluster_id() != applied.cluster_id()) return lineage.newest;
  const auto other = std::ranges::find(lineage.earlier, applied.epoch(), &Roster::epoch);
  return other == lineage.earlier.end() ? std::nullopt : std::optional(*other);
}

// The approved rules, and the members of both changes. The plan treats it as an operator's edit.
absl::StatusOr<Roster> JoinedWithRival(const Roster& approved, const Roster& rival,
                                       const std::vector<Roster>& earlier) {
  const Roster* base = nullptr;
  for (const Roster& one : earlier) {
    if (one.epoch() >= approved.epoch()) continue;
    if (base == nullptr || one.epoch() > base->epoch()) base = &one;
  }
  const std::vector<RosterNode> members =
      MembersAfterBoth(base != nullptr ? *base : approved, approved, rival);
  return MakeRoster(approved.epoch() + 1, members, NextParameters(Upgraded(approved), members));
}

}  // namespace

void AddEarlierRosters(const fs::path& file, const std::vector<Roster>& earlier,
                       std::vector<FileChange>& changes) {
  for (const Roster& roster : earlier) {
    const fs::path kept = Concat(file.string(), ".earlier/", roster.epoch(), "-",
                                 roster.cluster_id().Hex().substr(0, 12), ".yaml");
    if (!Exists(kept)) changes.push_back({kept, RenderRoster(roster)});
  }
}

std::vector<FileChange> FollowNodes(const Site& site) {
  const bool is_lost = !Exists(site.CompleteFile());
  if (is_lost && !site.secrets.empty()) return {};  // the keys' passphrases are lost too
  const std::optional<Roster> stored = ReadableRoster(site.RosterFile());
  const std::optional<Roster> applied =
      Exists(site.AppliedRosterFile()) ? ReadableRoster(site.AppliedRosterFile()) : stored;
  const size_t nodes = applied ? SeatingOf(site, *applied).nodes.size() : NodesFor(1, site);
  const std::vector<NodeRosters> rosters = RostersOfNodes(site, nodes);
  RosterLineage lineage = LineageOf(rosters, applied);
  auto& [newest, earlier] = lineage;
  if (!newest) return {};

  std::vector<FileChange> changes;
  // The operator's edit of this file becomes the following roster.
  const bool is_unedited = stored && applied && stored->cluster_id() == applied->cluster_id();
  const bool is_newer = !applied || newest->epoch() > applied->epoch();
  const std::optional<Roster> approved =
      is_unedited ? ApprovedInsteadOf(*applied, lineage, rosters) : std::nullopt;
  if (approved) {
    // If the two changes contradict each other, the plan applies the models to the approved roster.
    const Roster joined =
        JoinedWithRival(*approved, *applied, earlier)
            .value_or(Roster(approved->epoch() + 1, approved->nodes(), approved->parameters()));
    changes.push_back({site.RosterFile(), RenderRoster(joined)});
    newest = approved;
  } else if (!is_newer && newest->cluster_id() != applied->cluster_id()) {
    earlier.push_back(*newest);  // an edit of the rival replaces it, and its proofs need it
  }
  const std::string text = RenderRoster(*newest);
  if (is_newer || approved) changes.push_back({site.AppliedRosterFile(), text});
  if (!Exists(site.RosterFile()) || (is_newer && is_unedited)) {
    changes.push_back({site.RosterFile(), text});
  }
  AddEarlierRosters(site.RosterFile(), earlier, changes);
  const Seating seating = SeatingOf(site, *newest);
  for (size_t i = 0; i < seating.nodes.size(); ++i) {
    if (seating.removed.contains(i)) continue;
    AddEarlierRosters(OwnRosterFile(site, i), earlier, changes);
    const std::optional<Roster> own = ReadableRoster(OwnRosterFile(site, i));
    if (!own || own->epoch() < newest->epoch()) changes.push_back({OwnRosterFile(site, i), text});
  }
  if (const auto names = NamesAtNodes(site, nodes); names && !Exists(NamesFile(site))) {
    changes.push_back({NamesFile(site), *names});
  }
  if (is_lost) changes.push_back({site.CompleteFile(), ""});
  return changes;
}

void PlanReplacedRoster(const Site& site, Plan& plan) {
  if (!plan.before || plan.before->cluster_id() == plan.roster.cluster_id()) return;
  for (size_t i = 0; i < plan.nodes.size(); ++i) {
    AddEarlierRosters(OwnRosterFile(site, i), {*plan.before}, plan.files);
  }
}

absl::Status PlanCopiesOfNames(const Site& site, Plan& plan) {
  const absl::StatusOr<std::string> names = plan.TextOf(NamesFile(site));
  for (size_t i = 0; names.ok() && i < plan.nodes.size(); ++i) {
    // The write of a secret follows no link, which a faulty node could have placed there.
    plan.Set({OwnNamesFile(site, i), *names, /*secret=*/true});
  }
  return names.status();
}

}  // namespace decentd::up
