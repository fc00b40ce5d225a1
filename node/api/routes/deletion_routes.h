// DELETE of a round or a response, and the steps of `decentctl rounds delete` (API.md, "Deletion").
#pragma once

#include <vector>

#include "node/api/ask/api_access.h"
#include "node/api/router.h"
#include "node/api/workers.h"
#include "node/council/deletion.h"

namespace decentd {

// All arguments outlive the routes.
std::vector<Route> DeletionRoutes(const ApiAccess& access, const DeletionActions& actions,
                                  Workers& of_clients, Workers& of_operator);

}  // namespace decentd
