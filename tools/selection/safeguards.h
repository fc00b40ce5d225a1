// The price that an honest round pays for the conditions of a level, the veto, and the wait of a
// dispute.
#pragma once

#include <string_view>

#include "node/core/roster.h"
#include "tools/decentctl/tables/grading/trial.h"

namespace decentd::evaluation {

struct SafeguardPrice {
  bool right = false;
  bool trusted = false;  // the level would be medium or high without the three conditions below
  // The condition that lowers this level: "backing", "missing_sheet", "min_rivals", or none.
  std::string_view lowered_by{};
  bool withheld = false;  // a program does not receive the winner
  bool rejected = false;  // its level
  bool disputed = false;  // the nodes wait for missing judges beyond their patience
};

SafeguardPrice PriceOfSafeguards(const Roster& roster, const Trial& trial);

}  // namespace decentd::evaluation
