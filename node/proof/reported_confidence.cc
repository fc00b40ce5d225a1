#include "node/proof/reported_confidence.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <variant>

#include "node/core/aggregate/support.h"
#include "node/core/equal_answers.h"
#include "node/core/limits.h"
#include "node/core/second_pass.h"
#include "node/proof/delivery.h"
#include "node/proof/facts.h"
#include "node/text/text.h"

namespace decentd {
namespace {

// tools/dashboard/proof/confidence.js has the same sentences.
std::string SentenceOf(const Confidence& confidence, size_t answers) {
  const std::string agree = Concat(confidence.agreeing, " of ", confidence.asked, " members agree");
  switch (confidence.basis) {
    case Basis::kJudgesReject:
      return "The judges reject this answer.";
    case Basis::kFewApprovals:
      return "Unsure: too few judges approve this answer.";
    case Basis::kDisagreement:
      return confidence.agreeing == 1
                 ? "Unsure: no other member gives this result."
                 : Concat("Unsure: ", agree, ", and at least as many give another result.");
    case Basis::kWeakScores:
      return "Unsure: too few judges find this answer good.";
    case Basis::kOverturned:
      return Concat("Unsure: after reading each other, ", answers, " of ", confidence.asked,
                    " members give another result.");
    case Basis::kPlurality:
    case Basis::kAgreement:
      return agree + ".";
    case Basis::kFewModels:
      return agree + ", but they have too few different models.";
    case Basis::kGoodScores:
      return answers == 1 ? "This is the only answer, and the judges find it good."
                          : Concat("This is the best of ", answers,
                                   " answers, and the judges find it good.");
    case Basis::kMerged:
      return "The members read each other's answers, and merged them.";
    case Basis::kOneMember:
      return "Only one member was asked.";
    case Basis::kJudgement:
      return "The council only scored the given answers.";
    case Basis::kFirstRound:
      return "The first round's answer stays, and its proof has the level.";
    case Basis::kReview:
      return "Each finding of a review has its own level.";
    case Basis::kNoAnswer:
      break;
  }
  return "The round has no answer.";
}

// The lowest score below `points` that has a reason, or else the lowest one.
std::optional<ReportedConfidence::Doubt> StrongestDoubt(const CheckedBundle& proof,
                                                        uint32_t points) {
  std::vector<ReportedConfidence::Doubt> doubts;
  for (const AggregateSheet& sheet : proof.input->sheets) {
    const SheetEntry& entry = sheet.entries[WinnerIn(*proof.aggregate)];
    const double given = PointsUnder(proof.verdict.rule, entry);
    if (given >= points) continue;
    doubts.push_back({proof.roster.node(sheet.author).name, given, entry.reason});
  }
  if (doubts.empty()) return std::nullopt;
  return *std::ranges::min_element(
      doubts, {}, [](const auto& one) { return std::tuple(one.reason.empty(), one.points); });
}

ReportedConfidence WithoutWinner(const CheckedBundle& proof, Basis basis) {
  const Confidence none{.basis = basis, .asked = proof.roster.panel_size(Phase::kAnswer)};
  return {none, SentenceOf(none, 0)};
}

ReportedConfidence OfOwnWinner(const CheckedBundle& proof) {
  std::vector<const Answer*> answers;
  for (size_t i = 0; i < proof.input->answers.size(); ++i) answers.push_back(&AnswerAt(proof, i));
  Confidence confidence = ConfidenceOf(proof.roster, answers, *proof.input, *proof.aggregate);
  // Members who have read each other agree easily, also on a mistake.
  if (proof.query.parent && confidence.level >= ConfidenceLevel::kMedium) {
    confidence = confidence.On(Basis::kMerged);
  }
  ReportedConfidence out{confidence, SentenceOf(confidence, answers.size())};
  if (out.basis == Basis::kWeakScores) out.objection = StrongestDoubt(proof, kGoodPoints);
  if (out.basis == Basis::kJudgesReject || out.basis == Basis::kFewApprovals) {
    out.objection = StrongestDoubt(proof, proof.roster.parameters().min_call_score);
  }
  return out;
}

bool HasFirstWinnersResult(const CheckedBundle& second, size_t position) {
  const AggregateAnswer& answer = second.input->answers[position];
  const bool is_value = answer.form == AggregateAnswer::Form::kValue;
  Answer first;
  first.text = second.query.parent->winner;
  if (ToAggregate({}, {}, first, {}, is_value).result == answer.result) return true;
  if (is_value) return false;
  const auto same = std::ranges::count_if(second.sheets, [&](const auto& slot) {
    const auto* sheet = std::get_if<Sheet>(&slot.second.payload);
    return sheet != nullptr && sheet->parent_winner && !sheet->parent_winner->claim.empty() &&
           sheet->parent_winner->claim == sheet->entries[position].claim;
  });
  return same >= EnoughJudges(second.roster);
}

// Equal greetings are their own claims, but contradict no other greeting.
bool CanContradict(const CheckedBundle& second, size_t position) {
  const auto finds_result = [&](const auto& slot) {
    const auto* sheet = std::get_if<Sheet>(&slot.second.payload);
    return sheet != nullptr && (sheet->entries[position].same_result ||
                                (sheet->parent_winner && !sheet->parent_winner->claim.empty()));
  };
  return StatesResult(second.roster, *second.input, position, AnswerAt(second, position)) &&
         (second.input->answers[position].form != AggregateAnswer::Form::kText ||
          std::ranges::any_of(second.sheets, finds_result));
}

// The claim that several judges write, or else the beginning of the text.
std::string ResultInWords(const CheckedBundle& proof, size_t position) {
  const std::vector<AggregateSheet>& sheets = proof.input->sheets;
  const auto claim = [&](const AggregateSheet& sheet) { return sheet.entries[position].claim; };
  for (const AggregateSheet& sheet : sheets) {
    const auto judges = std::ranges::count(sheets, claim(sheet), claim);
    if (!claim(sheet).empty() && judges >= EnoughJudges(proof.roster)) return claim(sheet);
  }
  return std::string(Utf8Prefix(AnswerAt(proof, position).text, limits::kMaxClaimBytes));
}

// The best result of a second pass that enough members share, and that the first winner lacks.
std::optional<ReportedConfidence::Change> SharedChange(const CheckedBundle& second) {
  for (const size_t position : second.aggregate->ranking) {
    const std::vector<size_t>& support = second.aggregate->support[position];
    if (support.size() < aggregate::MinShared(second.roster) || !CanContradict(second, position) ||
        HasFirstWinnersResult(second, position)) {
      continue;
    }
    ReportedConfidence::Change change{.result = ResultInWords(second, position)};
    for (const size_t one : support) {
      change.members.push_back(second.roster.node(second.input->answers[one].author).name);
    }
    return change;
  }
  return std::nullopt;
}

// Of a first winner that the decided `second` pass has kept.
ReportedConfidence OfKeptWinner(ReportedConfidence first, const CheckedBundle& second) {
  if (first.level == ConfidenceLevel::kRejected) return first;
  std::optional<ReportedConfidence::Change> change = SharedChange(second);
  if (!change) return first;
  const Confidence lowered = first.On(Basis::kOverturned);
  return {lowered, SentenceOf(lowered, change->members.size()), {}, std::move(change)};
}

}  // namespace

ReportedConfidence ConfidenceOf(const CheckedBundle& proof, const CheckedBundle* earlier,
                                const CheckedBundle* later) {
  if (!proof.aggregate) return WithoutWinner(proof, Basis::kNoAnswer);
  if (proof.query.review) return WithoutWinner(proof, Basis::kReview);
  if (KeepsFirstWinner(proof.reply)) {
    return OfKeptWinner(
        earlier != nullptr ? ConfidenceOf(*earlier) : WithoutWinner(proof, Basis::kFirstRound),
        proof);
  }
  const bool kept = later != nullptr && KeepsFirstWinner(later->reply);
  return kept ? OfKeptWinner(OfOwnWinner(proof), *later) : OfOwnWinner(proof);
}

}  // namespace decentd
