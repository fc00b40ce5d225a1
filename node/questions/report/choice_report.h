// A choice of members, and the faults that it tolerates, in reports and receipts. `panels` is the
// result of RosterOf. Pure, thread-safe.
#pragma once

#include <string>

#include "node/core/message.h"
#include "node/core/roster.h"
#include "node/questions/report/json.h"

namespace decentd {

// [{"name", "model"}], which a client can send again to keep the choice. Null without a choice.
Json ChoiceJson(const Roster& panels, const Query& query);

// {"nodes", "workers", "judges"}, also without a choice.
Json ToleratedJson(const Roster& panels);

// For people. REQUIRES: the query has a choice.
std::string ChoiceInWords(const Roster& panels, const Query& query);

}  // namespace decentd
