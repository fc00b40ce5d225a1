// The fields that `decentctl --json` of release 31b3fe3 printed. Each function adds them to the
// present document. Pure, thread-safe.
#pragma once

#include "node/report/json.h"
#include "node/report/round_report.h"

namespace decentd {

void AddOldProofFields(Json& json, const RoundReport& report);
void AddOldReplayFields(Json& replay, const CheckedBundle& bundle, Rule rule,
                        const AggregateResult& replayed);
void AddOldSummaryFields(Json& round);
void AddOldStatusFields(Json& nodes);
void AddOldPeerFields(Json& peers);
void AddOldDrillFields(Json& report);

}  // namespace decentd
