// Reads cards from a command line.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/roster.h"

namespace decentd {

// The text of an argument that is pasted text, the path of a file, or "-" for standard input.
absl::StatusOr<std::string> PastedText(const std::string& argument);

// The cards in all such arguments, in their order. INVALID_ARGUMENT if an argument has none.
absl::StatusOr<std::vector<RosterNode>> ReadCards(const std::vector<std::string>& arguments);

// The cards in these results of PastedText.
absl::StatusOr<std::vector<RosterNode>> CardsIn(const std::vector<std::string>& texts);

}  // namespace decentd
