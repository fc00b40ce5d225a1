// The result of a drill, for people and for programs. Pure, thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "node/core/roster.h"
#include "tools/decentctl/base/invocation.h"
#include "tools/decentctl/base/screen.h"
#include "tools/decentctl/operate/drill/attack.h"
#include "tools/decentctl/operate/drill/faulty_nodes.h"

namespace decentd::drill {

// The rounds with one set of faulty nodes.
struct FaultyCount {
  FaultySet set;
  std::vector<DrillRound> rounds;
  std::vector<std::string> convicted;         // faulty nodes with evidence against them
  std::vector<std::string> honest_convicted;  // not empty only if decentd has a bug
  uint64_t faults = 0;                        // messages of faulty nodes that honest nodes rejected
};

struct Report {
  Attack attack = Attack::kInflate;
  std::string question;
  RosterParameters parameters;
  int nodes = 0, f = 0, faulty_workers = 0, faulty_evaluators = 0;
  int withstands = 0;  // the number of faulty nodes that the roster tolerates
  bool separate_roles = false;
  bool stops_below_limit = false;  // --faulty has left out a tolerated set
  std::string tested_model;  // of all honest nodes; empty if each has its own models
  std::vector<FaultyCount> counts;
  std::string directory;  // of the drill's files; empty if they are deleted
};

// Such as "2 faulty nodes", or "2 faulty workers and 1 faulty evaluator".
std::string FaultyInWords(const Report& report, const FaultySet& set);

// Whether an honest answer won all rounds.
bool Stood(const FaultyCount& count);
// Whether Stood is true for all sets of faulty nodes that the roster tolerates.
bool Held(const Report& report);

std::string RoundEndName(RoundEnd end);  // "honest_won", "faulty_won", "no_decision", "split"

std::string ToTable(const Report& report, const Invocation& invocation, const Screen& screen = {});
std::string ToJson(const Report& report);

}  // namespace decentd::drill
