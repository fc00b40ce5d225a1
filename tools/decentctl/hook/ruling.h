// The decision about a call, from the verified score sheets of its round. Pure.
#pragma once

#include "node/questions/report/round_report.h"
#include "tools/decentctl/hook/event.h"

namespace decentd::hook {

// kDeny if most judges of the roster object. kPass if each one has read the whole call and accepts
// it. Otherwise kAsk. `allow_missing`: a decided round may lack the sheets of unavailable judges.
// REQUIRES: the round has one candidate.
Ruling RulingOf(const RoundReport& report, bool allow_missing);

}  // namespace decentd::hook
