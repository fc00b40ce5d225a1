// Replays the rule that names a member, for comparisons.py. A round and its outcome are short
// texts, because a replay has millions of rounds.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "node/core/roster.h"

namespace decentd::evaluation {

// Members that all answer and judge, with `majority`.
Roster RosterOfPeers(size_t members);

// `round` has the answers and then each member's sheet, with slashes between them, as in
// "12-/aa.//ab.". Each part has one character for each member. Equal characters are equal texts or
// claims, "-" is a missing answer, and "." an empty claim. An empty part is a missing sheet.
// Returns a mark for each member: "+" if it agrees, "x" if it is outvoted, and otherwise ".".
// Throws std::invalid_argument for another shape.
std::string MarksOfRound(const Roster& roster, std::string_view round);

// `marks` has one member's mark in each round, and all rounds are recent. Returns "1" for each
// round after which the member is named, and otherwise "0".
std::string NamedAfterEachRound(std::string_view marks);

}  // namespace decentd::evaluation
