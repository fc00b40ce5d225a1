// The parts of a report for a model that calls `decentctl mcp`. All of it would fill its context.
#pragma once

#include "node/questions/report/json.h"
#include "node/questions/report/round_report.h"

namespace decentd {

Json McpSummary(const RoundReport& report);

// The answers that differ from the winner's, best first.
Json LosingAnswersJson(const RoundReport& report);

}  // namespace decentd
