// Copies an open database. rocksdb_store.h has the function for repairs. Internal to this folder.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "rocksdb/db.h"
#include "storage/rocksdb_store.h"
#include "storage/store.h"

namespace decentd {

// See DiskStore::CopyTo. REQUIRES: `mark` contains only puts.
absl::StatusOr<uint64_t> CopyDatabase(rocksdb::DB& database, const std::string& directory,
                                      const WriteBatch& mark);

// This file exists during a repair and after an interrupted repair. The database may then lack
// acknowledged writes, and does not contain the mark yet.
inline constexpr char kRepairName[] = "REPAIR_UNDER_WAY";

enum class Tables { kOfManifest, kAllReadable };

// Continues a damaged database with these tables and the rest of its logs, and adds the puts of
// `mark`. REQUIRES: the directory is locked.
absl::Status Salvage(const RocksDbOptions& options, const WriteBatch& mark, Tables tables);

}  // namespace decentd
