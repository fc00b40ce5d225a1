// Finds the roster that an operator means by the cards and lines given to `decentctl join`.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/config/node_config.h"
#include "node/core/roster.h"
#include "tools/decentctl/base/context.h"

namespace decentd {

struct PastedRoster {
  std::vector<std::string> cards{};  // texts, files, or "-"
  std::string directory{};           // --dir as typed, for advice
  uint32_t epoch = 1;
  bool only_cards = false;
};

// `folder` has the node's own card. `stored`: its present roster, or NOT_FOUND. If the text allows
// several rosters, the error names the command for each one.
absl::StatusOr<Roster> WantedRoster(const PastedRoster& pasted, const std::filesystem::path& folder,
                                    const NodeConfig& config, const absl::StatusOr<Roster>& stored,
                                    const Context& context);

// A command can come from the shell's history, and name a roster that the node has already used.
bool IsPresentOrEarlier(const NodeConfig& config, const Roster& stored, const Roster& wanted);

}  // namespace decentd
