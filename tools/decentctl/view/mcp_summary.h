// The parts of a report for a model that calls `decentctl mcp`. All of it would fill its context.
#pragma once

#include "node/report/json.h"
#include "node/report/round_report.h"

namespace decentd {

Json McpSummary(const RoundReport& report);

}  // namespace decentd
