#include "node/questions/report/round_report.h"

#include <string_view>
#include <utility>
#include <variant>

#include "node/base/text/text.h"
#include "node/core/candidates.h"
#include "node/proof/facts.h"
#include "node/proof/uncompared.h"

namespace decentd {
namespace {

// A sheet is an outlier if its distance exceeds one point, and this multiple of the median
// distance.
constexpr int64_t kOutlierTimes = 3;
constexpr int64_t kOnePoint = 1'000'000;

double InPoints(int64_t micro) { return static_cast<double>(micro) / kOnePoint; }

ReportedPhase ReportPhase(const CheckedBundle& proof, Phase phase, int received, int expected) {
  ReportedPhase out{phase, PhaseRan(proof.verdict, phase), received, expected};
  if (!out.ran) return out;
  proof.roster.panel(phase).ForEach([&](NodeIndex member) {
    const Propose* propose = ProposalOf(proof, phase, member);
    out.parts.push_back({member, proof.roster.node(member).name, propose,
                         propose == nullptr ? nullptr : std::get_if<Abstain>(&propose->payload)});
  });
  out.causes = CausesOf(proof, phase);
  return out;
}

void CompareJudges(const AggregateResult& result, RoundReport& report) {
  std::vector<int64_t> distances = result.sheet_distance;
  std::ranges::sort(distances);
  const int64_t usual = std::max(kOnePoint, kOutlierTimes * distances[distances.size() / 2]);
  const auto points = [&](const SheetEntry& entry) -> double {
    return PointsUnder(report.proof.roster, entry);
  };
  for (size_t i = 0; i < report.judges.size(); ++i) {
    ReportedJudge& judge = report.judges[i];
    judge.distance = InPoints(result.sheet_distance[i]);
    judge.outlier = result.sheet_distance[i] > usual;
    const std::vector<SheetEntry>& entries = judge.sheet->entries;
    const double best = points(*std::ranges::max_element(entries, {}, points));
    judge.dissents = points(entries[WinnerIn(result)]) < best;
    for (size_t answer = 0; answer < entries.size(); ++answer) {
      if (points(entries[answer]) >= best) judge.prefers.push_back(report.answers[answer].name);
      if (entries[answer].partial || entries[answer].declined) report.read_completely = false;
    }
  }
}

// Whether the round cannot tell for any other text if it has the winner's result.
bool ComparesNoTexts(const CheckedBundle& proof) {
  const std::vector<AggregateAnswer>& answers = proof.input->answers;
  if (LacksReaders(proof.roster, *proof.input)) {
    return std::ranges::all_of(answers, [](const AggregateAnswer& one) {
      return one.calls.empty() && one.form == AggregateAnswer::Form::kText;
    });
  }
  return answers.size() > 1 && UncomparedAnswers(proof).size() == answers.size() - 1;
}

// A scorer is "MODEL PROMPT".
void CountJudgeModels(RoundReport& report) {
  std::vector<std::string_view> named;
  for (const ReportedJudge& judge : report.judges) {
    const std::string_view scorer = judge.sheet->scorer;
    const std::string_view model = scorer.substr(0, scorer.rfind(' '));
    if (!model.empty()) named.push_back(model);
  }
  report.judge_models = CountModels(named);
  const bool shared = report.judge_models < named.size();
  if (shared || (named.size() > 1 && named.size() == report.judges.size())) {
    report.independent_judges = !shared;
  }
}

}  // namespace

std::optional<double> ReportedAnswer::points() const {
  return score ? std::optional(InPoints(*score)) : std::nullopt;
}

std::vector<ReportedAnswer> AnswersOf(const CheckedBundle& proof,
                                      const std::optional<AggregateResult>& result) {
  std::vector<ReportedAnswer> answers;
  for (const auto& [author, propose] : proof.answers) {
    const auto* answer = std::get_if<Answer>(&propose.payload);
    if (answer != nullptr) answers.push_back({author, AuthorName(proof.roster, author), answer});
  }
  if (!result) return answers;
  const std::vector<AggregateAnswer>& input = proof.input->answers;
  const std::vector<size_t> agreeing = AgreeingWithWinner(*result);
  size_t rank = 0;
  for (const size_t position : result->ranking) {
    ReportedAnswer& one = answers[position];
    one.rank = ++rank;
    if (PhaseRan(proof.verdict, Phase::kSheet)) one.score = result->shown_scores[position];
    const std::vector<size_t>& support = rank == 1 ? agreeing : result->support[position];
    for (const size_t other : support) one.support.push_back(answers[other].name);
    one.equals_winner = input[position].result == input[WinnerIn(*result)].result;
    one.loss = result->losses[position];
  }
  return answers;
}

RoundReport::RoundReport(const CheckedBundle& bundle)
    : RoundReport(bundle, DeliveryOf(bundle), ConfidenceOf(bundle)) {}

RoundReport::RoundReport(const CheckedBundle& bundle, Delivery delivered, ReportedConfidence trust)
    : proof(bundle),
      phases{ReportPhase(proof, Phase::kAnswer, proof.verdict.answer_count, proof.verdict.workers),
             ReportPhase(proof, Phase::kSheet, proof.verdict.sheet_count,
                         proof.verdict.unjudged() ? 0 : proof.verdict.evaluators)},
      answers(AnswersOf(proof, proof.aggregate)),
      delivery(std::move(delivered)),
      confidence(std::move(trust)),
      bill(BillOf(proof)) {
  for (const auto& [author, propose] : proof.sheets) {
    const auto* sheet = std::get_if<Sheet>(&propose.payload);
    if (sheet != nullptr) judges.push_back({author, proof.roster.node(author).name, sheet});
  }
  CountJudgeModels(*this);
  for (const RosterNode& node : proof.roster.nodes()) {
    if (!node.worker && !node.evaluator) witnesses.push_back(node.name);
  }
  if (!proof.aggregate) return;
  for (const size_t position : proof.aggregate->ranking) ranking.push_back(&answers[position]);
  winner = &answers[WinnerIn(*proof.aggregate)];
  tie = proof.aggregate->tie;
  contested = proof.aggregate->contested;
  if (!judged()) return;
  unread = proof.query.candidates.empty() && ComparesNoTexts(proof);
  if (proof.roster.Allows(Feature::kSheetNotes)) read_completely = true;
  CompareJudges(*proof.aggregate, *this);
}

RoundReport ReportOf(const InquiryResult& result, std::vector<std::string> ignored) {
  RoundReport report(*result.proof, result.delivery, result.confidence);
  report.bill = result.bill;
  report.earlier_round = result.earlier_round;
  report.later_round = result.later_round;
  report.earlier = result.earlier.get();
  report.later = result.later.get();
  report.over_limit = result.over_limit;
  report.ignored = std::move(ignored);
  if (result.without_pictures) report.ignored.emplace_back("pictures");
  return report;
}

}  // namespace decentd
