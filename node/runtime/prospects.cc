#include "node/runtime/prospects.h"

#include <algorithm>
#include <memory>
#include <numeric>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "node/base/text/text.h"
#include "node/core/assurance.h"
#include "node/core/certain_winner.h"
#include "node/core/nonce_marks.h"
#include "node/llm/models.h"
#include "node/proof/causes.h"
#include "node/proof/round_so_far.h"

namespace decentd {
namespace {

Phase PresentPhase(const Round& round) {
  return round.set(Phase::kAnswer).ended() ? Phase::kSheet : Phase::kAnswer;
}

bool NeedsEachMember(const Query& query) {
  return query.wait_for_all || query.review || query.judge_harm ||
         GuardOf(query.offer) != Guard::kNone || MinConfidenceOf(query) == ConfidenceLevel::kHigh;
}

bool DemandsHigh(const Query& query) {
  if (MinConfidenceOf(query) != ConfidenceLevel::kHigh) return false;
  // The minimum does not apply to calls, and a second pass is never high.
  if (!query.offer.tools.empty() || query.parent) return false;
  // A policy asks all members next, who may not need the missing one.
  return query.committee == 0 || query.policy.empty();
}

// More than three quarters of the asked members.
int AnswersForHigh(const Roster& roster) { return 3 * roster.panel_size(Phase::kAnswer) / 4 + 1; }

// Only the judges see which answers agree, so this assumes that all do, and that each of the
// `further` ones comes from another model.
bool CouldBeHigh(const Roster& roster, std::vector<const Answer*> answers, size_t further) {
  std::vector<Answer> unknown(further);
  for (Answer& answer : unknown) {
    answer.model = Concat("unknown", answers.size());
    answers.push_back(&answer);
  }
  std::vector<size_t> all(answers.size());
  std::iota(all.begin(), all.end(), size_t{0});
  return std::ssize(answers) >= AnswersForHigh(roster) && HasDifferentModels(answers, all);
}

std::shared_ptr<const RoundSoFar> HeldSoFar(const Round& round, Outcome outcome) {
  RoundSoFar held{round.roster(), round.query(), outcome};
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    const SetAgreement& set = round.set(phase);
    const auto add = [&](NodeIndex member) {
      if (const auto* propose = set.broadcast(member)->payload())
        held.proposals.push_back(*propose);
    };
    if (!set.ended()) {
      set.panel().ForEach(add);
      break;
    }
    for (const auto& [member, digest] : set.agreed()) add(member);
  }
  return std::make_shared<RoundSoFar>(std::move(held));
}

}  // namespace

bool OthersSuffice(const Round& round) {
  if (!round.NeedsAnswer() && !round.NeedsSheet()) return false;
  const Roster& roster = round.roster();
  const Phase phase = PresentPhase(round);
  const int enough = std::min(roster.gate(phase), roster.panel_size(phase) - 1);
  if (round.set(phase).usable().Size() < std::max(enough, roster.minimum(phase))) return false;
  if (NeedsEachMember(*round.query())) return false;
  // If the few other judges disagree, one of them can be faulty.
  return phase == Phase::kAnswer || !IsInDispute(round);
}

int FewestUsefulAnswers(const Round& round) {
  const int minimum = round.roster().minimum(Phase::kAnswer);
  return DemandsHigh(*round.query()) ? std::max(minimum, AnswersForHigh(round.roster())) : minimum;
}

bool MinimumNeedsMoreAnswers(const Round& round) {
  if (!DemandsHigh(*round.query())) return false;
  const SetAgreement& set = round.set(Phase::kAnswer);
  std::vector<const Answer*> present;
  size_t missing = 0;
  set.panel().ForEach([&](NodeIndex member) {
    const Verified<Propose>* propose = set.broadcast(member)->payload();
    if (propose == nullptr) {
      ++missing;
    } else if (const auto* answer = std::get_if<Answer>(&(*propose)->payload)) {
      present.push_back(answer);
    }
  });
  return !CouldBeHigh(round.roster(), present, 0) && CouldBeHigh(round.roster(), present, missing);
}

Obstacle ShortfallOf(const Round& round, const NodeSet& absent) {
  const Query& query = *round.query();
  // After a failed committee, a policy asks all members. For this, it needs the proof.
  if (round.verdict() || (query.committee != 0 && !query.policy.empty())) return {};
  const Roster& roster = round.roster();
  const Phase phase = PresentPhase(round);
  std::vector<std::pair<NodeIndex, Propose>> abstentions;
  Cause offline{{}, "the node is offline, or does not vote", false};
  int too_long = 0;
  bool only_errors = true;
  roster.panel(phase).ForEach([&](NodeIndex member) {
    const Verified<Propose>* propose = round.set(phase).broadcast(member)->payload();
    if (propose == nullptr && absent.Has(member)) offline.members.push_back(member);
    if (propose == nullptr || (*propose)->usable()) return;
    const auto& abstain = std::get<Abstain>((*propose)->payload);
    only_errors &= IsModelError(abstain);
    too_long += CauseOf(abstain) == AbstainCause::kContextLength;
    abstentions.emplace_back(member, **propose);
  });
  const auto possible =
      roster.panel_size(phase) - std::ssize(abstentions) - std::ssize(offline.members);
  // Absence alone is no failure, because nodes restart.
  if (abstentions.empty() || possible >= roster.minimum(phase)) return {};
  // If all members are present, the proof follows. Only it shows a refusal, and a table stores it.
  if (offline.members.empty() && (!only_errors || IsTableRow(query))) return {};
  std::vector<Cause> causes = CausesOf(roster, phase, abstentions);
  std::erase_if(causes, [](const Cause& cause) { return !cause.abstained; });
  if (!offline.members.empty()) causes.push_back(offline);
  const bool answers = phase == Phase::kAnswer;
  const Outcome outcome = answers ? Outcome::kTooFewAnswers : Outcome::kTooFewSheets;
  std::string code(OutcomeName(outcome));
  if (answers && too_long > roster.faulty_in_role(phase)) code = "context_length_exceeded";
  if (const std::string solo = DescribeFailedSolo(roster, phase); !solo.empty()) {
    return {code, Concat(solo, ": ", causes.front().text), HeldSoFar(round, outcome)};
  }
  return {code,
          Concat("too few ", answers ? "answers" : "score sheets", ": at most ", possible, " of ",
                 roster.panel_size(phase), ", ", roster.minimum(phase), " needed; ",
                 DescribeCauses(causes, roster, phase)),
          HeldSoFar(round, outcome)};
}

}  // namespace decentd
