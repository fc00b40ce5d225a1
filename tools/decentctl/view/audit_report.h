// The result of `decentctl audit`, for people and as JSON.
#pragma once

#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "node/proof/history/audit.h"

namespace decentd {

// `urls`: of the audit's sources.
std::string AuditText(const history::AuditReport& report, const Roster& roster,
                      const std::vector<std::string>& urls);
nlohmann::ordered_json AuditJson(const history::AuditReport& report, const Roster& roster,
                                 const std::vector<std::string>& urls);

// One line for each different retention that --save has recorded.
std::string SavedRetentionText(const history::AuditReport& report, const Roster& roster);
// About members whose retention differs from the saved one, or was not saved.
std::vector<std::string> RetentionWarnings(const history::AuditReport& report,
                                           const Roster& roster);

}  // namespace decentd
