// The encodings in which editors and shells save text files. Pure, thread-safe.
#pragma once

#include <string>

#include "absl/status/statusor.h"

namespace decentd {

// Converts UTF-16 and UTF-32 with a byte order mark to UTF-8 without one. Returns all other bytes
// unchanged. INVALID_ARGUMENT names the position of an invalid character.
absl::StatusOr<std::string> ToUtf8(std::string bytes);

}  // namespace decentd
