// Reads a few keys of a database without its lock, also on a read-only file system.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "storage/store.h"

namespace decentd {

// One put for each key with this prefix. If a process writes meanwhile, the result can lack its
// latest writes.
absl::StatusOr<WriteBatch> PeekRocksDb(const std::string& path, std::string_view prefix);

}  // namespace decentd
