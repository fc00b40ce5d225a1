#include "node/questions/asking/after_turn.h"

#include "node/core/nonce_marks.h"
#include "node/core/second_pass.h"

namespace decentd {
namespace {

// The consent to a check covers only checks (ADR 27).
Audience AudienceAfterCheck(const std::optional<Audience>& before, const SentTurn& check) {
  const bool has_same_members =
      check.mark.empty() ? !check.asked.chosen : check.mark == kMarkOfSameMembers;
  Audience after = before.value_or(has_same_members ? check.asked : Audience{.chosen = true});
  after.checkers =
      MembersOutside(JoinedAudience({after.checkers}, check.asked).members, after.members);
  return after;
}

}  // namespace

Audience AudienceAfter(const std::optional<Audience>& before, const SentTurn& turn) {
  if (turn.kind == SentTurn::Kind::kCheck) return AudienceAfterCheck(before, turn);
  if (!before) return turn.asked;
  // A Stop can take back a wider choice. A narrower one can have been meant for this question.
  const bool is_stopped = turn.kind == SentTurn::Kind::kStopped;
  Audience after = is_stopped ? CommonAudience(*before, turn.asked) : turn.asked;
  after.checkers = MembersOutside(before->checkers, after.members);
  return after;
}

Audience AudienceAfterRound(const Roster& roster, const Query& query) {
  const auto kind = IsCheck(query) ? SentTurn::Kind::kCheck : SentTurn::Kind::kAnswered;
  return AudienceAfter(std::nullopt, {kind, AudienceOf(roster, query), MarkOfCheckMembers(query)});
}

}  // namespace decentd
