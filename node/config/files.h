// Reads and writes small files that people edit. Thread-safe; blocks on the disk.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/base/process/write_file.h"

namespace decentd {

inline constexpr size_t kMaxConfigBytes = 1 << 20;  // a roster of 128 nodes takes about 40 KiB

// NOT_FOUND, PERMISSION_DENIED, or INVALID_ARGUMENT for a directory and for more than `limit`
// bytes.
absl::StatusOr<std::string> ReadFileBytes(const std::string& path, size_t limit);

// As ReadFileBytes, but converts UTF-16 and UTF-32 to UTF-8. UTF-8 stays unchanged.
absl::StatusOr<std::string> ReadExactText(const std::string& path, size_t limit = kMaxConfigBytes);

// As ReadExactText, and removes the byte order mark of UTF-8.
absl::StatusOr<std::string> ReadTextFile(const std::string& path, size_t limit = kMaxConfigBytes);

// As ReadFileBytes, for a secret on one line. The result has no line end. INVALID_ARGUMENT also if
// the file is empty or other users may read it. The caller wipes the secret.
absl::StatusOr<std::string> ReadSecretFile(const std::string& path);

// As ReadSecretFile, and converts UTF-16 and UTF-32. Not for passphrases, which can be any bytes.
absl::StatusOr<std::string> ReadApiKeyFile(const std::string& path);

// Joins a relative `path` to the folder of `file`.
std::string RelativeTo(const std::string& file, const std::string& path);

}  // namespace decentd
