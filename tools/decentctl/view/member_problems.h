// The problems that a member reports about itself, in words.
#pragma once

#include <string>
#include <vector>

#include "node/council/council.h"

namespace decentd {

// Under the node's present roster. Also true for a member that does not vote.
bool IsOffline(const NodeStatus& status, const std::string& name);

// Printable lines, such as "its judge fails: HTTP 503 from the model server: busy".
std::vector<std::string> ReportedProblems(const MemberPace& member);

}  // namespace decentd
