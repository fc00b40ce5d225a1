// Deletes rounds from this node's database, and then from its files (SPEC.md, "Deletion").
//
// The list of a deletion stays in the store until its purge has ended. So after a crash, the node
// completes the tombstones on all shelves, and purges.
#pragma once

#include <spdlog/logger.h>

#include <condition_variable>
#include <cstdint>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "node/council/deletion.h"
#include "node/daemon/members_record.h"
#include "node/daemon/seats.h"
#include "storage/rocksdb_store.h"

namespace decentd {

// Thread-safe. The functions are those of DeletionActions.
class RoundDeleter {
 public:
  // All references outlive the deleter.
  RoundDeleter(DiskStore& store, Seats& seats, members::Record& record, spdlog::logger& logger);

  ~RoundDeleter() { Stop(); }

  // A purge follows by itself, and serves all deletions of the next seconds.
  absl::Status Remove(const std::vector<RoundToDelete>& rounds);
  absl::Status Purge() { return PurgeUnlessDone(/*is_forced=*/true); }
  // Ends a running purge with an error. The next start repeats it.
  void Stop() { stop_.request_stop(); }

 private:
  void Resume();
  absl::Status PurgeUnlessDone(bool is_forced);
  void Run(const std::stop_token& stop);

  DiskStore& store_;
  Seats& seats_;
  members::Record& record_;
  spdlog::logger& logger_;
  std::mutex purging_;                  // locked before mutex_
  std::mutex mutex_;                    // held during a removal
  uint64_t removals_ = 0, purged_ = 0;  // since the start; guarded by mutex_
  std::condition_variable_any removed_;
  std::stop_source stop_;
  std::jthread thread_;  // the last member, so that it ends first
};

}  // namespace decentd
