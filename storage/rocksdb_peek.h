// Reads a database without its lock, also on a read-only file system.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "storage/store.h"

namespace decentd {

// The store changes no file, and rejects writes.
absl::StatusOr<std::unique_ptr<Store>> OpenRocksDbForReading(const std::string& path);

// One put for each of the first keys with this prefix. If a process writes meanwhile, the result
// can lack its latest writes.
absl::StatusOr<WriteBatch> PeekRocksDb(const std::string& path, std::string_view prefix,
                                       size_t max_keys = SIZE_MAX);

}  // namespace decentd
