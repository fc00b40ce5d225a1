// Builds the roster of a new council from cards, and describes a change to operators. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/roster.h"

namespace decentd {

// The option `majority` of a new roster with these members and the version of `parameters`.
bool DefaultMajority(const std::vector<RosterNode>& nodes, const RosterParameters& parameters);

// The option for the roster that follows `present`. It follows the default, unless `present`
// departs from its own default, which is the operators' choice.
bool NextMajority(const Roster& present, const std::vector<RosterNode>& nodes,
                  const RosterParameters& parameters);

// The same members and epoch under a later or equal version. A rule that was the default follows
// the default, and the option `majority` is set if a new council has it.
Roster Upgraded(const Roster& roster, int version = kNewestRosterVersion);

// FAILED_PRECONDITION if `next` has a lower version than `present`.
absl::Status CheckKeepsVersion(const Roster& present, const Roster& next);

// The result is independent of the order of the cards and of repeated cards. INVALID_ARGUMENT for
// two different cards of one member, and the errors of MakeRoster.
absl::StatusOr<Roster> FoundRoster(std::vector<RosterNode> cards, uint32_t epoch = 1);

// The first 128 bits of the cluster id in groups of four digits, for people to compare. A member
// that wants two rosters with one code needs 2^64 attempts.
std::string RosterCode(const Digest& cluster_id);
// Whether `typed` is the code or the whole cluster id. Ignores case, spaces and hyphens.
bool IsRosterCode(std::string_view typed, const Digest& cluster_id);

// One line for each difference, such as "removes dave". Covers all that the cluster id covers,
// except the epoch. Members that stay keep their addresses.
std::vector<std::string> RosterDifferences(const Roster& before, const Roster& after);
// These lines for the rules that differ from those of FoundRoster.
std::vector<std::string> UnusualRules(const Roster& roster);
// The same after a line for each member.
std::vector<std::string> MembersAndRules(const Roster& roster);

}  // namespace decentd
