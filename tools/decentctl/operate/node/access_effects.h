// Tells the operator what an API key can do after `access add` and `access set`.
#pragma once

#include <string>
#include <vector>

#include "absl/time/time.h"
#include "node/config/node_config.h"

namespace decentd {

// Its rights, its end and its daily limits, in whole sentences.
std::string DescribeAccessKey(const ClientLimits& key, absl::Time now);

// The node's models that report no cost, so that a limit in dollars does not count their calls.
std::vector<std::string> ModelsWithoutPrices(const NodeConfig& node);

}  // namespace decentd
