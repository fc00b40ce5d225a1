// The result of `decentctl audit`, for people and as JSON.
#pragma once

#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "node/history/audit.h"

namespace decentd {

// `urls`: of the audit's sources.
std::string AuditText(const history::AuditReport& report, const Roster& roster,
                      const std::vector<std::string>& urls);
nlohmann::ordered_json AuditJson(const history::AuditReport& report, const Roster& roster,
                                 const std::vector<std::string>& urls);

}  // namespace decentd
