#include "tools/decentctl/up/node_rosters.h"

#include <algorithm>
#include <map>

#include "crypto/keyfile.h"
#include "node/config/earlier_rosters.h"
#include "node/config/node_config.h"
#include "node/config/roster_file.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "storage/mem_store.h"
#include "storage/rocksdb_peek.h"
#include "tools/decentctl/up/members.h"
#include "tools/decentctl/up/plan.h"

namespace decentd::up {
namespace {

std::vector<SeatRecord> PeekSeats(const fs::path& data_directory) {
  // A running node can delete a file between two reads.
  for (int attempt = 0; attempt < 3 && Exists(data_directory / "CURRENT"); ++attempt) {
    const absl::StatusOr<WriteBatch> table = PeekRocksDb(data_directory, keys::kSeat);
    MemStore copy;
    if (table.ok() && copy.WriteSynced(*table).ok()) {
      return seat_table::Read(copy).value_or(std::vector<SeatRecord>());
    }
  }
  return {};
}

}  // namespace

NodeRosters ReadNodeRosters(const fs::path& roster_file, const fs::path& data_directory) {
  NodeRosters node;
  const std::vector<SeatRecord> seats = PeekSeats(data_directory);
  for (const SeatRecord& seat : seats) node.adopted.push_back(seat.roster);
  // A node also switches if its file is read-only.
  const auto present = std::ranges::find(seats, SeatRecord::State::kActive, &SeatRecord::state);
  if (present != seats.end()) node.switched.push_back(present->roster);
  std::vector<std::string> files = EarlierRosterFiles(roster_file);
  files.push_back(roster_file);
  for (const std::string& file : files) {
    if (const absl::StatusOr<Roster> roster = LoadRoster(file); roster.ok()) {
      node.switched.push_back(*roster);
    }
  }
  return node;
}

std::vector<RosterNode> Seating::Members() const {
  std::vector<RosterNode> members;
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (!removed.contains(i)) members.push_back(nodes[i]);
  }
  members.insert(members.end(), guests.begin(), guests.end());
  return members;
}

Seating SeatMembers(const std::vector<RosterNode>& members, size_t min_nodes,
                    const std::vector<RunsMember>& tests) {
  Seating seating{.guests = members};
  std::map<size_t, RosterNode> seated;
  size_t count = min_nodes;
  for (const RunsMember& runs : tests) {
    for (size_t i = 0; i < kMaxMembers; ++i) {
      const auto member =
          std::ranges::find_if(seating.guests, [&](const RosterNode& one) { return runs(i, one); });
      if (member == seating.guests.end() || !seated.emplace(i, *member).second) continue;
      seating.guests.erase(member);
      count = std::max(count, i + 1);
    }
  }
  for (size_t i = 0; i < count; ++i) {
    if (!seated.contains(i)) {
      seated[i].worker = seated[i].evaluator = false;
      seating.removed.insert(i);
    }
    seating.nodes.push_back(seated[i]);
  }
  return seating;
}

Seating SeatingOf(const Site& site, const Roster& roster) {
  Site stored = site;
  if (!site.containers) stored.port_base = StoredPortBase(site);
  const auto has_address = [&](size_t node, const RosterNode& member) {
    return std::ranges::count(member.addresses, stored.PeerAddress(node)) > 0;
  };
  const auto has_key = [&](size_t node, const RosterNode& member) {
    const absl::StatusOr<KeyFileInfo> key = ReadKeyFileInfo(site.Folder(node) / "identity.key");
    return key.ok() && key->public_key == member.key;
  };
  if (!site.containers) {
    // The folders have the order of the roster, to whose end a proposal adds its guests.
    Seating seating{.nodes = roster.nodes()};
    for (size_t last = seating.nodes.size() - 1; last > 0; --last) {
      if (has_address(last, seating.nodes[last]) || has_key(last, seating.nodes[last])) break;
      seating.guests.insert(seating.guests.begin(), std::move(seating.nodes[last]));
      seating.nodes.pop_back();
    }
    return seating;
  }
  // The address has priority, because a node can lose its key, or claim another one.
  Seating seating = SeatMembers(roster.nodes(), NodesFor(1, site), {has_address, has_key});
  for (const size_t i : seating.removed) {
    const absl::StatusOr<LoadedNodeConfig> own = LoadNodeConfig(site.Config(i));
    seating.nodes[i].name = own.ok() ? own->config.name : NameOfNode(i);
    seating.nodes[i].addresses = {site.PeerAddress(i)};
  }
  return seating;
}

}  // namespace decentd::up
