// Checks the machine of a node: key file, disk, clock and ports. Each check takes a few seconds at
// most.
#pragma once

#include <string>

#include "node/config/node_config.h"
#include "node/core/roster.h"
#include "tools/decentctl/base/finding.h"

namespace decentd::doctor {

Finding CheckKey(const std::string& path);
// If the data directory does not exist yet, these two check its nearest existing parent.
Finding CheckFreeSpace(const std::string& data_directory);
Finding MeasureSync(const std::string& data_directory);  // with a temporary file
// Whether the system synchronises its clock. The roster can be null.
Finding CheckClock(const Roster* roster);
// Connects to the addresses of all nodes, including this one.
Findings CheckPorts(const Roster& roster, const std::string& self);

}  // namespace decentd::doctor
