// Reads and writes small files that people edit. Thread-safe; blocks on the disk.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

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

// Creates a file, which is durable on return. ALREADY_EXISTS leaves the existing file unchanged.
// After any other error, the file does not exist.
absl::Status CreateFile(const std::string& path, std::string_view content, int mode = 0644);

// The file that a symbolic link names, also if it does not exist yet, or else `path`. Replacing the
// link would hide the change from the other readers of its target.
std::string TargetOf(const std::string& path);

// Replaces the target atomically and keeps its mode. The new content is durable on return.
// INVALID_ARGUMENT for a directory, a pipe, a device, or the file of standard output.
absl::Status ReplaceFile(const std::string& path, std::string_view content);

// Tries the first steps of ReplaceFile, before work whose result the file is to hold. The file
// stays unchanged.
absl::Status CheckReplaceable(const std::string& path);

// Makes the entry of a new folder durable.
absl::Status SyncFolderOf(const std::string& path);

// Joins a relative `path` to the folder of `file`.
std::string RelativeTo(const std::string& file, const std::string& path);

}  // namespace decentd
