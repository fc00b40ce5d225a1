#include "tools/decentctl/commands/up/common_files.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "node/config/earlier_rosters.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "tools/decentctl/commands/up/name_record.h"
#include "tools/decentctl/commands/up/node_rosters.h"

namespace decentd::up {
namespace {

fs::path OwnRosterFile(const Site& site, size_t node) { return site.Folder(node) / "roster.yaml"; }
fs::path OwnNamesFile(const Site& site, size_t node) { return site.Folder(node) / "names"; }

// The nodes that have one roster.
struct RosterHolders {
  std::map<size_t, Roster> copies;  // by node; their addresses can differ
  std::set<size_t> switched;        // of these, the nodes that have it in a file

  const Roster& UsualCopy() const {
    std::map<std::string, int> counts;
    for (const auto& [node, copy] : copies) ++counts[RenderRoster(copy)];
    const auto count = [&](const auto& one) { return counts[RenderRoster(one.second)]; };
    return std::ranges::max_element(copies, {}, count)->second;
  }
};

// By cluster id.
std::map<std::string, RosterHolders> RostersOfNodes(const Site& site, size_t nodes) {
  std::map<std::string, RosterHolders> rosters;
  for (size_t i = 0; i < nodes; ++i) {
    std::vector<std::string> files = EarlierRosterFiles(OwnRosterFile(site, i));
    files.push_back(OwnRosterFile(site, i));
    for (const std::string& file : files) {
      const absl::StatusOr<Roster> roster = LoadRoster(file);
      if (!roster.ok()) continue;
      RosterHolders& holders = rosters[roster->cluster_id().Hex()];
      holders.copies.insert_or_assign(i, *roster);
      holders.switched.insert(i);
    }
    for (const SeatRecord& seat : AdoptedRosters(Site::DataVolume(i))) {
      rosters[seat.roster.cluster_id().Hex()].copies.emplace(i, seat.roster);
    }
  }
  return rosters;
}

// The rosters that can have rounds.
struct RosterLineage {
  std::optional<Roster> newest;
  std::vector<Roster> earlier{};
};

size_t FaultyOf(size_t nodes) { return (nodes - 1) / 3; }

RosterLineage LineageOf(const Site& site, size_t nodes, std::optional<Roster> applied) {
  RosterLineage lineage{.newest = std::move(applied)};
  for (const auto& [id, holders] : RostersOfNodes(site, nodes)) {
    const Roster& roster = holders.UsualCopy();
    const bool has_switched = holders.switched.size() > FaultyOf(nodes);
    const bool has_quorum = holders.copies.size() >= nodes - FaultyOf(nodes);
    if (has_switched || has_quorum) lineage.earlier.push_back(roster);
    if (has_switched && (!lineage.newest || roster.epoch() > lineage.newest->epoch())) {
      lineage.newest = roster;
    }
  }
  // Setup of release 0.7 could write a second roster of an approved epoch.
  std::erase_if(lineage.earlier, [&](const Roster& roster) {
    return !lineage.newest || roster.epoch() > lineage.newest->epoch() ||
           roster.cluster_id() == lineage.newest->cluster_id();
  });
  return lineage;
}

void AddEarlierRosters(const fs::path& file, const std::vector<Roster>& earlier,
                       std::vector<FileChange>& changes) {
  for (const Roster& roster : earlier) {
    const fs::path kept = Concat(file.string(), ".earlier/", roster.epoch(), "-",
                                 roster.cluster_id().Hex().substr(0, 12), ".yaml");
    if (!Exists(kept)) changes.push_back({kept, RenderRoster(roster)});
  }
}

// No value for the nodes of release 0.7. LoadNameRecord then reads their former settings.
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

}  // namespace

std::vector<FileChange> FollowNodes(const Site& site) {
  const bool is_lost = !Exists(site.CompleteFile());
  if (is_lost && !site.secrets.empty()) return {};  // the keys' passphrases are lost too
  const std::optional<Roster> stored = ReadableRoster(site.RosterFile());
  const std::optional<Roster> applied =
      Exists(site.AppliedRosterFile()) ? ReadableRoster(site.AppliedRosterFile()) : stored;
  const size_t nodes = applied ? SeatingOf(site, *applied).nodes.size() : NodesFor(1, site);
  const auto [newest, earlier] = LineageOf(site, nodes, applied);
  if (!newest) return {};

  std::vector<FileChange> changes;
  const std::string text = RenderRoster(*newest);
  const bool is_newer = !applied || newest->epoch() > applied->epoch();
  if (is_newer) changes.push_back({site.AppliedRosterFile(), text});
  // The operator's edit of this file becomes the following roster.
  const bool is_unedited = stored && applied && stored->cluster_id() == applied->cluster_id();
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

absl::Status PlanCopiesOfNames(const Site& site, Plan& plan) {
  const absl::StatusOr<std::string> names = plan.TextOf(NamesFile(site));
  for (size_t i = 0; names.ok() && i < plan.nodes.size(); ++i) {
    // The write of a secret follows no link, which a faulty node could have placed there.
    plan.Set({OwnNamesFile(site, i), *names, /*secret=*/true});
  }
  return names.status();
}

}  // namespace decentd::up
