// Plans for the councils that users set up: under the default rule and under the paper's, and with
// members that have both roles or one. Values.
#pragma once

#include <cstdint>
#include <vector>

#include "tests/sim/plan.h"
#include "tests/sim/random.h"

namespace decentd::sim {

// The roles of a council's nodes. Workers come first, then evaluators, then witnesses.
struct Council {
  int both = 0;  // members with both roles; if there are any, the next two are 0
  int workers = 0, evaluators = 0;
  int witnesses = 0;

  int n() const { return both + workers + evaluators + witnesses; }
  std::vector<int> Workers() const;
  std::vector<int> Evaluators() const;
};

// The separate panels are 3 + 3, 3 + 7, 5 + 1, 5 + 3 and 10 + 9.
Council DrawCouncil(Random random);
Council DrawSeparatePanels(Random random);

// Sets the plan's size and roles.
void Seat(const Council& council, Plan* plan);

// Each tenth seed has an older version. Its rounds stand for those that were open during an
// upgrade, so the simulator passes their queries directly to the replica.
int DrawVersion(Random random, uint64_t seed);

// Draws the rule and `majority` for the plan's version and size, and judges that note results.
// Most plans get the choices of a new council.
void DrawRules(Random random, Plan* plan);

// Draws models that often agree, and whose other answers can be long.
void DrawAgreement(Random random, Plan* plan);

}  // namespace decentd::sim
