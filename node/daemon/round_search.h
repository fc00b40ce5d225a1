// Filters and folds the list of rounds. Only reads the store. Thread-safe.
#pragma once

#include <chrono>
#include <string_view>
#include <vector>

#include "node/questions/report/round_filter.h"
#include "storage/store.h"

namespace decentd {

// In the order of Council::ListRounds. Reads rounds that the index lacks for at most `patience`.
// Open rounds do not fold, and only the beginning of their question is searched.
absl::StatusOr<FoundRounds> SearchRounds(
    Council& council, Store& store, const RoundFilter& filter,
    std::chrono::nanoseconds patience = std::chrono::seconds(1));

// The stored rounds whose id begins with these bytes. Unlike a search, it reads no other round.
std::vector<RoundId> RoundsWithPrefix(Store& store, std::string_view prefix);

}  // namespace decentd
