// How far an answer can be trusted (SPEC.md, section 8; CONCEPTS.md). A council's
// answer is mostly right if all members agree, and mostly wrong if none do. The level states which
// case a round is. It is not signed: each reader derives it from the proof, also from an old one.
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "node/core/aggregate.h"

namespace decentd {

enum class ConfidenceLevel : uint8_t { kRejected, kLow, kMedium, kHigh };
std::string_view ConfidenceName(ConfidenceLevel level);
// A client's minimum, which is the name of a level. No value for other names.
std::optional<ConfidenceLevel> ParseMinConfidence(std::string_view name);

// The condition that has decided the level.
enum class Basis : uint8_t {
  kJudgesReject,  // rejected
  // low:
  kFewApprovals,  // too few judges back the winner: accept it, and clearly prefer no other answer
  kDisagreement,  // the winner has no result that leads the others, or lacks a shared one
  kWeakScores,    // it has no result, and most judges find a fault
  kOverturned,    // in the second pass, the members share another result
  kUnchecked,     // the texts differ, and too few judges read them
  // medium:
  kPlurality,
  kFewModels,       // nearly all agree, but they are too few, or copies of one model
  kObjection,       // nearly all agree, but one judge rejects the winner, or most find a fault
  kDifferingField,  // nearly all agree, but others share another value in a field of the JSON
  kGoodScores,
  kMerged,
  kAgreement,  // high
  // No level:
  kOneMember,
  kJudgement,
  kNoAnswer,
  kFirstRound,  // a second pass keeps the first winner, whose proof is missing
  kReview,      // each finding has a level of its own
  kCheck,       // the client's text has an outcome instead (node/questions/report/check_report.h)
};
std::string_view BasisName(Basis basis);

struct Confidence {
  std::optional<ConfidenceLevel> level{};
  Basis basis = Basis::kNoAnswer;
  int agreeing = 0;  // the members with the winner's result, including its author
  int asked = 0;

  // The same counts with another basis, and with the level of this basis.
  Confidence On(Basis other) const;
};

// Of the winner of one round. `roster` has the round's panels. `answers` are those of `input`.
Confidence ConfidenceOf(const Roster& roster, std::span<const Answer* const> answers,
                        const AggregateInput& input, const AggregateResult& result);

// The winner and those answers of its support of which each pair has the same result, ascending.
// Judges can count one vague answer for two different results.
std::vector<size_t> AgreeingWithWinner(const AggregateResult& result);

// Whether these answers are at least two, and more than those of any other result.
bool LeadsOtherResults(const AggregateResult& result);

// Whether these answers come from enough different models for the level `high`.
bool HasDifferentModels(std::span<const Answer* const> answers, std::span<const size_t> among);

// The basis of an answer whose result nearly all members share: kAgreement, or the condition of the
// level `high` that it lacks. `support`: these members' answers.
Basis BasisOfSharedResult(const Roster& roster, std::span<const Answer* const> answers,
                          const AggregateInput& input, size_t position,
                          std::span<const size_t> support);

// So many judges include an honest one, as far as the panel allows: t of SPEC.md.
int DecisiveJudges(const Roster& roster);

// Whether this sheet's score of the answer can be an objection or an approval. Calls have their own
// rules (assurance.h), under which each score counts.
bool Assesses(const AggregateSheet& sheet, const AggregateAnswer& answer);

// The judges that accept the answer, but clearly prefer another one. They do not back it.
int ReluctantJudges(const Roster& roster, const AggregateInput& input, size_t position);

// Whether judges that only rank leave fewer than DecisiveJudges that read. Different texts can then
// have one result, and the round does not show it.
bool LacksReaders(const Roster& roster, const AggregateInput& input);

// Whether these scores of an answer, one of each judge, rule out the level high. Members agree only
// on a result, and a judge has also read the rest of the text. Each of the `missing` judges counts
// as one that finds a fault, or a fast faulty judge could replace a slow honest one.
bool ScoresObject(const Roster& roster, std::span<const double> points, int missing = 0);

// Names that can stand for the same weights count once: "org/Name", "name:3b" and "name:3b-q8_0".
size_t CountModels(std::span<const std::string_view> names);

// Whether the answer states a result that others could contradict, unlike an essay or a greeting.
bool StatesResult(const Roster& roster, const AggregateInput& input, size_t position,
                  const Answer& answer);

// Whether `support` consists of copies of one text in which the judges of its authors see no
// result. Equal short texts are their own claims, also if they are greetings.
bool AreEqualGreetings(const AggregateInput& input, std::span<const size_t> support);

// What DecisiveJudges say about an answer, by min_call_score.
enum class Acceptance : uint8_t { kOpen, kAccepted, kRejected };
Acceptance AcceptanceOf(const Roster& roster, const AggregateInput& input, size_t position);

// False if `missing` further sheets could reject the answer, or supply the backing that it lacks.
bool IsApprovalSettled(const Roster& roster, const AggregateInput& input, size_t position,
                       int missing);

}  // namespace decentd
