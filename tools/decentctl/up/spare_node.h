// Compose publishes the API of its first node. While that node is absent, as after a lost database,
// the last node can serve the same clients.
#pragma once

#include "tools/decentctl/up/plan.h"

namespace decentd::up {

// If `serves`, gives the spare node the first one's section `http` and API keys. Otherwise,
// restores its own section.
absl::Status PlanSpareNode(const Site& site, bool serves, Plan& plan);

// After the changes of `plan`.
bool ServesAsSpare(const Site& site, size_t node, const Plan& plan);
// Empties the node's copy of the first node's API keys, which that node can revoke later.
void RevokeKeysOfFormerSpare(const Site& site, size_t node, Plan& plan);

}  // namespace decentd::up
