// Runs a drill, with a new council for each set of faulty nodes.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/time/time.h"
#include "tools/decentctl/operate/drill/report.h"
#include "tools/decentctl/operate/drill/scratch_council.h"

namespace decentd::drill {

struct Plan {
  ScratchOptions scratch;        // without directory and faulty
  std::string directory;         // of the drill; contains one for each council
  std::vector<FaultySet> sets;   // one for each council
  int rounds = 1;
  absl::Duration timeout;  // of a round
  Report report;           // without counts
};

// Adds the results for each set of faulty nodes to `report`. Calls `progress` with one line at a
// time. Returns when all rounds have ended. CANCELLED if interrupted, or the error that prevented a
// round.
absl::Status Run(const Plan& plan, const std::function<void(const std::string&)>& progress,
                 const Interrupted& interrupted, Report* report);

}  // namespace decentd::drill
