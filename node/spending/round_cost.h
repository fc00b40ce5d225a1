// The cost of an ended round for the API key that has asked. Pure.
#pragma once

#include "node/proof/verify.h"
#include "node/spending/ledger.h"

namespace decentd::spending {

// The members' reports, and a part of the forecast for the calls without one. Without a proof, the
// whole forecast remains.
Row CostOfEndedRound(const CheckedBundle* proof, const Amount& forecast);

}  // namespace decentd::spending
