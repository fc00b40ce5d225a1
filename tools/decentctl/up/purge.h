// The places at which a council of `up` leaves the user's text, and `down --purge`.
#pragma once

#include <string>

#include "tools/decentctl/base/context.h"
#include "tools/decentctl/base/site.h"

namespace decentd::up {

// For a stopped council. Empty if the folder has none.
std::string DescribeStoredText(const fs::path& folder);

// Lists the files, asks unless `confirmed`, stops the nodes, and deletes. After an interruption,
// another call deletes the rest. The caller does not hold the lock of the folder.
ExitCode Purge(const fs::path& folder, bool confirmed, const Context& context);

}  // namespace decentd::up
