#include "storage/rocksdb_copy.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <memory>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "node/base/process/write_file.h"
#include "rocksdb/env.h"
#include "rocksdb/utilities/checkpoint.h"
#include "rocksdb/write_batch.h"
#include "storage/directory_lock.h"
#include "storage/rocksdb_format.h"
#include "storage/rocksdb_open.h"
#include "storage/rocksdb_options.h"
#include "storage/sync_record.h"
#include "storage/table_format.h"
#include "storage/wal_rollback.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;
using rocksdb_format::ToStatus;

// Opens the copy as a database, writes the mark, syncs and closes the database. Writes the format
// `version` if the database has none. 0: the database must have one.
absl::Status Mark(const std::string& directory, const WriteBatch& mark, uint32_t version) {
  // The mark stays in the log, so its loss must be detected.
  const auto file_system = WalRollbackFileSystem::For(directory, nullptr);
  if (!file_system.ok()) return file_system.status();
  const std::unique_ptr<rocksdb::Env> environment = rocksdb::NewCompositeEnv(*file_system);
  std::unique_ptr<rocksdb::DB> copy;
  rocksdb::Status status = OpenRocksDatabase(TunedRocksDbOptions(environment.get(), nullptr),
                                             directory, RocksDbAccess::kReadWrite, copy);
  if (!status.ok()) return ToStatus(status, "open", directory);
  rocksdb::WriteBatch batch;
  for (const WriteBatch::Operation& operation : mark.operations()) {
    status = batch.Put(rocksdb_format::UserKey(operation.key), operation.value);
    if (!status.ok()) return ToStatus(status, "create", directory);
  }
  std::string noted;
  if (version != 0 &&
      copy->Get(rocksdb::ReadOptions(), rocksdb_format::kVersionKey, &noted).IsNotFound()) {
    status = batch.Put(rocksdb_format::kVersionKey, absl::StrCat(version));
    if (!status.ok()) return ToStatus(status, "create", directory);
  }
  rocksdb::WriteOptions synced;
  synced.sync = true;
  status = copy->Write(synced, &batch);
  if (status.ok()) status = copy->Close();
  return ToStatus(status, "create", directory);
}

uint64_t BytesIn(const std::string& directory) {
  std::error_code error;
  uint64_t bytes = 0;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, error)) {
    std::error_code unknown;
    const uintmax_t size = entry.file_size(unknown);
    if (!unknown) bytes += size;
  }
  return bytes;
}

}  // namespace

absl::Status RepairRocksDb(const RocksDbOptions& options, const WriteBatch& mark) {
  std::error_code error;
  // The version entry of a damaged database may be lost, so the lock file identifies the database.
  if (!fs::exists(fs::path(options.path) / kDirectoryLockName, error)) {
    return absl::NotFoundError(absl::StrCat("no decentd database found in ", options.path));
  }
  const auto lock = DirectoryLock::Acquire(options.path, options.program);
  if (!lock.ok()) return lock.status();
  return Salvage(options, mark, Tables::kAllReadable);
}

absl::Status Salvage(const RocksDbOptions& options, const WriteBatch& mark, Tables tables) {
  const rocksdb::Options tuned = TunedRocksDbOptions(rocksdb::Env::Default(), options.warn);
  if (absl::Status status = CheckTablesBeforeRepair(options.path, tuned); !status.ok()) {
    return status;
  }
  const std::string under_way = options.path + "/" + kRepairName;
  const int fd = open(under_way.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600);
  if (fd < 0) return absl::ErrnoToStatus(errno, absl::StrCat("cannot create ", under_way));
  close(fd);
  if (absl::Status synced = SyncFolder(options.path); !synced.ok()) return synced;
  const std::string record = options.path + "/" + kSyncRecordName;
  if (unlink(record.c_str()) != 0 && errno != ENOENT) {
    return absl::ErrnoToStatus(errno, absl::StrCat("cannot remove ", record));
  }
  if (tables == Tables::kAllReadable) {
    const rocksdb::Status status = rocksdb::RepairDB(options.path, tuned);
    if (!status.ok()) return ToStatus(status, "repair", options.path);
  }
  absl::Status marked = Mark(options.path, mark, options.format_version);
  if (!marked.ok()) return marked;
  if (unlink(under_way.c_str()) != 0) {
    return absl::ErrnoToStatus(errno, absl::StrCat("cannot remove ", under_way));
  }
  return SyncFolder(options.path);
}

absl::StatusOr<uint64_t> CopyDatabase(rocksdb::DB& database, const std::string& directory,
                                      const WriteBatch& mark) {
  std::error_code error;
  if (fs::exists(directory, error)) {
    return absl::AlreadyExistsError(
        absl::StrCat(directory, " is there already; name a new directory"));
  }
  // The copy is created beside its final place and locked. Otherwise, one of two concurrent copies
  // could rename the directory before the other has written its mark.
  const fs::path beside = directory + ".partial";
  const std::string partial = (beside / "copy").string();
  if (!error) fs::create_directory(beside, error);
  if (!error) fs::permissions(beside, fs::perms::owner_all, error);
  if (error) {
    return absl::InternalError(
        absl::StrCat("cannot create the directory ", directory, ": ", error.message()));
  }
  const auto lock = DirectoryLock::Acquire(beside.string(), "decentd");
  if (!lock.ok()) return lock.status();
  const absl::Cleanup remove = [&] {
    std::error_code ignored;
    fs::remove_all(beside, ignored);
  };
  fs::remove_all(partial, error);  // left by an interrupted copy
  rocksdb::Checkpoint* raw = nullptr;
  rocksdb::Status status = rocksdb::Checkpoint::Create(&database, &raw);
  const std::unique_ptr<rocksdb::Checkpoint> checkpoint(raw);
  if (status.ok()) status = checkpoint->CreateCheckpoint(partial);
  if (!status.ok()) return ToStatus(status, "create", directory);
  fs::permissions(partial, fs::perms::owner_all, error);
  if (absl::Status marked = Mark(partial, mark, 0); !marked.ok()) return marked;
  const uint64_t bytes = BytesIn(partial);
  fs::rename(partial, directory, error);
  if (error) {
    return absl::InternalError(
        absl::StrCat("cannot rename ", partial, " to ", directory, ": ", error.message()));
  }
  if (absl::Status synced = SyncFolderOf(directory); !synced.ok()) return synced;
  return bytes;
}

}  // namespace decentd
