// Chooses the rounds from which an estimate learns. After a spent budget or an outage, the newest
// rounds have all failed, and show no call's cost.
#pragma once

#include <algorithm>
#include <vector>

#include "absl/status/statusor.h"
#include "node/council/council.h"

namespace decentd {

// At most `wanted` finished rounds, the decided ones first. `list(limit)` returns the newest rounds
// of a node, of which `open` can be running.
template <class List>
absl::StatusOr<std::vector<RoundSummary>> RoundsWithCosts(size_t wanted, size_t open, List list) {
  constexpr size_t kMaxSearched = 500;
  using enum RoundSummary::State;
  const auto is_decided = [](const RoundSummary& round) { return round.state == kDecided; };
  absl::StatusOr<std::vector<RoundSummary>> rounds = list(wanted + open);
  if (rounds.ok() && rounds->size() == wanted + open && std::ranges::none_of(*rounds, is_decided)) {
    rounds = list(kMaxSearched + open);
  }
  if (!rounds.ok()) return rounds;
  std::erase_if(*rounds, [](const RoundSummary& round) { return round.state == kRunning; });
  std::ranges::stable_partition(*rounds, is_decided);
  rounds->resize(std::min(rounds->size(), wanted));
  return rounds;
}

}  // namespace decentd
