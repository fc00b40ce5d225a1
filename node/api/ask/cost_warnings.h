// The field `warnings` of a reply: one entry for each limit in money that misses a part of the
// cost.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "node/api/ask/api_access.h"
#include "node/questions/asking/cost.h"
#include "node/questions/report/json.h"

namespace decentd {

// For the request's `limits` and the client's budget. Empty if neither is in money. `unpriced`: as
// for UnpricedWarning.
Json CostWarnings(const ApiAccess& access, const PublicKey& client, const CostLimits& limits,
                  const std::set<std::string>& unpriced);

// The same for a reply that precedes its round, from the recent rounds. For workers.
Json ExpectedCostWarnings(const ApiAccess& access, const PublicKey& client,
                          const CostLimits& limits);

// For clients that do not read `decent`: "CODE; param=LIMIT" for each warning, with commas between.
inline constexpr char kWarningHeader[] = "Decent-Warning";
std::string WarningHeader(const Json& warnings);

}  // namespace decentd
