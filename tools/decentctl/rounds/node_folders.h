// The operator's own nodes, for commands that otherwise name a council by its client.
#pragma once

#include <string>
#include <vector>

#include "tools/decentctl/base/online_setup.h"

namespace decentd {

// The folders in which the selected council's nodes on this machine can be.
std::vector<std::string> OwnNodeFolders(const OnlineOptions& options);

}  // namespace decentd
