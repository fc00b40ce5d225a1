// The store on disk (RocksDB), in its own directory.
//
// WriteSynced returns:
// - OK: the batch is in the synced write-ahead log. It survives a crash of the machine, if the disk
//   keeps acknowledged data.
// - RESOURCE_EXHAUSTED: the disk is full, or a quota is reached. The log was truncated to its
//   length before the batch and synced, so the batch is not visible, also after a restart. Reads
//   continue. Each later call tries again, and the first call that finds space reopens the
//   database.
// - DATA_LOSS: any other failure, such as an I/O error or a log that cannot be truncated. The batch
//   is not visible now, but may be visible after a restart, completely and never in part. All
//   further writes return this error. Reads continue. The caller must send nothing that depends on
//   the batch, stop, and have the disk checked.
// If the process crashes before WriteSynced returns, the batch is applied completely or not at all.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "absl/status/statusor.h"
#include "storage/store.h"

namespace rocksdb {
class FileSystem;
}

namespace decentd {

struct RocksDbOptions {
  std::string path;  // the directory; created with mode 0700 if missing
  // The format that this program writes, and the oldest one that it can open. Databases with an
  // older format are marked with the new one when they are opened. Programs that only know format 1
  // would vote twice in rounds of a second roster. Programs that only know format 2 cannot read
  // statements of protocol version 2.
  uint32_t format_version = 3;
  uint32_t oldest_format_version = 1;
  std::string program = "decentd";  // named in the error if the database is in use
  // Receives RocksDB's warnings, one line per call, on any thread. May be null.
  std::function<void(const std::string&)> warn;
  // Null: the system's. Tests use this to inject faults.
  std::shared_ptr<rocksdb::FileSystem> file_system;
  // If set, a database whose write-ahead log lost writes is opened, and gets these puts as a mark.
  std::optional<WriteBatch> accept_lost_log;
};

// Thread-safe.
class DiskStore : public Store {
 public:
  // Creates a consistent copy in `directory` while other threads read and write. The copy contains
  // all earlier writes and, unlike this database, the puts of `mark`. The copy shares files with
  // this database if the file system allows it; those files never change. The directory appears
  // when the copy is complete and durable. Returns the copy's size in bytes. ALREADY_EXISTS if the
  // directory exists. RESOURCE_EXHAUSTED if the disk is full; then no files are left.
  virtual absl::StatusOr<uint64_t> CopyTo(const std::string& directory,
                                          const WriteBatch& mark) = 0;
  // Frees the disk space of deleted data. Reads and writes continue.
  virtual absl::Status Compact() = 0;
  // As Compact. After OK, no file in the directory has a value that was deleted before the call.
  // Waits for earlier scans and copies, which keep old files. Also removes the files that a repair
  // has set aside. CANCELLED after a request to stop.
  virtual absl::Status Purge(const std::stop_token& stop) = 0;
  // Reads all files and compares their checksums. DATA_LOSS names the damaged file.
  virtual absl::Status CheckFiles() = 0;
};

// FAILED_PRECONDITION if another process uses the database, the format is not supported, or the
// directory contains other data. RESOURCE_EXHAUSTED if the disk is full. DATA_LOSS if the database
// is damaged or has lost acknowledged writes (sync_record.h). Each message says what to do.
absl::StatusOr<std::unique_ptr<DiskStore>> OpenRocksDbStore(const RocksDbOptions& options);

// Repairs a damaged database. Data that cannot be read is lost. The puts of `mark` are added at the
// end. If the repair is interrupted, OpenRocksDbStore rejects the database until the repair is
// repeated. FAILED_PRECONDITION if a process uses the database, or if the repair would drop an
// intact table.
absl::Status RepairRocksDb(const RocksDbOptions& options, const WriteBatch& mark);

}  // namespace decentd
