#include "node/daemon/lost_seats.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "node/proof/bundle.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "storage/keyspace.h"

namespace decentd {
namespace {

// The highest number of a keyspace with any key, also of a twin.
absl::StatusOr<uint64_t> LastUsedKeyspace(const Store& store) {
  uint64_t last = 0;
  for (const std::string& prefix :
       {std::string(keys::kKeyspace), seat_table::TwinKeyspaceOf(keys::kKeyspace)}) {
    const auto note = [&](std::string_view key, std::string_view /*value*/) {
      last = std::max(last, keys::FromBigEndian(key.substr(prefix.size(), sizeof last)));
      return false;
    };
    const absl::Status status = store.Scan(prefix, PrefixEnd(prefix), /*reverse=*/true, note);
    if (!status.ok()) return status;
  }
  return last;
}

// That of the first readable proof of the council, or else of the twin.
absl::StatusOr<std::optional<Roster>> RosterOfProofs(Store& store, const std::string& keyspace) {
  std::optional<Roster> roster;
  for (const std::string& prefix : {keyspace, seat_table::TwinKeyspaceOf(keyspace)}) {
    const Keyspace rounds(store, prefix);
    const auto read = [&](std::string_view key, std::string_view /*value*/) {
      const RoundId round = keys::RoundOf(key).value_or(RoundId{});
      const auto bundle = DecodeBundle(archive::ReadBundle(rounds, round).value_or(""));
      if (bundle.ok()) roster = Roster::FromCanonicalBytes(bundle->roster);
      return !roster;
    };
    const absl::Status status = rounds.Scan(keys::kBundle, PrefixEnd(keys::kBundle), false, read);
    if (!status.ok()) return status;
    if (roster) break;
  }
  return roster;
}

}  // namespace

absl::Status CheckOwnDatabase(const Store& store, const PublicKey& key, const std::string& name) {
  const absl::StatusOr<std::vector<SeatRecord>> records = seat_table::Read(store);
  if (!records.ok()) return absl::FailedPreconditionError(records.status().message());
  for (const SeatRecord& record : *records) {
    const absl::StatusOr<std::string> voter =
        store.Get(Concat(seat_table::TwinKeyspaceOf(record.keyspace), keys::kVoter));
    if (!voter.ok()) continue;
    const uint64_t index = keys::FromBigEndian(*voter);
    if (index >= record.roster.nodes().size()) continue;  // `db check` reports the damage
    const RosterNode& owner = record.roster.nodes()[index];
    if (owner.key == key || owner.name == name) continue;
    return absl::FailedPreconditionError(
        Concat("the database belongs to the member ", owner.name, "; use one of your own node"));
  }
  return absl::OkStatus();
}

absl::Status RestoreLostSeats(Store& store, const Roster& configured) {
  absl::StatusOr<std::vector<SeatRecord>> records = seat_table::Read(store);
  if (!records.ok()) return records.status();
  const absl::StatusOr<uint64_t> last = LastUsedKeyspace(store);
  if (!last.ok()) return last.status();
  WriteBatch writes;
  for (uint64_t number = 0; number <= *last; ++number) {
    const std::string keyspace = seat_table::KeyspaceOf(number);
    if (std::ranges::count(*records, keyspace, &SeatRecord::keyspace) > 0) continue;
    const absl::StatusOr<std::optional<Roster>> found = RosterOfProofs(store, keyspace);
    if (!found.ok()) return found.status();
    if (!*found) continue;
    const Roster& roster = **found;
    const auto has_it = [&](const SeatRecord& one) {
      return one.roster.cluster_id() == roster.cluster_id();
    };
    if (std::ranges::any_of(*records, has_it)) continue;
    const bool is_served =
        roster.cluster_id() == configured.cluster_id() || roster.epoch() > configured.epoch();
    records->push_back(
        {roster, keyspace, is_served ? SeatRecord::State::kActive : SeatRecord::State::kRetired});
    seat_table::Put(records->back(), &writes);
  }
  return store.WriteSynced(writes);
}

}  // namespace decentd
