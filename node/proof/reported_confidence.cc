#include "node/proof/reported_confidence.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <variant>

#include "node/base/text/text.h"
#include "node/core/aggregate/same_result.h"
#include "node/core/aggregate/support.h"
#include "node/core/limits.h"
#include "node/core/second_pass.h"
#include "node/core/shared_fields.h"
#include "node/proof/delivery.h"
#include "node/proof/facts.h"
#include "node/proof/merge.h"
#include "node/proof/too_long.h"
#include "node/proof/uncompared.h"
#include "node/proof/veto_words.h"

namespace decentd {
namespace {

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
    case Basis::kUnchecked:
      return "Not checked: too few judges can read. See 'decentctl models' for better ones.";
    case Basis::kPlurality:
    case Basis::kAgreement:
      return agree + " on the result.";
    case Basis::kFewModels:
      return agree + ", but they have too few different models.";
    case Basis::kObjection:
      return agree + ", but a judge objects.";
    case Basis::kDifferingField:
      return agree + ", but several of them share another value in a field.";
    case Basis::kGoodScores:
      return (answers == 1 ? "The only answer" : Concat("The judges' favourite of ", answers)) +
             ". There is no result to compare.";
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
    case Basis::kCheck:
      return "A check has an outcome instead of a level.";
    case Basis::kNoAnswer:
      break;
  }
  return "The round has no answer.";
}

using Doubts = std::vector<ReportedConfidence::Doubt>;

// The scores that find a fault, at most one of each judge.
Doubts ObjectionsAmong(Doubts scores, const Roster& roster) {
  const uint32_t faultless = std::max<uint32_t>(kGoodPoints, roster.parameters().min_call_score);
  std::ranges::stable_sort(
      scores, {}, [](const auto& one) { return std::tuple(one.reason.empty(), one.points); });
  Doubts doubts;
  std::set<std::string> judges;
  for (const auto& one : scores) {
    if (one.points < faultless && judges.insert(one.judge).second) doubts.push_back(one);
  }
  return doubts;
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
  const size_t needed = aggregate::MinShared(proof.roster);
  if (out.basis == Basis::kFewModels && std::cmp_less(out.agreeing, needed)) {
    out.text = Concat(out.agreeing, " of ", out.asked, " members agree, but the level high needs ",
                      needed, " in this council.");
  }
  const size_t winner = WinnerIn(*proof.aggregate);
  if (out.basis == Basis::kFewApprovals &&
      ReluctantJudges(proof.roster, *proof.input, winner) > 0) {
    out.text = "Unsure: too few judges back this answer, and at least one prefers another.";
  }
  if (out.basis == Basis::kDisagreement && LeadsOtherResults(*proof.aggregate)) {
    out.text = Concat("Unsure: only ", out.agreeing, " of ", out.asked, " members agree.");
  } else if (out.basis == Basis::kDisagreement && !UncomparedAnswers(proof).empty()) {
    out.text =
        ReadsClaims(proof.roster)
            ? "Unsure: agreement is not measured, because too few judges compare the results."
            : "Unsure: agreement is not measured under this roster's version. See "
              "'decentctl roster upgrade'.";
  }
  if (out.basis == Basis::kGoodScores && proof.aggregate->tie > 0) {
    out.text = Concat("Chosen at random from ", proof.aggregate->tie,
                      " tied answers. There is no result to compare.");
  }
  if (out.basis == Basis::kGoodScores && !AuthorsOfTooLongAnswers(proof).empty()) {
    out.text = "An answer was too long, and at least one judge did not read it.";
  }
  if (out.basis == Basis::kJudgesReject &&
      AcceptanceByReaders(proof, winner) != Acceptance::kRejected) {
    out.text = "Too few judges have read this answer, because it is too long.";
  }
  if (const std::string split = SplitOfJudges(proof);
      out.basis == Basis::kJudgesReject && !split.empty()) {
    out.text = Concat("T", split.substr(1), ".");
  }
  if (out.basis == Basis::kDifferingField) {
    out.fields = DifferingFields(proof.roster, answers, *proof.input, winner);
  }
  if (out.basis == Basis::kJudgement || proof.input->sheets.empty()) return out;
  out.judged = static_cast<int>(proof.input->sheets.size());
  out.judges = proof.roster.panel_size(Phase::kSheet);
  out.objections = ObjectionsToWinner(proof);
  if (answers[winner]->tool_calls.empty()) {
    out.result = SharedClaim(proof, winner, EnoughJudges(proof.roster));
  }
  return out;
}

// Equal greetings are their own claims, but contradict no other greeting.
bool CanContradict(const CheckedBundle& second, size_t position, std::span<const size_t> support) {
  const std::vector<AggregateAnswer>& answers = second.input->answers;
  const auto has_other_words = [&](size_t one) {
    return answers[one].result != answers[position].result;
  };
  const auto finds_result = [&](const auto& slot) {
    const auto* sheet = std::get_if<Sheet>(&slot.second.payload);
    return sheet != nullptr && (sheet->entries[position].same_result ||
                                (sheet->parent_winner && !sheet->parent_winner->claim.empty()));
  };
  return StatesResult(second.roster, *second.input, position, AnswerAt(second, position)) &&
         (answers[position].form != AggregateAnswer::Form::kText ||
          std::ranges::any_of(support, has_other_words) ||
          std::ranges::any_of(second.sheets, finds_result));
}

std::string ResultInWords(const CheckedBundle& proof, size_t position) {
  std::string claim = SharedClaim(proof, position, EnoughJudges(proof.roster));
  if (!claim.empty()) return claim;
  return std::string(Utf8Prefix(AnswerAt(proof, position).text, limits::kMaxClaimBytes));
}

// The best result of a second pass that enough members share, and that the first winner lacks.
std::optional<ReportedConfidence::Change> SharedChange(const CheckedBundle& second) {
  // The support of an older roster can miss this, which would leave the level `high`.
  const aggregate::SameResults results(second.roster, *second.input);
  const std::vector<size_t> unchanged = AnswersWithFirstResult(second);
  for (const size_t position : second.aggregate->ranking) {
    const std::vector<size_t> support = results.SupportOf(position);
    if (support.size() < aggregate::MinRivals(second.roster) ||
        !CanContradict(second, position, support) || std::ranges::count(unchanged, position) > 0) {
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

// Of a first winner that the decided `second` pass has kept. Its judges have scored it again.
ReportedConfidence OfKeptWinner(ReportedConfidence first, const CheckedBundle& second) {
  std::vector<double> points;
  for (const auto& [judge, propose] : second.sheets) {
    const auto* sheet = std::get_if<Sheet>(&propose.payload);
    if (sheet == nullptr || !sheet->parent_winner || RanksOnly(*sheet)) continue;
    points.push_back(PointsUnder(second.roster, *sheet->parent_winner));
    first.objections.push_back(
        {second.roster.node(judge).name, points.back(), sheet->parent_winner->reason});
  }
  first.objections = ObjectionsAmong(std::move(first.objections), second.roster);
  if (first.level != ConfidenceLevel::kRejected) first.after_merge = SharedChange(second);
  const auto lower = [&](Basis basis, size_t answers) {
    static_cast<Confidence&>(first) = first.On(basis);
    first.text = SentenceOf(first, answers);
  };
  if (first.after_merge) {
    lower(Basis::kOverturned, first.after_merge->members.size());
  } else if (first.level == ConfidenceLevel::kHigh && ScoresObject(second.roster, points)) {
    lower(Basis::kObjection, 0);
  }
  return first;
}

}  // namespace

Doubts ScoresOfAnswer(const CheckedBundle& proof, size_t position) {
  Doubts scores;
  for (const AggregateSheet& sheet : proof.input->sheets) {
    if (!Assesses(sheet, proof.input->answers[position])) continue;
    const SheetEntry& entry = sheet.entries[position];
    scores.push_back(
        {proof.roster.node(sheet.author).name, PointsUnder(proof.roster, entry), entry.reason});
  }
  return scores;
}

Doubts ObjectionsToWinner(const CheckedBundle& proof) {
  return ObjectionsAmong(ScoresOfAnswer(proof, WinnerIn(*proof.aggregate)), proof.roster);
}

std::vector<std::string> ClaimsOfAnswer(const CheckedBundle& proof, size_t position) {
  std::vector<size_t> rivals;
  if (position == WinnerIn(*proof.aggregate)) {
    std::ranges::set_difference(proof.aggregate->support[position],
                                AgreeingWithWinner(*proof.aggregate), std::back_inserter(rivals));
  }
  std::vector<std::string> claims;
  for (const AggregateSheet& sheet : proof.input->sheets) {
    const std::string& claim = sheet.entries[position].claim;
    const auto has_it = [&](size_t rival) { return sheet.entries[rival].claim == claim; };
    if (!claim.empty() && std::ranges::none_of(rivals, has_it)) claims.push_back(claim);
  }
  return claims;
}

std::string SharedClaim(const CheckedBundle& proof, size_t position, int min_judges) {
  const std::vector<std::string> claims = ClaimsOfAnswer(proof, position);
  for (const std::string& claim : claims) {
    if (std::ranges::count(claims, claim) >= min_judges) return claim;
  }
  return "";
}

ReportedConfidence ConfidenceOf(const CheckedBundle& proof, const CheckedBundle* earlier,
                                const CheckedBundle* later) {
  if (!proof.aggregate) return WithoutWinner(proof, Basis::kNoAnswer);
  if (proof.query.review) return WithoutWinner(proof, Basis::kReview);
  if (IsCheck(proof.query)) return WithoutWinner(proof, Basis::kCheck);
  if (KeepsFirstWinner(proof.reply)) {
    return OfKeptWinner(
        earlier != nullptr ? ConfidenceOf(*earlier) : WithoutWinner(proof, Basis::kFirstRound),
        proof);
  }
  const bool kept = later != nullptr && KeepsFirstWinner(later->reply);
  return kept ? OfKeptWinner(OfOwnWinner(proof), *later) : OfOwnWinner(proof);
}

}  // namespace decentd
