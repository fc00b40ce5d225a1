// Recognizes tables that are intact, but not readable with this system's RocksDB. RocksDB reports
// them as corrupt, and its repair drops them. Internal to this folder.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "rocksdb/options.h"

namespace decentd {

// FAILED_PRECONDITION if a table has a newer format. Reads only the end of each table.
absl::Status CheckTableFormats(const std::string& directory);

// Also fails if a table needs a compression that this RocksDB lacks, or cannot be opened.
absl::Status CheckTablesBeforeRepair(const std::string& directory, const rocksdb::Options& tuned);

}  // namespace decentd
