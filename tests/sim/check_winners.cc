// Claims about the winner and its level: under `majority`, with chosen members, and without judges.
#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "node/core/aggregate/support.h"
#include "node/core/candidates.h"
#include "node/core/points.h"
#include "node/proof/delivery.h"
#include "node/proof/reported_confidence.h"
#include "tests/sim/checkers.h"

namespace decentd::sim {
namespace {

// Sees each round once, when the first honest node has its record.
class RecordChecker : public Checker {
 public:
  using Checker::Checker;

  void OnPublished(const Node& node, const RoundId& round, const RoundEvent& event) override {
    const int64_t begin_ms = begin_ms_.try_emplace(round, world_.now_ms()).first->second;
    if (event.type != RoundEvent::Type::kCertified || !seen_.insert(round).second) return;
    const auto record = VerifyBundle(archive::ReadBundle(node.disk(), round).value_or(""),
                                     &world_.roster(), 0, world_.cluster().scheme());
    if (record.ok()) Judge(*record, world_.now_ms() - begin_ms);  // `Records` reports the others
  }

 protected:
  virtual void Judge(const CheckedBundle& record, int64_t duration_ms) = 0;

  static int CommonAnswers(const CheckedBundle& record) {
    return static_cast<int>(std::ranges::count_if(record.answers, [](const auto& slot) {
      const auto* answer = std::get_if<Answer>(&slot.second.payload);
      return answer != nullptr && answer->text == kCommonAnswer;
    }));
  }

 private:
  std::map<RoundId, int64_t> begin_ms_;
  std::set<RoundId> seen_;
};

class HonestMajority final : public RecordChecker {
 public:
  HonestMajority(const World& world, std::vector<Violation>* violations)
      : RecordChecker("a minority of bad models neither wins, stops nor delays a round (SPEC 8)",
                      world, violations) {}

 private:
  void Judge(const CheckedBundle& record, int64_t duration_ms) override {
    const std::string round = "round " + Short(record.round);
    if (!record.aggregate) return Fail(round + " has no winner");
    const Plan& plan = world_.plan();
    // Unless honest judges notice the lie, the honest answers must be in the set.
    const auto bad_workers = std::ranges::count_if(
        plan.bad_models, [&](int node) { return world_.roster().node(Index(node)).worker; });
    if (plan.models.judging != ModelPlan::Judging::kNotices &&
        CommonAnswers(record) <= bad_workers) {
      return;
    }
    // A faulty member can copy any essay. So if judges note no results, as many equal texts as make
    // a shared result are still one competitor, and a faulty sheet can break their tie with a lie.
    const bool copies_count =
        std::cmp_greater(CommonAnswers(record), aggregate::MinShared(record.roster));
    if (plan.models.judging == ModelPlan::Judging::kTies &&
        plan.parameters.rule == Rule::kMembersFirst && !copies_count) {
      return;
    }
    const bool is_final = 3 * CommonAnswers(record) > 2 * record.verdict.workers;
    if (plan.models.judging == ModelPlan::Judging::kPersuaded && !is_final) return;
    if (DeliveredAnswer(record).text != kCommonAnswer) Fail("a bad model wins " + round);
    if (ConfidenceOf(record).agreeing != CommonAnswers(record)) Fail("wrong support in " + round);
    // Persuaded judges object to the winner, so the nodes wait for a silent one.
    if (plan.models.judging == ModelPlan::Judging::kPersuaded) return;
    if (duration_ms >= plan.parameters.sheet.soft_ms) Fail(round + " waits for a deadline");
  }
};

class VerdictHasEvidence final : public RecordChecker {
 public:
  VerdictHasEvidence(const World& world, std::vector<Violation>* violations)
      : RecordChecker("the level and the losses agree with the sheets (SPEC 8)", world,
                      violations) {}

 private:
  void Judge(const CheckedBundle& record, int64_t) override {
    if (!record.aggregate) return;
    const AggregateResult& result = *record.aggregate;
    const std::string round = "round " + Short(record.round);
    for (size_t answer = 0; answer < result.support.size(); ++answer) {
      const bool has_no_rival = result.support[answer].size() == result.support.size();
      if (has_no_rival && result.losses[answer] == Loss::kOutvoted) {
        Fail("an answer with the same result outvotes another in " + round);
      }
      for (size_t other = 0; other < answer; ++other) {
        if (AllJudgesLink(*record.input, answer, other) &&
            !std::ranges::binary_search(result.support[answer], other)) {
          Fail("a result that all judges note gives no support in " + round);
        }
      }
    }
    const std::optional<ConfidenceLevel> level = ConfidenceOf(record).level;
    if (level >= ConfidenceLevel::kMedium && !IsBacked(record)) Fail("no backing in " + round);
    if (level != ConfidenceLevel::kHigh) return;
    for (const size_t one : result.support[result.ranking.front()]) {
      for (const size_t other : result.support[result.ranking.front()]) {
        if (!AreLinked(record, one, other)) Fail("high for different results in " + round);
      }
    }
  }

  // By more judges than can be faulty.
  static bool IsBacked(const CheckedBundle& record) {
    const auto backs = [&](const AggregateSheet& sheet) {
      const auto milli = [](const SheetEntry& one) {
        return Points(one, Reading::kOverall).milli();
      };
      const uint32_t of_winner = milli(sheet.entries[record.aggregate->ranking.front()]);
      return of_winner >= 10'000 &&
             milli(std::ranges::max(sheet.entries, {}, milli)) <= of_winner + 3'000;
    };
    return record.input->sheets.empty() || std::ranges::count_if(record.input->sheets, backs) >
                                               record.roster.panel_faulty(Phase::kSheet);
  }

  static bool AllJudgesLink(const AggregateInput& input, size_t one, size_t other) {
    const auto links = [&](const AggregateSheet& sheet) {
      const std::set<std::string> claims = ClaimsOfCopies(input, sheet, one);
      return claims.size() == 1 && !claims.contains("") &&
             claims == ClaimsOfCopies(input, sheet, other);
    };
    return !input.sheets.empty() && std::ranges::all_of(input.sheets, links);
  }

  // By equal texts, or by more judges than can be faulty. Any copy of an answer can stand for it.
  static bool AreLinked(const CheckedBundle& record, size_t one, size_t other) {
    const AggregateInput& input = *record.input;
    const auto links = [&](const AggregateSheet& sheet) {
      std::set<std::string> claims = ClaimsOfCopies(input, sheet, one);
      claims.erase("");
      return std::ranges::any_of(ClaimsOfCopies(input, sheet, other),
                                 [&](const std::string& claim) { return claims.contains(claim); });
    };
    return input.answers[one].result == input.answers[other].result ||
           std::ranges::count_if(input.sheets, links) > record.roster.panel_faulty(Phase::kSheet);
  }

  static std::set<std::string> ClaimsOfCopies(const AggregateInput& input,
                                              const AggregateSheet& sheet, size_t answer) {
    std::set<std::string> claims;
    for (size_t copy = 0; copy < input.answers.size(); ++copy) {
      if (input.answers[copy].result == input.answers[answer].result) {
        claims.insert(sheet.entries[copy].claim);
      }
    }
    return claims;
  }
};

class WithoutJudges final : public RecordChecker {
 public:
  WithoutJudges(const World& world, std::vector<Violation>* violations)
      : RecordChecker("exactly the rounds with enough equal answers are not judged (SPEC 8)", world,
                      violations) {}

 private:
  void Judge(const CheckedBundle& record, int64_t) override {
    if (record.verdict.outcome == Outcome::kCancelled) return;
    if (record.query.members.size() == 1 && record.query.candidates.empty()) {
      const bool lone = record.query.judges_optional && record.verdict.answer_count == 1;
      if (record.verdict.unjudged() != lone)
        Fail("round " + Short(record.round) + " of one member");
      return;
    }
    const Roster& all = world_.roster();
    const int faulty =
        std::max({all.f(), all.panel_faulty(Phase::kAnswer), all.panel_faulty(Phase::kSheet)});
    const int equal = CommonAnswers(record);
    const bool expected = record.query.judges_optional && equal > std::max(1, 2 * faulty) &&
                          2 * equal > record.verdict.answer_count;
    if (record.verdict.unjudged() != expected ||
        (expected && DeliveredAnswer(record).text != kCommonAnswer)) {
      Fail("round " + Short(record.round) + " with " + std::to_string(equal) + " equal answers");
    }
  }
};

class OnlyChosenMembers final : public RecordChecker {
 public:
  OnlyChosenMembers(const World& world, std::vector<Violation>* violations)
      : RecordChecker("only the chosen members answer and score (SPEC 1)", world, violations) {}

  void OnSaid(const Node& node, const AnyVerified& said) override {
    const auto* propose = std::get_if<Verified<Propose>>(&said);
    if (propose == nullptr || !world_.LeavesOut((*propose)->round, node.self())) return;
    Fail("a member that was not chosen proposes in round " + Short((*propose)->round));
  }

 private:
  void Judge(const CheckedBundle& record, int64_t) override {
    for (const auto* slots : {&record.answers, &record.sheets}) {
      for (const auto& [author, propose] : *slots) {
        if (IsCandidate(author) || !world_.LeavesOut(record.round, author)) continue;
        Fail("a member that was not chosen counts in round " + Short(record.round));
      }
    }
  }
};

}  // namespace

void AddWinnerCheckers(const World& world, std::vector<Violation>* violations, Checkers* out) {
  if (world.roster().Allows(Feature::kChosenMembers)) {
    out->push_back(std::make_unique<OnlyChosenMembers>(world, violations));
  }
  if (world.plan().parameters.version == kNewestRosterVersion) {
    out->push_back(std::make_unique<VerdictHasEvidence>(world, violations));
  }
  if (world.plan().models.agrees_permille == 0) return;
  out->push_back(std::make_unique<WithoutJudges>(world, violations));
  if (world.plan().bad_models.empty()) return;
  out->push_back(std::make_unique<HonestMajority>(world, violations));
}

}  // namespace decentd::sim
