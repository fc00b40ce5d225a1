// The section `spending` of node.yaml. Values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace decentd::spending {

inline constexpr double kMicroUsdPerUsd = 1e6;

// For one day (UTC). No value means no limit, and 0 allows nothing.
struct Limit {
  std::optional<int64_t> tokens{}, micro_usd{};
  bool any() const { return tokens || micro_usd; }
};

struct Limits {
  Limit total{};
  Limit per_member{};  // for each other sponsor; by default an equal share of the total
  std::map<std::string, Limit> members{};  // by name; each value replaces that of per_member
  bool any() const { return total.any() || per_member.any() || !members.empty(); }
};

struct Config {
  Limits limits{};
  std::string ledger{};     // a folder; empty: in the data directory
  bool only_tests = false;  // the process tests the models of the node that owns the ledger
};

}  // namespace decentd::spending
