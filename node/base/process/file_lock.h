// Exclusive locks of flock(2). A lock ends with its descriptor or its process. Thread-safe.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "node/base/process/child_process.h"

namespace decentd {

// The longest wait for another holder. No value: indefinitely.
using LockWait = std::optional<std::chrono::milliseconds>;
inline constexpr LockWait kNoLockWait = std::chrono::milliseconds(0);

// Sets errno on failure: EWOULDBLOCK for another holder. Some file systems have no locks.
bool LockFile(int descriptor, LockWait wait = {});

// Opens and locks the folder. On failure, the result is closed, and errno is set.
Descriptor LockFolder(const std::string& folder, LockWait wait = {});

}  // namespace decentd
