// Reads, writes and checks the section `spending` of node.yaml.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/config/node_config.h"
#include "node/core/roster.h"

namespace decentd {

void ReadSpending(MapReader reader, spending::Config& config);
// Empty for the defaults.
std::string RenderSpending(const spending::Config& config);

// The value of --budget in millionths of a dollar, such as "2.50" or "$5". No value for "none".
absl::StatusOr<std::optional<int64_t>> ParseBudget(std::string_view text);
// With two to six decimals, such as "2.50".
std::string FormatMicroUsd(int64_t micro_usd);

// INVALID_ARGUMENT if a limit in dollars would not count a model of `node`.
absl::Status CheckSpendingPrices(const spending::Limits& limits, const NodeConfig& node);

// Warnings of settings with which a provider charges more than a limit in dollars counts.
std::vector<std::string> UncountedChargeWarnings(const NodeConfig& node);

// No error, because a node must still start after a named member has left.
std::optional<std::string> UnknownMembersWarning(const spending::Limits& limits,
                                                 const Roster& roster);

// A warning if other members can use a paid model of `node` without a limit.
std::optional<std::string> UnlimitedSpendingWarning(const NodeConfig& node);

}  // namespace decentd
