// A file system that simulates full and broken disks.
#pragma once

#include <atomic>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "rocksdb/file_system.h"

namespace decentd {

enum class Fault {
  kNone,
  kFullAtOnce,       // no space: nothing is written
  kFullHalfway,      // no space after half of what was to be written
  kFullAtSync,       // all is written, then a sync finds no space
  kErrorAtSync,      // all is written, then a sync fails with an input/output error
  kErrorAndNoReturn  // likewise, and the file cannot be truncated
};

// Faults affect files whose names end with the given suffix.
class FaultyFileSystem final : public rocksdb::FileSystemWrapper {
 public:
  FaultyFileSystem() : FileSystemWrapper(rocksdb::FileSystem::Default()) {}
  const char* Name() const override { return "FaultyFileSystem"; }

  void Set(Fault fault, std::string suffix = "") {
    state_->suffix = std::move(suffix);
    state_->fault = fault;
  }
  // Reports "no space" as RocksDB reports a system error for which it has no code.
  void ReportFullAs(int error) { state_->error = error; }
  int syncs() const { return state_->syncs; }

  // The content of the SyncRecord that would survive a power loss.
  std::string DurableRecord() const {
    const std::lock_guard lock(state_->mutex);
    return state_->durable_record;
  }
  bool WaitUntilTheRecordIsDurable() const {
    std::unique_lock lock(state_->mutex);
    return state_->record_synced.wait_for(lock, std::chrono::minutes(1),
                                          [&] { return state_->durable_record == state_->record; });
  }

  rocksdb::IOStatus NewRandomRWFile(const std::string& name, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSRandomRWFile>* result,
                                    rocksdb::IODebugContext* debug) override {
    rocksdb::IOStatus status = target()->NewRandomRWFile(name, options, result, debug);
    if (status.ok()) *result = std::make_unique<Record>(name, std::move(*result), state_);
    return status;
  }

  rocksdb::IOStatus NewWritableFile(const std::string& name, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* result,
                                    rocksdb::IODebugContext* debug) override {
    rocksdb::IOStatus status = target()->NewWritableFile(name, options, result, debug);
    if (status.ok()) *result = std::make_unique<File>(name, std::move(*result), state_);
    return status;
  }

 private:
  struct State {
    std::atomic<Fault> fault = Fault::kNone;
    std::string suffix;  // changes only while no file is written
    std::atomic<int> syncs = 0;
    std::atomic<int> error = 0;
    std::mutex mutex;
    std::condition_variable record_synced;
    std::string record, durable_record;

    Fault Of(std::string_view name) const {
      const Fault current = fault;
      return current != Fault::kNone && name.ends_with(suffix) ? current : Fault::kNone;
    }
    rocksdb::IOStatus Full() const {
      return error == 0 ? rocksdb::IOStatus::NoSpace("test")
                        : rocksdb::IOStatus::IOError("While appending to file: test",
                                                     std::generic_category().message(error));
    }
  };

  class Record final : public rocksdb::FSRandomRWFileOwnerWrapper {
   public:
    Record(std::string name, std::unique_ptr<rocksdb::FSRandomRWFile> target,
           std::shared_ptr<State> state)
        : FSRandomRWFileOwnerWrapper(std::move(target)),
          name_(std::move(name)),
          state_(std::move(state)) {}

    rocksdb::IOStatus Write(uint64_t offset, const rocksdb::Slice& data,
                            const rocksdb::IOOptions& options,
                            rocksdb::IODebugContext* debug) override {
      if (state_->Of(name_) == Fault::kFullAtOnce) return state_->Full();
      const std::lock_guard lock(state_->mutex);
      state_->record = data.ToString();
      return target()->Write(offset, data, options, debug);
    }
    rocksdb::IOStatus Sync(const rocksdb::IOOptions& /*options*/,
                           rocksdb::IODebugContext* /*debug*/) override {
      const std::lock_guard lock(state_->mutex);
      state_->durable_record = state_->record;
      state_->record_synced.notify_all();
      return rocksdb::IOStatus::OK();
    }

   private:
    const std::string name_;
    const std::shared_ptr<State> state_;
  };

  class File final : public rocksdb::FSWritableFileOwnerWrapper {
   public:
    File(std::string name, std::unique_ptr<rocksdb::FSWritableFile> target,
         std::shared_ptr<State> state)
        : FSWritableFileOwnerWrapper(std::move(target)),
          name_(std::move(name)),
          state_(std::move(state)) {}

    rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                             rocksdb::IODebugContext* debug) override {
      switch (Current()) {
        case Fault::kFullHalfway: {
          const rocksdb::Slice half(data.data(), data.size() / 2);
          target()->Append(half, options, debug).PermitUncheckedError();
          return state_->Full();
        }
        case Fault::kFullAtOnce:
          return state_->Full();
        default:
          return target()->Append(data, options, debug);
      }
    }
    rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                             const rocksdb::DataVerificationInfo&,
                             rocksdb::IODebugContext* debug) override {
      return Append(data, options, debug);
    }
    rocksdb::IOStatus Sync(const rocksdb::IOOptions& options,
                           rocksdb::IODebugContext* debug) override {
      ++state_->syncs;
      switch (Current()) {
        case Fault::kFullAtSync:
          return state_->Full();
        case Fault::kErrorAtSync:
        case Fault::kErrorAndNoReturn:
          return rocksdb::IOStatus::IOError("test");
        default:
          return target()->Sync(options, debug);
      }
    }
    rocksdb::IOStatus Truncate(uint64_t size, const rocksdb::IOOptions& options,
                               rocksdb::IODebugContext* debug) override {
      if (Current() == Fault::kErrorAndNoReturn) return rocksdb::IOStatus::IOError("test");
      return target()->Truncate(size, options, debug);
    }

   private:
    Fault Current() const { return state_->Of(name_); }
    const std::string name_;
    const std::shared_ptr<State> state_;
  };

  const std::shared_ptr<State> state_ = std::make_shared<State>();
};

}  // namespace decentd
