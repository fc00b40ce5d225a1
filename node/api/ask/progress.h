// The progress of a round as lines for a person who waits. A faulty member could put its answer
// into any text that it sends, so the lines quote only objections, with their judge. Pure.
#pragma once

#include <string>
#include <utility>

#include "node/core/roster.h"
#include "node/council/council.h"
#include "node/proof/verify.h"
#include "node/questions/report/round_report.h"

namespace decentd {

class ProgressLines {
 public:
  // If the round has ended or belongs to another roster, no member is named before the result.
  ProgressLines(Roster roster, const RoundSummary& round);

  std::string First() const;
  // Empty for most events.
  std::string After(const RoundEvent& event);
  static std::string Last(const CheckedBundle& proof);
  // After the last round. Other chat programs show the level only in this line.
  static std::string OfResult(const RoundReport& report);

 private:
  std::string Arrived(const RoundEvent& event, NodeSet& missing, const char* done) const;

  Roster roster_;
  NodeSet workers_, judges_;  // that are still missing
};

}  // namespace decentd
