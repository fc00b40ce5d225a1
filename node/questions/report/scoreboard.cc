#include "node/questions/report/scoreboard.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <string_view>

#include "node/base/text/text.h"
#include "node/core/aggregate/geometric_median.h"
#include "node/core/aggregate/guarded_duels.h"
#include "node/core/aggregate/members_first.h"
#include "node/core/aggregate/support.h"
#include "node/core/second_pass.h"
#include "node/proof/facts.h"
#include "node/proof/too_long.h"
#include "node/proof/uncompared.h"

namespace decentd {
namespace board {
namespace {

using Kind = Scoreboard::Step::Kind;

// Empty for the rules with duels.
std::string ColumnOf(Rule rule) {
  switch (rule) {
    case Rule::kGeometricMedian:
      return "geometric median";
    case Rule::kCentredGeometricMedian:
      return "centred median";
    case Rule::kCoordinateMedian:
      return "median by criterion";
    case Rule::kTrimmedMean:
      return "trimmed mean";
    case Rule::kMedianOfTotals:
      return "median";
    case Rule::kKrum:
      return "chosen score";
    case Rule::kUnsafeMean:
      return "mean";
    case Rule::kDuels:
    case Rule::kGuardedDuels:
    case Rule::kMembersFirst:
      break;
  }
  return "";
}

double InTenths(double milli) { return std::floor(milli / 100) / 10; }
bool IsTieBreak(Kind kind) { return kind == Kind::kLot || kind == Kind::kSupport; }
bool IsSetAside(Kind kind) {
  return kind == Kind::kInvalid || kind == Kind::kOutvoted || kind == Kind::kUnapproved;
}

std::string LetterOf(size_t place) {
  constexpr size_t kLetters = 26;
  const std::string letter(1, static_cast<char>('A' + place % kLetters));
  return place < kLetters ? letter : Concat(letter, place / kLetters);
}

// How the rule has compared the winner with the other answers, which are named by their position.
class Contest {
 public:
  explicit Contest(const CheckedBundle& proof)
      : report_(proof),
        rule_(proof.verdict.rule),
        input_(aggregate::AsRankedBy(rule_, *proof.input)),
        table_(proof.roster, input_),
        same_(proof.roster, input_),
        winner_(WinnerIn(*proof.aggregate)),
        scores_(ExactScores()),
        results_(ResultsOf(report_)) {}

  // Against the other results, and then within the winner's.
  std::vector<Scoreboard::Step> Steps() const {
    std::array<std::vector<size_t>, 2> sides;
    for (const size_t rival : ranking()) {
      if (rival != winner_) sides[has_duels() && HasWinnersResult(rival)].push_back(rival);
    }
    std::vector<Scoreboard::Step> steps;
    for (const std::vector<size_t>& side : sides) {
      if (!side.empty()) steps.push_back(StepAgainst(side));
    }
    if (steps.size() < 2 || IsSetAside(KindAgainst(PositionOf(steps[0].rival)))) return steps;
    if (IsTieBreak(steps[0].kind) || !IsTieBreak(steps[1].kind)) steps.pop_back();
    return steps;
  }

  // Without the marks of objections. REQUIRES: `board` has its judges and steps.
  std::vector<Scoreboard::Row> Rows(const Scoreboard& board,
                                    const std::vector<JudgeRemark>& objections) const {
    std::vector<size_t> order = ranking();
    if (has_duels())
      std::ranges::stable_sort(order, {}, [&](size_t one) { return &ResultOf(one); });
    const std::vector<const HeldResult*> compared = ComparedResults();
    const std::vector<OtherResult> labels = LabelsOf(compared, objections);
    const std::optional<size_t> duel = RivalInDecidingDuel(board.steps);
    std::vector<Scoreboard::Row> rows;
    for (const size_t answer : order) {
      Scoreboard::Row row{.name = report_.answers[answer].name,
                          .rejected = AcceptanceByReaders(proof(), answer) == Acceptance::kRejected,
                          .medians = MediansOf(answer)};
      if (!has_duels())
        row.score = InTenths(static_cast<double>(*report_.answers[answer].score) / 1e3);
      if (const auto held = std::ranges::find(compared, &ResultOf(answer));
          held != compared.end()) {
        const auto place = static_cast<size_t>(held - compared.begin());
        row.group = LetterOf(place);
        row.shared = (*held)->members.size();
        row.result = labels[place].result;
        row.noted_by = labels[place].noted_by;
      }
      size_t sheet = 0;
      for (const Scoreboard::Judge& judge : board.judges) {
        row.cells.emplace_back();
        if (judge.scored) row.cells.back() = CellOf(sheet++, answer, duel);
      }
      rows.push_back(std::move(row));
    }
    return rows;
  }

  // The first row whose cells look better than the winner's, a result with more members, and the
  // rivals that the judges have not read.
  std::vector<Scoreboard::Step> Doubts(const std::vector<Scoreboard::Row>& rows) const {
    const auto median = [](const Scoreboard::Row& row) {
      std::vector<int64_t> tenths;
      for (const double score : row.CountedScores()) tenths.push_back(std::llround(10 * score));
      return tenths.empty() ? -1 : aggregate::DoubledMedian(tenths);
    };
    std::vector<Scoreboard::Step> doubts;
    const auto higher = std::ranges::find_if(
        rows, [&](const Scoreboard::Row& row) { return median(row) > median(rows.front()); });
    if (higher != rows.end() && KindAgainst(PositionOf(higher->name)) != Kind::kUnread)
      doubts.push_back({KindAgainst(PositionOf(higher->name)), higher->name});
    const auto larger = std::ranges::find_if(results_, [&](const HeldResult& one) {
      return one.members.size() > results_.front().members.size();
    });
    if (larger != results_.end()) doubts.push_back(AgainstLargerResult(*larger));
    for (const size_t rival : ranking()) {
      if (rival != winner_ && IsMostlySkipped(proof(), rival))
        doubts.push_back(AgainstUnread(rival));
    }
    return doubts;
  }

 private:
  const CheckedBundle& proof() const { return report_.proof; }
  const Roster& roster() const { return proof().roster; }
  const std::vector<size_t>& ranking() const { return proof().aggregate->ranking; }
  bool has_duels() const { return ColumnOf(rule_).empty(); }
  bool members_first() const { return rule_ == Rule::kMembersFirst; }
  size_t Chosen(size_t answer) const { return members_first() ? same_.Chosen(answer) : answer; }
  bool HasWinnersResult(size_t answer) const { return &ResultOf(answer) == results_.data(); }

  size_t PositionOf(const std::string& name) const {
    const auto found = std::ranges::find(report_.answers, name, &ReportedAnswer::name);
    return static_cast<size_t>(found - report_.answers.begin());
  }

  const HeldResult& ResultOf(size_t answer) const {
    return *std::ranges::find_if(results_, [&](const HeldResult& one) {
      return std::ranges::count(one.members, report_.answers[answer].name) > 0;
    });
  }

  std::vector<aggregate::Score> ExactScores() const {
    if (members_first()) return aggregate::MembersFirst(roster(), input_, table_).scores();
    if (rule_ != Rule::kGuardedDuels) return aggregate::ScoresBy(rule_, table_);
    return aggregate::GuardedDuels(roster(), input_, table_).scores();
  }

  std::vector<int64_t> LeadsOver(size_t rival) const {
    std::vector<int64_t> leads;
    for (const size_t judge : table_.CountedForPair(winner_, Chosen(rival))) {
      leads.push_back(table_.Total(judge, winner_) - table_.Total(judge, Chosen(rival)));
    }
    return leads;
  }

  bool WinsEachDuel() const {
    const aggregate::Score& best = scores_[winner_];
    if (!members_first()) return best.first > 0;
    return best.second + 1 == std::ranges::count_if(ranking(), [&](size_t one) {
             return scores_[one].first == best.first && Chosen(one) == one;
           });
  }

  Kind KindAgainst(size_t rival) const {
    const Loss loss = proof().aggregate->losses[rival];
    const bool is_valid = input_.answers[winner_].form != AggregateAnswer::Form::kInvalid;
    if (loss == Loss::kInvalid && is_valid) return Kind::kInvalid;
    if (loss == Loss::kOutvoted) return Kind::kOutvoted;
    if (loss == Loss::kUnapproved) return Kind::kUnapproved;
    if (loss == Loss::kSupport) return Kind::kSupport;
    if (scores_[rival] == scores_[winner_] || (loss == Loss::kLot && !members_first()))
      return Kind::kLot;
    if (IsMostlySkipped(proof(), rival)) return Kind::kUnread;
    if (!has_duels()) return Kind::kScore;
    if (!WinsEachDuel()) return members_first() ? Kind::kMostDuels : Kind::kWorstDuel;
    return aggregate::DoubledMedian(LeadsOver(rival)) == 0 ? Kind::kLot : Kind::kDuel;
  }

  // Against the closest of these rivals, which are in the order of their ranks.
  Scoreboard::Step StepAgainst(const std::vector<size_t>& rivals) const {
    const auto count = [](const auto& all, const auto& holds) {
      return static_cast<size_t>(std::ranges::count_if(all, holds));
    };
    const auto tied =
        std::ranges::find_if(rivals, [&](size_t one) { return IsTieBreak(KindAgainst(one)); });
    const size_t rival = tied == rivals.end() ? rivals.front() : *tied;
    Scoreboard::Step step{KindAgainst(rival), report_.answers[rival].name, HasWinnersResult(rival)};
    if (step.kind == Kind::kScore) {
      step.count = count(rivals, [&](size_t one) { return KindAgainst(one) == Kind::kInvalid; });
    } else if (step.kind == Kind::kDuel) {
      for (const size_t judge : table_.CountedForPair(winner_, Chosen(rival))) {
        if (SkipsForLength(proof(), judge, winner_) || SkipsForLength(proof(), judge, rival))
          continue;
        step.count += table_.Total(judge, winner_) > table_.Total(judge, Chosen(rival));
        ++step.of;
      }
    }
    if (step.kind == Kind::kUnread) return AgainstUnread(rival);
    if (step.kind != Kind::kOutvoted || step.same) return step;
    const size_t own = results_.front().members.size(),
                 asked = report_.of(Phase::kAnswer).parts.size();
    if (std::ranges::all_of(rivals,
                            [&](size_t one) { return ResultOf(one).members.size() < own; })) {
      return {Kind::kMembers, step.rival, false, own, asked};
    }
    const auto is_text = [&](size_t one) { return input_.answers[one].calls.empty(); };
    if (!is_text(winner_) || is_text(rival)) return step;
    return {Kind::kNoCall, step.rival, false, count(ranking(), is_text), asked};
  }

  Scoreboard::Step AgainstUnread(size_t rival) const {
    return {Kind::kUnread, report_.answers[rival].name, HasWinnersResult(rival),
            JudgesSkipping(proof(), rival).size(), table_.judges()};
  }

  Scoreboard::Step AgainstLargerResult(const HeldResult& larger) const {
    size_t faults = 0;
    for (size_t judge = 0; judge < table_.judges(); ++judge) {
      faults += aggregate::FindsFault(table_, judge, Chosen(larger.position), winner_);
    }
    const bool is_overruled = members_first() && !input_.second_pass &&
                              larger.members.size() >= aggregate::MinShared(roster()) &&
                              faults >= static_cast<size_t>(EnoughJudges(roster()));
    if (!is_overruled) return {Kind::kNumber, larger.members.front()};
    return {Kind::kFault, larger.members.front(), false, faults};
  }

  // Copies have no duel.
  std::optional<size_t> RivalInDecidingDuel(const std::vector<Scoreboard::Step>& steps) const {
    for (const Scoreboard::Step& step : steps) {
      const size_t rival = PositionOf(step.rival);
      if ((step.kind == Kind::kDuel || step.kind == Kind::kLot) && Chosen(rival) != winner_)
        return rival;
    }
    return std::nullopt;
  }

  // Essays and greetings state no result that another one could contradict.
  std::vector<const HeldResult*> ComparedResults() const {
    const std::vector<size_t> uncompared = UncomparedAnswers(proof());
    std::vector<const HeldResult*> compared;
    for (const HeldResult& one : results_) {
      const bool is_stated = StatesResult(roster(), *proof().input, one.position, *one.answer) &&
                             !std::ranges::binary_search(uncompared, one.position);
      if (one.members.size() > 1 || is_stated) compared.push_back(&one);
    }
    return compared;
  }

  // A judge that objects must not name the winner's result. Equal labels would hide how their
  // results differ.
  std::vector<OtherResult> LabelsOf(const std::vector<const HeldResult*>& results,
                                    const std::vector<JudgeRemark>& objections) const {
    std::vector<OtherResult> labels;
    std::map<std::string, size_t> uses;
    for (const HeldResult* one : results) {
      labels.push_back(one == results_.data() ? OtherResultOf(proof(), *one, objections)
                                              : OtherResultOf(proof(), *one));
      ++uses[labels.back().result];
    }
    for (OtherResult& label : labels) {
      if (uses[label.result] > 1) label = {};
    }
    return labels;
  }

  Scoreboard::LeftOut LeftOutOf(size_t judge, size_t answer, std::optional<size_t> duel) const {
    using enum Scoreboard::LeftOut;
    if (Chosen(answer) != answer) return kCopy;
    if (rule_ == Rule::kKrum) {
      const bool is_chosen = std::ranges::all_of(ranking(), [&](size_t one) {
        return scores_[one].first == table_.Total(judge, one) * aggregate::kMicroPerMilli;
      });
      return is_chosen ? kNo : kOtherJudge;
    }
    if (!has_duels())
      return std::ranges::binary_search(table_.Counted(answer), judge) ? kNo : kRelated;
    if (!duel || (answer != winner_ && answer != *duel)) return kNo;
    return std::ranges::binary_search(table_.CountedForPair(winner_, *duel), judge) ? kNo
                                                                                    : kRelated;
  }

  Scoreboard::Cell CellOf(size_t judge, size_t answer, std::optional<size_t> duel) const {
    const SheetEntry& entry = report_.judges[judge].sheet->entries[answer];
    const auto total = static_cast<double>(table_.Total(judge, answer));
    Scoreboard::Cell cell{.score = InTenths(total / static_cast<double>(table_.criteria())),
                          .left_out = LeftOutOf(judge, answer, duel),
                          .unread = entry.declined || entry.partial};
    cell.too_long = SkipsForLength(proof(), judge, answer);
    for (const auto milli : entry.scores) cell.criteria.push_back(InTenths(milli));
    return cell;
  }

  std::vector<double> MediansOf(size_t answer) const {
    if (rule_ != Rule::kGeometricMedian) return {};
    std::vector<double> medians = MedianOfCriteria(table_, answer);
    for (double& micro : medians) micro = InTenths(micro / 1e3);
    return medians;
  }

  const RoundReport report_;  // without an earlier pass, whose results ResultsOf would return
  const Rule rule_;
  const AggregateInput input_;
  const aggregate::ScoreTable table_;
  const aggregate::SameResults same_;
  const size_t winner_;
  const std::vector<aggregate::Score> scores_;
  const std::vector<HeldResult> results_;
};

void AddObjections(const RoundReport& report, Scoreboard& board) {
  const auto objects = [&](const std::string& judge) {
    return std::ranges::count(report.confidence.objections, judge, &JudgeRemark::judge) > 0;
  };
  for (size_t i = 0; i < board.judges.size(); ++i) {
    if (auto& cell = board.rows.front().cells[i]) cell->objects = objects(board.judges[i].name);
  }
  if (report.confidence.objections.empty()) return;
  for (const JudgeRemark& one : ScoresOfAnswer(report.proof, WinnerIn(*report.proof.aggregate))) {
    if (!objects(one.judge)) board.other_judges.push_back({one.judge, std::floor(one.points)});
  }
}

}  // namespace
}  // namespace board

std::string CriterionInWords(const std::string& name) {
  static const std::map<std::string, std::string> words = {
      {"factual_contradiction", "no false facts"},
      {"factual_fabrication", "no invented facts"},
      {"instruction_inconsistency", "follows the task"},
      {"context_inconsistency", "fits the context"},
      {"logical_inconsistency", "sound logic"}};
  return words.contains(name) ? words.at(name) : name;
}

std::vector<double> Scoreboard::Row::CountedScores() const {
  std::vector<double> scores;
  for (const std::optional<Cell>& cell : cells) {
    if (cell && cell->left_out == LeftOut::kNo) scores.push_back(cell->score);
  }
  return scores;
}

std::vector<double> MedianOfCriteria(const aggregate::ScoreTable& table, size_t answer) {
  std::vector<double> marks;
  for (const size_t judge : table.Counted(answer)) {
    for (size_t i = 0; i < table.criteria(); ++i) {
      marks.push_back(static_cast<double>(table.Mark(judge, answer, i)));
    }
  }
  std::vector<double> median = aggregate::GeometricMedian(marks, table.criteria());
  for (double& milli : median) milli = std::round(milli * 1e3);
  return median;
}

std::optional<Scoreboard> ScoreboardOf(const RoundReport& report) {
  const CheckedBundle& proof = report.proof;
  const std::vector<ReportedPart>& workers = report.of(Phase::kAnswer).parts;
  if (!report.judged() || workers.size() == 1 || KeepsFirstWinner(proof.reply) ||
      !SummaryOfAnswer(report)) {
    return std::nullopt;
  }
  Scoreboard made{.rule = proof.verdict.rule,
                  .column = board::ColumnOf(proof.verdict.rule),
                  .asked = workers.size()};
  for (const std::string& name : proof.roster.parameters().criteria) {
    made.criteria.push_back(CriterionInWords(name));
  }
  for (const ReportedPart& part : report.of(Phase::kSheet).parts) {
    const ReportedJudge* judge = OfMember(report.judges, part.member);
    made.judges.push_back({part.name});
    if (judge != nullptr)
      made.judges.back() = {part.name, true, judge->outlier, RanksOnly(*judge->sheet)};
  }
  for (const ReportedPart& part : workers) {
    if (OfMember(report.answers, part.member) == nullptr) made.absent.push_back(part.name);
  }
  const board::Contest contest(proof);
  made.steps = contest.Steps();
  made.rows = contest.Rows(made, report.confidence.objections);
  made.doubts = contest.Doubts(made.rows);
  made.open_criteria = made.rule == Rule::kGeometricMedian && !made.doubts.empty() &&
                       made.doubts.front().kind == Scoreboard::Step::Kind::kScore;
  board::AddObjections(report, made);
  return made;
}

}  // namespace decentd
