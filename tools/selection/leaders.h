// A council with a leader, on the answers and scores of a round. Pure.
#pragma once

#include "tools/decentctl/tables/grading/trial.h"

namespace decentd::evaluation {

// The leader proposes its own answer or, if it `chooses`, the best one on its sheet. The leader
// votes for it, and so does each member that gives it more than half of the points. Without
// `quorum` votes, the next member leads. If all leaders fail, the most votes win.
//
// Returns the chance of a right answer if the first leader is random.
// REQUIRES: member i wrote answer i and sheet i.
double LeaderIsRight(const Trial& trial, size_t quorum, bool chooses);

}  // namespace decentd::evaluation
