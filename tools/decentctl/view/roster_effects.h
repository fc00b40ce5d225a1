// What an operator reads before a roster takes effect.
#pragma once

#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "node/core/roster.h"

namespace decentd {

// The members that answer or judge with one model. They fail together.
struct SharedModel {
  std::string model;
  std::vector<std::string> members{};
};

// The number of these models that can be faulty, whichever they are.
int ToleratedAmong(const std::vector<SharedModel>& models, const Roster& roster);
// The same for the members with the role of this phase.
int ToleratedInRole(const std::vector<SharedModel>& models, const Roster& roster, Phase phase);
// For separate roles: a sentence each on the workers, the evaluators and the nodes.
std::vector<std::string> FaultsOfRoles(const std::vector<SharedModel>& models,
                                       const Roster& roster);
// Continues "no faulty model" with its cause, and ends the sentence. REQUIRES: none is tolerated.
std::string WhyNoFaultyModel(const std::vector<SharedModel>& models, const Roster& roster);

// Sentences that continue the word "withstands".
std::vector<std::string> FaultsInWords(const Roster& roster);
// The limit of the promise that the roster withstands a faulty model.
std::string LiesInWords(const Roster& roster);
// The numbers of faulty `models` and `nodes` that the roster withstands.
nlohmann::ordered_json FaultsInJson(const Roster& roster);

// The witnesses that the council lacks, so that a minority of its workers and a minority of its
// evaluators may also break the protocol. This is the bound of the paper (PAPER.md).
int MissingWitnesses(const Roster& roster);
// A further sentence for FaultsInWords. Empty if the council lacks neither a witness nor the option
// majority, or if a roster has no room.
std::string MissingWitnessesInWords(const Roster& roster);

// The lines "withstands ..." and "warning: ...".
std::vector<std::string> RosterEffects(const Roster& roster);

// Printable, indented lines: the changes, and then the effects.
std::string DescribeRosterChange(std::vector<std::string> changes, const Roster& next);

}  // namespace decentd
