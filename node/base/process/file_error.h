// Errors of the file system, with their remedies.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/status.h"

namespace decentd {

// "cannot `doing` `path`: cause; remedy", with the code of absl::ErrnoToStatus.
absl::Status FileError(int error, std::string_view doing, const std::string& path);

}  // namespace decentd
