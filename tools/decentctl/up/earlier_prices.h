// Restores the prices that the operator has set for a model, if that model returns to the council.
#pragma once

#include <cstddef>
#include <string>

#include "node/config/node_config.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/up/members.h"

namespace decentd::up {

// Sets the member's prices to those of the newest node.yaml, or copy of one, that has had its model
// at its server. `wanted`: the configuration with only this member. `node`: its new place.
Member WithEarlierPrices(Member member, const NodeConfig& wanted, const Site& site, size_t node);

}  // namespace decentd::up
