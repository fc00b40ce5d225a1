#include "node/runtime/round_endings.h"

#include <variant>

#include "node/base/text/text.h"
#include "node/llm/models.h"
#include "node/proof/causes.h"

namespace decentd {
namespace {

// A member that abstains because of the question or a budget still works.
int WorkingMembers(const SetAgreement& set, const NodeSet& absent) {
  int working = 0;
  set.panel().ForEach([&](NodeIndex member) {
    const Verified<Propose>* propose = set.broadcast(member)->payload();
    if (propose == nullptr) {
      working += !absent.Has(member);
      return;
    }
    const auto* abstain = std::get_if<Abstain>(&(*propose)->payload);
    working += abstain == nullptr || !IsModelError(*abstain);
  });
  return working;
}

}  // namespace

std::string OutcomeOfEvents(const std::vector<RoundEvent>& events) {
  for (const RoundEvent& event : events) {
    if (event.type == RoundEvent::Type::kFailed) return event.detail;
    if (event.type == RoundEvent::Type::kDecided)
      return std::string(OutcomeName(Outcome::kDecided));
  }
  return "undecided";
}

std::string DescribeMissingMembers(const Round& round) {
  std::string text;
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    const SetAgreement& set = round.set(phase);
    if (!set.ended()) continue;
    const NodeSet usable = set.usable();
    std::vector<std::string> names;
    set.panel().ForEach([&](NodeIndex member) {
      if (!usable.Has(member)) names.push_back(round.roster().node(member).name);
    });
    if (names.empty()) continue;
    Append(text, "; no ", phase == Phase::kAnswer ? "answer" : "scores", " from ",
           Join(names, ", "));
  }
  return text;
}

void FailureStreak::Count(const Round& round, int64_t started_unix_ms, Phase phase,
                          const NodeSet& absent) {
  const Query& query = *round.query();
  if (round.cancellation() || !query.members.empty()) return;
  if (query.committee != 0 && !query.policy.empty()) return;  // all members are asked next
  if (started_unix_ms < decided_start_unix_ms_) return;
  if (WorkingMembers(round.set(phase), absent) >= round.roster().minimum(phase)) return;
  if (counted_.insert(round.id()).second) ++rounds_;
}

void FailureStreak::OnBlocked(const Round& round, int64_t started_unix_ms, const NodeSet& absent) {
  const Phase phase = round.set(Phase::kAnswer).ended() ? Phase::kSheet : Phase::kAnswer;
  Count(round, started_unix_ms, phase, absent);
}

void FailureStreak::OnEnded(const Round& round, int64_t started_unix_ms, bool decided) {
  if (decided && round.query()->members.empty()) {
    rounds_ = 0;
    decided_start_unix_ms_ = started_unix_ms;
  } else if (round.verdict() && round.verdict()->outcome != Outcome::kDecided) {
    const Phase phase = FailedPhase(round.verdict()->outcome);
    Count(round, started_unix_ms, phase, /*absent=*/round.set(phase).panel());
  }
  counted_.erase(round.id());
}

}  // namespace decentd
