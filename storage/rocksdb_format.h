// Distinguishes directories of this program from others by the key layout and the format version.
// Internal to this folder.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "rocksdb/db.h"
#include "rocksdb/options.h"
#include "storage/rocksdb_store.h"

namespace decentd::rocksdb_format {

// A RocksDB key is this byte and the caller's key. Callers therefore cannot reach kVersionKey.
inline constexpr char kUserPrefix = 'k';
inline constexpr char kUserPrefixEnd = 'l';
inline constexpr char kVersionKey[] = "decentd/format_version";

std::string UserKey(std::string_view key);
// The exclusive end of a range. Empty: the end of all keys of the caller.
std::string UserEnd(std::string_view end);

// Store::Get and Store::Scan of the database in `path`.
absl::StatusOr<std::string> Get(rocksdb::DB& database, const std::string& path,
                                std::string_view key);
absl::Status Scan(rocksdb::DB& database, const std::string& path, std::string_view begin,
                  std::string_view end, bool reverse,
                  const std::function<bool(std::string_view, std::string_view)>& visit);

enum class Found { kNothing, kNew, kOurs };

// Inspects the directory without changing it.
// - kNothing: the directory is missing or contains no database.
// - kNew: an interrupted first start left a database without a version.
// - kOurs: the database has a supported version.
// FAILED_PRECONDITION for anything else. The message says what was found and what to do.
absl::StatusOr<Found> Inspect(const RocksDbOptions& options, const rocksdb::Options& tuned);

// Whether the disk is full, or a quota is reached.
bool IsDiskFull(const rocksdb::Status& status);

// Converts a full disk to RESOURCE_EXHAUSTED, corruption to DATA_LOSS, and other errors to
// INTERNAL.
absl::Status ToStatus(const rocksdb::Status& status, absl::string_view doing,
                      const std::string& path);

}  // namespace decentd::rocksdb_format
