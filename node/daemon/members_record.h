// The members' record over all stored rounds. Each round's tally follows from its proof, and the
// store keeps it as a cache. The list of finished rounds alone decides which tallies count. The
// sums are therefore right after a crash, a restore, a deletion, or a run of a release without
// tallies.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "absl/status/statusor.h"
#include "node/questions/report/members_table.h"
#include "storage/store.h"

namespace decentd::members {

// Adds up the stored tallies of all rosters. Derives missing ones for at most `patience` and one
// more round, and reports the rest as uncounted. Writes nothing. Thread-safe.
absl::StatusOr<Table> ReadTable(Store& store, int64_t now_unix_ms,
                                std::chrono::milliseconds patience, int64_t since_unix_ms = 0,
                                RecentRounds known = {});

// How far StoreTallies has come. Invariant: `recent` has seen each round before the positions.
struct Cursors {
  std::map<std::string, std::string> positions{};  // by keyspace
  RecentRounds recent{};
};

// Stores the missing entries of round_cache after the cursors, and deletes those of discarded
// rounds. REQUIRES: no concurrent call for this store.
absl::Status StoreTallies(Store& store, Cursors& cursors, const std::stop_token& stop = {});

// Calls StoreTallies on its own thread, so that neither the start nor a round waits for it.
// Thread-safe.
class Record {
 public:
  // The store outlives the record.
  Record(Store& store, std::function<void(const std::string&)> warn);

  // Reads no store, and can lack the rounds of the last seconds. See RecentRounds::AddTo.
  void AddRecent(NodeStatus& status, const Roster& present);

  absl::StatusOr<Table> Read(int64_t since_unix_ms);
  // For a reader that found many rounds without an entry.
  void CatchUp();
  // The thread can have stored a round's words after the round's deletion. After this call, the
  // store has none of a round that was deleted before it.
  absl::Status RemoveOrphans();

 private:
  void Run(const std::stop_token& stop);

  Store& store_;
  const std::function<void(const std::string&)> warn_;
  std::mutex storing_;  // held from the read of a proof to the write of its entry
  std::mutex mutex_;
  bool behind_ = false;  // guarded by mutex_
  RecentRounds recent_;  // guarded by mutex_
  std::condition_variable_any changed_;
  std::jthread thread_;  // the last member, so that it ends first
};

}  // namespace decentd::members
