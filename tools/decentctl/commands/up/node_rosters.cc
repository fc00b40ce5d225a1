#include "tools/decentctl/commands/up/node_rosters.h"

#include <algorithm>
#include <map>

#include "crypto/keyfile.h"
#include "node/config/node_config.h"
#include "node/runtime/database/keys.h"
#include "storage/mem_store.h"
#include "storage/rocksdb_peek.h"
#include "tools/decentctl/commands/up/members.h"

namespace decentd::up {
namespace {

// As for a proposal, so that one faulty node cannot use up the epochs.
constexpr uint32_t kMaxSkippedEpochs = 1'000;

bool HasKeyOf(const Site& site, size_t node, const RosterNode& member) {
  const absl::StatusOr<KeyFileInfo> key = ReadKeyFileInfo(site.Folder(node) / "identity.key");
  return key.ok() && key->public_key == member.key;
}

bool HasAddressOf(const Site& site, size_t node, const RosterNode& member) {
  return std::ranges::count(member.addresses, site.PeerAddress(node)) > 0;
}

}  // namespace

std::vector<SeatRecord> AdoptedRosters(const fs::path& data_directory) {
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

uint32_t AcceptedEpoch(const Roster& roster, const std::vector<SeatRecord>& adopted) {
  uint32_t epoch = roster.epoch();
  for (const SeatRecord& seat : adopted) {
    if (seat.roster.cluster_id() == roster.cluster_id()) return roster.epoch();
    const uint32_t taken = seat.roster.epoch();
    if (taken >= epoch && taken - roster.epoch() < kMaxSkippedEpochs) epoch = taken + 1;
  }
  return epoch;
}

Seating SeatingOf(const Site& site, const Roster& roster) {
  if (!site.containers) return {.nodes = roster.nodes()};
  Seating seating{.guests = roster.nodes()};
  std::map<size_t, RosterNode> seated;
  size_t count = NodesFor(1, site);
  // The address has priority, because a node can lose its key, or claim another one.
  for (const auto runs : {HasAddressOf, HasKeyOf}) {
    for (size_t i = 0; i < kMaxMembers; ++i) {
      const auto member = std::ranges::find_if(
          seating.guests, [&](const RosterNode& one) { return runs(site, i, one); });
      if (member == seating.guests.end() || !seated.emplace(i, *member).second) continue;
      seating.guests.erase(member);
      count = std::max(count, i + 1);
    }
  }
  for (size_t i = 0; i < count; ++i) {
    if (!seated.contains(i)) {
      const absl::StatusOr<LoadedNodeConfig> own = LoadNodeConfig(site.Config(i));
      RosterNode& witness = seated[i];
      witness.name = own.ok() ? own->config.name : NameOfNode(i);
      witness.addresses = {site.PeerAddress(i)};
      witness.worker = witness.evaluator = false;
      seating.removed.insert(i);
    }
    seating.nodes.push_back(seated[i]);
  }
  return seating;
}

}  // namespace decentd::up
