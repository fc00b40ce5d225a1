// A ledger in files, which the processes of one machine can share. RocksDB admits only one process.
//
// Each page is a file, such as 2026-12-30.members, under the lock of flock(2). Each row is a line
// of 512 bytes with tabs between its fields. It is overwritten in place, and a disk writes such a
// sector whole. A file thus grows with the accounts, and not with the calls.
#pragma once

#include <atomic>
#include <string>
#include <utility>

#include "node/spending/ledger.h"

namespace decentd::spending {

// Returns DATA_LOSS for a damaged file, and leaves it unchanged.
class FolderLedger final : public Ledger {
 public:
  // The first update creates the folder and its parents.
  explicit FolderLedger(std::string folder) : folder_(std::move(folder)) {}

  absl::Status Update(const Page& page, const std::function<void(Rows&)>& change) override;
  absl::Status Sync(const Page& page) override;
  absl::StatusOr<Rows> Read(const Page& page) override;
  absl::StatusOr<std::vector<int64_t>> Days(Book book) override;
  // The notes are lines of a file beside the page, such as 2026-12-30.members.claims.
  void AddNotes(const Page& page, const std::string& subject, const Notes& notes) override;
  Notes ReadNotes(const Page& page, const std::string& subject) override;
  // The rates are lines of the file `rates`. A node's last line applies.
  void WriteRates(const std::string& node, const ModelRates& rates) override;
  RatesByNode ReadRates() override;

 private:
  std::string PathOf(const Page& page) const;

  const std::string folder_;
  std::atomic<bool> stuck_ = false;  // the latest wait for a lock has timed out
};

}  // namespace decentd::spending
