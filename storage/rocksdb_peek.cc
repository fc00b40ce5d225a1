#include "storage/rocksdb_peek.h"

#include <memory>
#include <utility>

#include "storage/rocksdb_format.h"
#include "storage/rocksdb_open.h"
#include "storage/rocksdb_options.h"

namespace decentd {
namespace {

class RocksDbReader final : public Store {
 public:
  RocksDbReader(std::string path, std::unique_ptr<rocksdb::DB> database)
      : path_(std::move(path)), database_(std::move(database)) {}

  absl::Status WriteSynced(const WriteBatch& /*batch*/) override {
    return absl::FailedPreconditionError("the database " + path_ + " is open only for reading");
  }
  absl::StatusOr<std::string> Get(std::string_view key) const override {
    return rocksdb_format::Get(*database_, path_, key);
  }
  absl::Status Scan(
      std::string_view begin, std::string_view end, bool reverse,
      const std::function<bool(std::string_view, std::string_view)>& visit) const override {
    return rocksdb_format::Scan(*database_, path_, begin, end, reverse, visit);
  }
  uint64_t ApproximateBytes() const override { return 0; }

 private:
  const std::string path_;
  const std::unique_ptr<rocksdb::DB> database_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Store>> OpenRocksDbForReading(const std::string& path) {
  rocksdb::Options options = TunedRocksDbOptions(rocksdb::Env::Default(), nullptr);
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;
  std::unique_ptr<rocksdb::DB> database;
  const rocksdb::Status opened =
      OpenRocksDatabase(options, path, RocksDbAccess::kReadOnly, database);
  if (!opened.ok()) return rocksdb_format::ToStatus(opened, "open", path);
  return std::make_unique<RocksDbReader>(path, std::move(database));
}

absl::StatusOr<WriteBatch> PeekRocksDb(const std::string& path, std::string_view prefix,
                                       size_t max_keys) {
  const absl::StatusOr<std::unique_ptr<Store>> store = OpenRocksDbForReading(path);
  if (!store.ok()) return store.status();
  WriteBatch found;
  const auto keep = [&](std::string_view key, std::string_view value) {
    if (found.operations().size() == max_keys) return false;
    found.Put(std::string(key), std::string(value));
    return true;
  };
  const absl::Status status = (*store)->Scan(prefix, PrefixEnd(prefix), false, keep);
  if (!status.ok()) return status;
  return found;
}

}  // namespace decentd
