// The operator's routes: log level, backup, compaction, rosters. Only on the operator's socket,
// except the list of proposals.
#pragma once

#include <vector>

#include "node/council/operator_actions.h"
#include "node/questions/report/json.h"
#include "node/api/ask/api_access.h"
#include "node/api/router.h"
#include "node/api/workers.h"

namespace decentd {

// Returns the reply to a JSON object. It can throw if a field is missing or has another type.
using OperatorAction = std::function<absl::StatusOr<Json>(const Json& body)>;
Route OperatorRoute(Workers& worker, const char* method, const char* pattern, OperatorAction action);

// The routes run on `worker`, because they may take minutes. A recovery waits for peers, so it runs
// on `recoveries`. All outlive the routes.
std::vector<Route> OperatorRoutes(const OperatorActions& actions, Workers& worker,
                                  Workers& recoveries);

// Lists the open rounds of an API key, also of a removed one. `access` outlives the route.
Route OpenRoundsOfKeyRoute(const ApiAccess& access);

}  // namespace decentd
