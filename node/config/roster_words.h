// Describes a roster, for people (`decentctl roster show`) and as JSON for scripts. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/core/roster.h"

namespace decentd {

// One sentence for each weak setting.
std::vector<std::string> RosterWarnings(const Roster& roster);
// One sentence if `next` withstands less than it promises until its new members have joined.
// `early_switchers`: the members that do not wait for them.
std::vector<std::string> NewcomerWarnings(const Roster& present, const Roster& next,
                                          const std::vector<std::string>& early_switchers = {});
// Those of RosterWarnings that do not depend on the members.
std::vector<std::string> RuleWarnings(const Roster& roster);
// That for workers who could share a result only with the option `majority`.
std::optional<std::string> SharingWarning(const Roster& roster);

// The number of members that may answer and score falsely.
int WithstoodMembers(const Roster& roster);

// Several lines: the cluster id, the number of tolerated faults, the quorum, the panels, the nodes,
// and warnings about weak settings.
std::string RosterInWords(const Roster& roster);

// The same facts as one JSON object.
std::string RosterInJson(const Roster& roster);

}  // namespace decentd
