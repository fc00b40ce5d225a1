#include "storage/rocksdb_format.h"

#include <cctype>
#include <cerrno>
#include <filesystem>
#include <memory>
#include <system_error>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "rocksdb/db.h"
#include "storage/directory_lock.h"
#include "storage/rocksdb_open.h"
#include "storage/sync_record.h"
#include "storage/table_format.h"

namespace decentd::rocksdb_format {
namespace {

namespace fs = std::filesystem;

// Files that an interrupted first start can leave before a database exists.
bool MayPrecedeADatabase(const std::string& name) {
  return name == kDirectoryLockName || name == "LOCK" || name == "IDENTITY" ||
         name == kSyncRecordName || name == "lost+found" || absl::StartsWith(name, "LOG") ||
         absl::StartsWith(name, "MANIFEST-") || absl::EndsWith(name, ".dbtmp") ||
         absl::EndsWith(name, ".log") || name == "ledger";  // of node/spending
}

absl::Status Foreign(const std::string& path, absl::string_view found) {
  return absl::FailedPreconditionError(absl::StrCat(
      path, " ", found,
      ": name an empty or missing directory, or a decentd database; nothing was changed"));
}

}  // namespace

std::string UserKey(std::string_view key) {
  std::string result;
  result.reserve(key.size() + 1);
  result.push_back(kUserPrefix);
  result.append(key);
  return result;
}

std::string UserEnd(std::string_view end) {
  return end.empty() ? std::string(1, kUserPrefixEnd) : UserKey(end);
}

absl::StatusOr<std::string> Get(rocksdb::DB& database, const std::string& path,
                                std::string_view key) {
  std::string value;
  const rocksdb::Status status = database.Get(rocksdb::ReadOptions(), UserKey(key), &value);
  if (status.IsNotFound()) {
    return absl::NotFoundError(absl::StrCat("no key ", absl::CHexEscape({key.data(), key.size()})));
  }
  if (!status.ok()) return ToStatus(status, "read from", path);
  return value;
}

absl::Status Scan(rocksdb::DB& database, const std::string& path, std::string_view begin,
                  std::string_view end, bool reverse,
                  const std::function<bool(std::string_view, std::string_view)>& visit) {
  const std::string first = UserKey(begin), last = UserEnd(end);
  if (first >= last) return absl::OkStatus();
  rocksdb::ReadOptions range;
  const rocksdb::Slice lower(first), upper(last);
  range.iterate_lower_bound = &lower;
  range.iterate_upper_bound = &upper;
  const std::unique_ptr<rocksdb::Iterator> it(database.NewIterator(range));
  for (reverse ? it->SeekToLast() : it->SeekToFirst(); it->Valid();
       reverse ? it->Prev() : it->Next()) {
    std::string_view key = it->key().ToStringView();
    key.remove_prefix(1);
    if (!visit(key, it->value().ToStringView())) break;
  }
  return ToStatus(it->status(), "read from", path);
}

absl::StatusOr<Found> Inspect(const RocksDbOptions& options, const rocksdb::Options& tuned) {
  const std::string& path = options.path;
  std::error_code error;
  if (!fs::exists(path, error)) return Found::kNothing;
  if (!fs::is_directory(path, error)) return Foreign(path, "is not a directory");
  if (absl::Status status = CheckTableFormats(path); !status.ok()) return status;
  if (!fs::exists(fs::path(path) / "CURRENT", error)) {
    fs::directory_iterator entries(path, error);
    if (error) {
      return absl::InternalError(absl::StrCat("cannot read ", path, ": ", error.message()));
    }
    for (const auto& entry : fs::directory_iterator(path, error)) {
      const std::string name = entry.path().filename().string();
      if (fs::exists(fs::path(path) / kDirectoryLockName, error) &&
          (absl::EndsWith(name, ".sst") || absl::StartsWith(name, "OPTIONS-"))) {
        return absl::DataLossError(absl::StrCat(
            "the database ", path, " has lost its file CURRENT: keep the ",
            "readable data with 'decentctl db repair'; nothing was changed"));
      }
    }
    for (const auto& entry : entries) {
      if (!MayPrecedeADatabase(entry.path().filename().string())) {
        return Foreign(
            path, absl::StrCat("holds other files, such as ", entry.path().filename().string()));
      }
    }
    return Found::kNothing;
  }
  // Read-only, so that the database of another program stays unchanged.
  std::unique_ptr<rocksdb::DB> database;
  rocksdb::Status status = OpenRocksDatabase(tuned, path, RocksDbAccess::kReadOnly, database);
  if (status.IsInvalidArgument()) {
    return Foreign(path, absl::StrCat("holds the RocksDB database of another program (",
                                      status.ToString(), ")"));
  }
  if (!status.ok()) return ToStatus(status, "open", path);
  std::string value;
  status = database->Get(rocksdb::ReadOptions(), kVersionKey, &value);
  if (status.IsNotFound()) {
    const std::unique_ptr<rocksdb::Iterator> any(database->NewIterator(rocksdb::ReadOptions()));
    any->SeekToFirst();
    if (any->Valid()) return Foreign(path, "holds the RocksDB database of another program");
    return any->status().ok() ? absl::StatusOr<Found>(Found::kNew)
                              : ToStatus(any->status(), "read", path);
  }
  if (!status.ok()) return ToStatus(status, "read the version of", path);
  uint32_t version = 0;
  if (!absl::SimpleAtoi(value, &version)) {
    return absl::DataLossError(absl::StrCat("cannot read the format version of the database ", path,
                                            ": restore it from a backup"));
  }
  const uint32_t newest = options.format_version;
  if (version > newest || version < options.oldest_format_version) {
    return absl::FailedPreconditionError(absl::StrCat(
        "the database ", path, " has format version ", version, ", and this program supports ",
        options.oldest_format_version == newest
            ? "version "
            : absl::StrCat("versions ", options.oldest_format_version, " to "),
        newest, ": use the ",
        version > newest ? "newer program that wrote it"
                         : "older program that wrote it, or a release in between",
        ", or another directory; nothing was changed"));
  }
  return Found::kOurs;
}

bool IsDiskFull(const rocksdb::Status& status) {
  // RocksDB has no code for a quota. It also drops the code of a full disk if it wraps the error,
  // as RocksDB 9 does for its file of options. The system's text for the error stays at the end.
  const auto ends_with = [&](int error) {
    return status.ToString().ends_with(": " + std::generic_category().message(error));
  };
  return status.IsNoSpace() || (status.IsIOError() && (ends_with(EDQUOT) || ends_with(ENOSPC)));
}

absl::Status ToStatus(const rocksdb::Status& status, absl::string_view doing,
                      const std::string& path) {
  if (status.ok()) return absl::OkStatus();
  if (IsDiskFull(status)) {
    const bool at_start = doing == "open" || doing == "create";
    return absl::ResourceExhaustedError(absl::StrCat(
        "the disk of the database ", path, " is full: free space, and ",
        at_start ? "start again (" : "writing continues automatically (", status.ToString(), ")"));
  }
  const std::string text =
      absl::StrCat("cannot ", doing, " the database ", path, ": ", status.ToString());
  if (status.IsCorruption() || (status.IsPathNotFound() && doing == "open")) {
    return absl::DataLossError(absl::StrCat(
        text,
        ": check the disk, keep the readable data with 'decentctl db repair', and follow "
        "docs/operate/OPERATIONS.md, \"Lost database\""));
  }
  return absl::InternalError(text);
}

}  // namespace decentd::rocksdb_format
