#include "node/daemon/members_record.h"

#include <optional>
#include <utility>
#include <vector>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/daemon/round_cache.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "storage/keyspace.h"

namespace decentd::members {
namespace {

using TallyClock = std::chrono::steady_clock;

constexpr size_t kBytesPerWrite = 256 << 10;  // the votes of open rounds wait behind a write
constexpr std::chrono::milliseconds kReaderPatience{200};
constexpr std::chrono::seconds kStoreNewEvery{5};
// Finds the tallies of discarded rounds, and rounds that ended while the clock was set back.
constexpr std::chrono::hours kCheckAllEvery{1};

// A deleted round leaves only the expiry of its query, which follows the round's start.
absl::Status NoteDeleted(const Store& store, Table& table) {
  const auto note = [&](std::string_view key, std::string_view expiry) {
    if (round_cache::TimeAt(expiry) < table.since_unix_ms()) return true;
    const std::optional<RoundId> round = keys::RoundOf(key);
    if (round &&
        archive::ReadTombstone(store, *round).value_or(Tombstone::kNone) == Tombstone::kGivenUp)
      return true;
    table.NoteDeleted();
    return false;
  };
  if (const auto mark = store.Get(keys::kWatermark); mark.ok()) note(keys::kWatermark, *mark);
  return store.Scan(keys::kTombstone, PrefixEnd(keys::kTombstone), false, note);
}

absl::Status AddTallies(const Store& store, Table& table, TallyClock::duration& patience) {
  for (std::string from = keys::BigEndian(static_cast<uint64_t>(table.since_unix_ms()));;) {
    auto page = round_cache::ReadPage(store, from);
    if (!page.ok()) return page.status();
    for (round_cache::Entry& entry : page->rounds) {
      std::optional<Tally> tally = DecodeTally(entry.tally);
      if (!tally && patience.count() > 0) {
        const absl::StatusOr<bool> exists = round_cache::Derive(store, entry, &patience);
        if (!exists.ok()) return exists.status();
        if (!*exists) continue;
        tally = DecodeTally(entry.tally);
      }
      if (!tally) {
        table.AddUncounted();
        continue;
      }
      table.AddRound(round_cache::TimeAt(entry.position), round_cache::RoundAt(entry.position),
                     *tally);
    }
    if (page->last) return NoteDeleted(store, table);
    from = page->next;
  }
}

// False if the entry has no tally of this version.
bool AddToRecent(const round_cache::Entry& entry, RecentRounds& recent) {
  const std::optional<Tally> tally = DecodeTally(entry.tally);
  if (!tally) return false;
  recent.Add(round_cache::TimeAt(entry.position), round_cache::RoundAt(entry.position), *tally);
  return true;
}

WriteBatch RemovalOfOrphans(const round_cache::Page& page) {
  WriteBatch writes;
  for (const std::string& position : page.orphans) {
    for (const std::string_view cache : keys::kCaches) writes.Delete(Concat(cache, position));
  }
  return writes;
}

absl::Status RemoveOrphansOfRoster(Store& store) {
  for (std::string from;;) {
    const auto page = round_cache::ReadPage(store, from, round_cache::kEnd, /*with_tallies=*/false);
    if (!page.ok()) return page.status();
    absl::Status status = store.WriteSynced(RemovalOfOrphans(*page));
    if (!status.ok() || page->last) return status;
    from = page->next;
  }
}

absl::Status StoreTalliesOfRoster(Store& store, std::string& cursor, RecentRounds& recent,
                                  const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    auto page = round_cache::ReadPage(store, cursor);
    if (!page.ok()) return page.status();
    WriteBatch writes = RemovalOfOrphans(*page);
    for (round_cache::Entry& entry : page->rounds) {
      if (stop.stop_requested()) return absl::OkStatus();
      if (entry.indexed() && AddToRecent(entry, recent)) continue;
      const absl::StatusOr<bool> exists = round_cache::Derive(store, entry);
      if (!exists.ok()) return exists.status();
      if (!*exists) continue;
      AddToRecent(entry, recent);
      writes.Put(Concat(keys::kTally, entry.position), entry.tally);
      writes.Put(Concat(keys::kOrigin, entry.position), entry.origin);
      writes.Put(Concat(keys::kWords, entry.position), std::move(entry.words));
      if (writes.bytes() < kBytesPerWrite) continue;
      if (auto status = store.WriteSynced(std::exchange(writes, {})); !status.ok()) return status;
    }
    if (!writes.empty()) {
      if (absl::Status status = store.WriteSynced(writes); !status.ok()) return status;
    }
    cursor = page->next;
    if (page->last) break;
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Table> ReadTable(Store& store, int64_t now_unix_ms,
                                std::chrono::milliseconds patience, int64_t since_unix_ms,
                                RecentRounds known) {
  const auto keyspaces = seat_table::KeyspacesWithTwins(store);
  if (!keyspaces.ok()) return keyspaces.status();
  Table table(now_unix_ms, since_unix_ms, std::move(known));
  TallyClock::duration left = patience;
  for (const std::string& prefix : *keyspaces) {
    const absl::Status status = AddTallies(Keyspace(store, prefix), table, left);
    if (!status.ok()) return status;
  }
  return table;
}

absl::Status StoreTallies(Store& store, Cursors& cursors, const std::stop_token& stop) {
  const auto keyspaces = seat_table::KeyspacesWithTwins(store);
  if (!keyspaces.ok()) return keyspaces.status();
  for (const std::string& prefix : *keyspaces) {
    Keyspace keyspace(store, prefix);
    absl::Status status =
        StoreTalliesOfRoster(keyspace, cursors.positions[prefix], cursors.recent, stop);
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

Record::Record(Store& store, std::function<void(const std::string&)> warn)
    : store_(store),
      warn_(std::move(warn)),
      thread_([this](const std::stop_token& stop) { Run(stop); }) {}

absl::StatusOr<Table> Record::Read(int64_t since_unix_ms) {
  RecentRounds known;
  {
    const std::lock_guard lock(mutex_);
    known = recent_;
  }
  auto table = ReadTable(store_, absl::ToUnixMillis(absl::Now()), kReaderPatience, since_unix_ms,
                         std::move(known));
  if (table.ok() && table->uncounted() > 0) CatchUp();
  return table;
}

void Record::AddRecent(NodeStatus& status, const Roster& present) {
  const std::lock_guard lock(mutex_);
  recent_.AddTo(status, present, absl::ToUnixMillis(absl::Now()));
}

void Record::CatchUp() {
  const std::lock_guard lock(mutex_);
  behind_ = true;
  changed_.notify_one();
}

absl::Status Record::RemoveOrphans() {
  const auto keyspaces = seat_table::KeyspacesWithTwins(store_);
  if (!keyspaces.ok()) return keyspaces.status();
  const std::lock_guard lock(storing_);
  absl::Status status;
  for (const std::string& prefix : *keyspaces) {
    Keyspace keyspace(store_, prefix);
    status.Update(RemoveOrphansOfRoster(keyspace));
  }
  return status;
}

void Record::Run(const std::stop_token& stop) {
  Cursors cursors;
  auto checked_all = TallyClock::now();
  for (bool failing = false; !stop.stop_requested();) {
    std::unique_lock storing(storing_);
    const absl::Status status = StoreTallies(store_, cursors, stop);
    storing.unlock();
    if (!status.ok() && !failing) {
      warn_(Concat("cannot store the members' counts, will retry: ", status.message()));
    }
    failing = !status.ok();
    std::unique_lock lock(mutex_);
    if (!failing) recent_ = cursors.recent;
    changed_.wait_for(lock, stop, kStoreNewEvery, [&] { return behind_ && !failing; });
    if (std::exchange(behind_, false) || TallyClock::now() - checked_all >= kCheckAllEvery) {
      cursors = {};
      checked_all = TallyClock::now();
    }
  }
}

}  // namespace decentd::members
