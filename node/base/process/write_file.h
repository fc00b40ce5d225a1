// Writes whole files, so that a crash leaves the old or the new content. Thread-safe; blocks on the
// disk.
#pragma once

#include <functional>
#include <optional>
#include <ostream>
#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace decentd {

// Creates a file, which is durable on return. ALREADY_EXISTS leaves the existing file unchanged.
// After any other error, the file does not exist. The umask does not reduce a private mode.
absl::Status CreateFile(const std::string& path, std::string_view content, int mode = 0644);

// The file that a symbolic link names, also if it does not exist yet, or else `path`. Replacing the
// link would hide the change from the other readers of its target.
std::string TargetOf(const std::string& path);

// Replaces the target atomically and keeps its mode. The new content is durable on return.
// INVALID_ARGUMENT for a directory, a pipe, a device, or the file of standard output.
// With `secret_mode`, the file gets this mode and replaces a link, so it stays in its folder.
absl::Status ReplaceFile(const std::string& path, std::string_view content,
                         std::optional<int> secret_mode = {});
// The same for a content that is too large for the memory.
absl::Status ReplaceFile(const std::string& path,
                         const std::function<absl::Status(std::ostream&)>& write,
                         std::optional<int> secret_mode = {});

// Tries the first steps of ReplaceFile, before work whose result the file is to hold. The file
// stays unchanged.
absl::Status CheckReplaceable(const std::string& path);

// Makes the new, renamed and removed names in the folder durable.
absl::Status SyncFolder(const std::string& folder);
// The same for the folder that contains `path`.
absl::Status SyncFolderOf(const std::string& path);

}  // namespace decentd
