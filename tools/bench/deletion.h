// Times the deletion of a conversation, against the work that no deletion can avoid.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "node/core/ids.h"
#include "tools/bench/council.h"

namespace decentd::bench {

struct DeletionTimes {
  double scan = 0, compaction = 0, deletion = 0;  // seconds; all ran while questions were asked
  double slowest_round = 0;                       // during the deletion
};

// `data`: the data directory of the council's node that has the round.
absl::StatusOr<DeletionTimes> MeasureDeletion(LocalCouncil& council, const std::string& data,
                                              const RoundId& round);

}  // namespace decentd::bench
