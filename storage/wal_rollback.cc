#include "storage/wal_rollback.h"

#include <sys/stat.h>

#include <filesystem>
#include <mutex>
#include <string_view>
#include <utility>

namespace decentd {
namespace {

using rocksdb::DataVerificationInfo;
using rocksdb::FSWritableFile;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;

// 0 if the file does not exist.
ino_t InodeOf(const std::string& path) {
  struct stat found {};
  return stat(path.c_str(), &found) == 0 ? found.st_ino : 0;
}

bool IsRecorded(std::string_view name) { return IsLogName(name) || IsManifestName(name); }

class WalFile final : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  WalFile(std::unique_ptr<FSWritableFile> target, std::shared_ptr<std::atomic<bool>> uncertain,
          std::shared_ptr<SyncRecord> record, const std::string& path)
      : FSWritableFileOwnerWrapper(std::move(target)),
        uncertain_(std::move(uncertain)),
        record_(std::move(record)),
        path_(path),
        name_(std::filesystem::path(path).filename().string()),
        inode_(InodeOf(path)) {}

  IOStatus Append(const Slice& data, const IOOptions& options, IODebugContext* debug) override {
    return Write(data, options, debug, [&] { return target()->Append(data, options, debug); });
  }
  IOStatus Append(const Slice& data, const IOOptions& options, const DataVerificationInfo& info,
                  IODebugContext* debug) override {
    return Write(data, options, debug,
                 [&] { return target()->Append(data, options, info, debug); });
  }
  IOStatus Sync(const IOOptions& options, IODebugContext* debug) override {
    return Settle(options, debug, [&] { return target()->Sync(options, debug); });
  }
  IOStatus Fsync(const IOOptions& options, IODebugContext* debug) override {
    return Settle(options, debug, [&] { return target()->Fsync(options, debug); });
  }

 private:
  template <class Operation>
  IOStatus Write(const Slice& data, const IOOptions& options, IODebugContext* debug,
                 Operation operation) {
    std::lock_guard lock(mutex_);
    if (!failure_.ok()) return failure_;
    IOStatus status = operation();
    if (status.ok()) {
      written_.Extend(data.ToStringView());
    } else {
      CutBack(status, options, debug);
    }
    return status;
  }

  template <class Operation>
  IOStatus Settle(const IOOptions& options, IODebugContext* debug, Operation operation) {
    std::lock_guard lock(mutex_);
    if (!failure_.ok()) return failure_;
    IOStatus status = operation();
    // Writes to a deleted file succeed, but a restart would not find them.
    if (status.ok() && InodeOf(path_) != inode_) {
      status = IOStatus::IOError(path_ + " was deleted, moved or replaced");
    }
    if (status.ok() && written_.length != synced_) status = record_->Synced(name_, written_);
    if (status.ok()) {
      synced_ = written_.length;
    } else {
      CutBack(status, options, debug);
    }
    return status;
  }

  void CutBack(const IOStatus& failure, const IOOptions& options, IODebugContext* debug) {
    failure_ = failure;
    IOStatus status = target()->Truncate(synced_, options, debug);
    if (status.ok()) status = target()->Fsync(options, debug);
    if (!status.ok()) uncertain_->store(true);
  }

  std::mutex mutex_;
  FilePrefix written_;
  uint64_t synced_ = 0;
  IOStatus failure_;  // why the file was truncated
  std::shared_ptr<std::atomic<bool>> uncertain_;
  const std::shared_ptr<SyncRecord> record_;
  const std::string path_;
  const std::string name_;
  const ino_t inode_;
};

}  // namespace

absl::StatusOr<std::shared_ptr<WalRollbackFileSystem>> WalRollbackFileSystem::For(
    const std::string& directory, std::shared_ptr<rocksdb::FileSystem> target) {
  if (!target) target = rocksdb::FileSystem::Default();
  auto record = SyncRecord::Open(*target, directory);
  if (!record.ok()) return record.status();
  return std::make_shared<WalRollbackFileSystem>(target, *std::move(record));
}

WalRollbackFileSystem::WalRollbackFileSystem(const std::shared_ptr<rocksdb::FileSystem>& target,
                                             std::shared_ptr<SyncRecord> record)
    : FileSystemWrapper(target),
      record_(std::move(record)),
      uncertain_(std::make_shared<std::atomic<bool>>(false)) {}

std::string WalRollbackFileSystem::OwnName(const std::string& path) const {
  const std::filesystem::path file(path);
  const std::filesystem::path own = std::filesystem::path(record_->directory()) / file.filename();
  return file.lexically_normal() == own.lexically_normal() ? file.filename().string() : "";
}

IOStatus WalRollbackFileSystem::NewWritableFile(const std::string& name,
                                                const rocksdb::FileOptions& options,
                                                std::unique_ptr<FSWritableFile>* result,
                                                IODebugContext* debug) {
  IOStatus status = target()->NewWritableFile(name, options, result, debug);
  if (status.ok() && IsRecorded(OwnName(name))) {
    *result = std::make_unique<WalFile>(std::move(*result), uncertain_, record_, name);
  }
  return status;
}

IOStatus WalRollbackFileSystem::DeleteFile(const std::string& name, const IOOptions& options,
                                           IODebugContext* debug) {
  if (const std::string own = OwnName(name); IsRecorded(own)) {
    if (IOStatus status = record_->Forget(own); !status.ok()) return status;
  }
  return target()->DeleteFile(name, options, debug);
}

IOStatus WalRollbackFileSystem::RenameFile(const std::string& from, const std::string& to,
                                           const IOOptions& options, IODebugContext* debug) {
  IOStatus status = target()->RenameFile(from, to, options, debug);
  if (status.ok() && OwnName(to) == "CURRENT") record_->SwitchManifest();
  return status;
}

}  // namespace decentd
