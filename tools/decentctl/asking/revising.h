// The revision of a stored answer, and the acceptance of its proposal.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "tools/decentctl/asking/turn.h"

namespace decentd {

// Fetches the round, and turns the request into its revision.
ExitCode PrepareRevision(Asking& asking, const std::string& id, PlannedTurn& turn);

// The conversation that ends with the proposal of this second pass. It asks no model.
std::variant<StoredTurns, ExitCode> AcceptProposal(Asking& asking, const std::string& id,
                                                   History history);

}  // namespace decentd
