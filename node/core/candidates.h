// Rounds that score given answers instead of asking the members for theirs (SPEC.md, section
// 7). The Query contains the answers, the "candidates". Pure.
#pragma once

#include <optional>
#include <string>

#include "node/core/limits.h"
#include "node/core/message.h"
#include "node/core/roster.h"
#include "node/core/verdict.h"

namespace decentd {

// In sets and score sheets, the candidates have indices above those of all nodes.
constexpr bool IsCandidate(NodeIndex author) { return author.value >= limits::kMaxNodes; }
constexpr size_t CandidatePosition(NodeIndex author) { return author.value - limits::kMaxNodes; }

// The answer set of a round with candidates.
SlotSet CandidateSet(const Query& query);

// No value if the query can reach the models of several members.
std::optional<NodeIndex> OnlyMember(const Roster& roster, const Query& query);

// The twin of the only member for a local query, and otherwise the same roster.
Roster VotingRosterOf(const Roster& roster, const Query& query);

// The voting roster with the panels of this round: without workers if there are candidates, and
// reduced to the query's members, and then to its committee.
Roster RosterOf(const Roster& roster, const RoundId& round, const Query& query);

// A phase that the round needs, but whose role none of the query's members has. One worker whose
// text needs no judge can be alone (Feature::kLoneWorker).
std::optional<Phase> EmptyPanelOf(const Roster& roster, const Query& query);

// The node's name, or "answer 1" for the first candidate.
std::string AuthorName(const Roster& roster, NodeIndex author);

}  // namespace decentd
