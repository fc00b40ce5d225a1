// Removes deleted values from the files of a database. Internal to this folder.
#pragma once

#include <stop_token>
#include <string>

#include "absl/status/status.h"
#include "rocksdb/db.h"

namespace decentd {

// As DiskStore::Purge. REQUIRES: the database has no snapshot.
absl::Status PurgeDatabase(rocksdb::DB& database, const std::string& path,
                           const std::stop_token& stop);

}  // namespace decentd
