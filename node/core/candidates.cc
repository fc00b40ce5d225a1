#include "node/core/candidates.h"

#include "node/core/aggregate.h"
#include "node/core/bytes.h"

namespace decentd {

SlotSet CandidateSet(const Query& query) {
  SlotSet set;
  for (const Answer& candidate : query.candidates) {
    const NodeIndex author{static_cast<uint16_t>(limits::kMaxNodes + set.size())};
    ByteWriter out;
    out.U16(author.value);
    out.Raw(TextDigest(candidate).View());
    set.emplace_back(author, Sha256(out.bytes()));
  }
  return set;
}

std::optional<NodeIndex> OnlyMember(const Roster& roster, const Query& query) {
  const Roster chosen = roster.Chosen(query.members);
  std::optional<NodeIndex> only;
  for (NodeIndex node{0}; node.value < roster.n(); ++node.value) {
    if (!chosen.panel(Phase::kAnswer).Has(node) && !chosen.panel(Phase::kSheet).Has(node)) continue;
    if (only) return std::nullopt;
    only = node;
  }
  return only;
}

Roster VotingRosterOf(const Roster& roster, const Query& query) {
  const std::optional<NodeIndex> member = query.local ? OnlyMember(roster, query) : std::nullopt;
  return member ? roster.Twin(*member) : roster;
}

Roster RosterOf(const Roster& roster, const RoundId& round, const Query& query) {
  const Roster narrowed =
      VotingRosterOf(roster, query).Chosen(query.members).Committee(round, query.committee);
  return query.candidates.empty() ? narrowed : narrowed.WithoutWorkers();
}

std::optional<Phase> EmptyPanelOf(const Roster& roster, const Query& query) {
  const Roster chosen = roster.Chosen(query.members);
  if (query.candidates.empty() && chosen.panel(Phase::kAnswer).Empty()) return Phase::kAnswer;
  const bool is_lone_worker = roster.Allows(Feature::kLoneWorker) && query.members.size() == 1 &&
                              query.judges_optional && query.candidates.empty() &&
                              !query.judge_harm;
  if (chosen.panel(Phase::kSheet).Empty() && !is_lone_worker) return Phase::kSheet;
  return std::nullopt;
}

std::string AuthorName(const Roster& roster, NodeIndex author) {
  if (!IsCandidate(author)) return roster.node(author).name;
  return "answer " + std::to_string(CandidatePosition(author) + 1);
}

}  // namespace decentd
