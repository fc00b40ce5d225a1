// Removes failed writes from RocksDB's write-ahead log and manifest, and reports their synced
// writes to the SyncRecord. Internal to this folder.
//
// If RocksDB cannot append to the log or sync it, it returns an error but leaves the written bytes
// in the file. A complete batch could then reappear at the next start, although its writer got an
// error. This file system truncates such a log to its last synced length, which needs no space. It
// then rejects further writes to the log, and the store must reopen the database, as after a crash.
#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "rocksdb/file_system.h"
#include "storage/sync_record.h"

namespace decentd {

class WalRollbackFileSystem final : public rocksdb::FileSystemWrapper {
 public:
  // For the database in `directory`. A null `target` is the system's.
  static absl::StatusOr<std::shared_ptr<WalRollbackFileSystem>> For(
      const std::string& directory, std::shared_ptr<rocksdb::FileSystem> target);
  WalRollbackFileSystem(const std::shared_ptr<rocksdb::FileSystem>& target,
                        std::shared_ptr<SyncRecord> record);

  const char* Name() const override { return "WalRollbackFileSystem"; }
  rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* result,
                                    rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus DeleteFile(const std::string& name, const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* debug) override;
  rocksdb::IOStatus RenameFile(const std::string& from, const std::string& to,
                               const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* debug) override;

  // True if a log may still contain a failed write, because it could not be truncated. Since the
  // last Reset.
  bool uncertain() const { return uncertain_->load(); }
  void Reset() { uncertain_->store(false); }

 private:
  // The name in the database's directory. Empty for other files, such as those of a copy.
  std::string OwnName(const std::string& path) const;

  // Files can outlive this object.
  std::shared_ptr<SyncRecord> record_;
  std::shared_ptr<std::atomic<bool>> uncertain_;
};

}  // namespace decentd
