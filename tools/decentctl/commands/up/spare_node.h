// Compose publishes the API of its first node. While that node is absent, as after a lost database,
// the last node can serve the same clients.
#pragma once

#include "tools/decentctl/commands/up/plan.h"

namespace decentd::up {

// If `serves`, gives the spare node the first one's section `http` and API keys. Otherwise,
// restores its own section.
absl::Status PlanSpareNode(const Site& site, bool serves, Plan& plan);

}  // namespace decentd::up
