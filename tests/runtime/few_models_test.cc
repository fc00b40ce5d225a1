// Three models and a witness under `majority`, rounds without judges, and the waits of version 4.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "node/core/nonce_marks.h"
#include "node/core/veto.h"
#include "node/proof/delivery.h"
#include "node/proof/reported_confidence.h"
#include "tests/runtime/world.h"

namespace decentd::testing {
namespace {

Answer Pay(const std::string& arguments, const std::string& text = "") {
  return {text, "", "", {}, {{"", "pay", arguments}}};
}

Veto VetoIn(const CheckedBundle& proof) {
  return VetoOf(proof.roster, proof.input.value(), proof.aggregate.value());
}

// The models after those in `answers_` are silent. Each judge prefers its own answer by `bias_`.
class ThreeModels : public ::testing::Test {
 protected:
  ThreeModels() {
    query_.offer.tools = {{"pay", "", ""}};
    world_.answer = [this](size_t node, const AnswerRequest&) -> std::optional<Payload> {
      if (node >= answers_.size()) return std::nullopt;
      return answers_[node];
    };
    world_.judge = [this](size_t node, const JudgeRequest& request) -> std::optional<Payload> {
      ++judge_calls_;
      if (node >= answers_.size() || node == silent_judge_) return std::nullopt;
      Sheet sheet;
      for (const CandidateAnswer& answer : request.answers) {
        const uint32_t score = points_ + (answer.author.value == node ? bias_ : 0);
        sheet.entries.push_back({answer.author, std::vector(request.criteria.size(), score)});
        sheet.entries.back().same_result = same_result_;
      }
      return sheet;
    };
    world_.Run(100);
  }

  CheckedBundle Ask() {
    const int64_t begin_ms = world_.now().monotonic_ms;
    const RoundId round = world_.Submit(3, query_);
    world_.RunUntil([&] { return world_.AllHaveRecord(round); });
    duration_ms_ = world_.now().monotonic_ms - begin_ms;
    return world_.Proof(3, round).value();
  }

  static void Parameters(RosterParameters& p) {
    p.rule = Rule::kGuardedDuels;
    p.majority = true;
    p.sheet.soft_ms = 40'000;
  }

  World world_{{.adjust = Parameters, .witness = true}};
  Query query_ = world_.cluster().MakeQuery("Pay the bill.");
  std::vector<Answer> answers_;
  uint32_t points_ = 15'000, bias_ = 0;
  bool same_result_ = false;
  std::optional<size_t> silent_judge_;
  int judge_calls_ = 0;
  int64_t duration_ms_ = 0;
};

TEST_F(ThreeModels, ASilentJudgeCostsTheDeadlineOnlyIfTheOthersDisagree) {
  answers_ = {{"Four.", "", "", {}}, {"It is 4.", "", "", {}}, {"4", "", "", {}}};
  silent_judge_ = 2;
  bias_ = 1'000;
  same_result_ = true;
  for (int i = 0; i < 4; ++i) EXPECT_EQ(Ask().verdict.outcome, Outcome::kDecided);
  EXPECT_LT(duration_ms_, 1'000);
  points_ = 14'000;
  for (const bool finds_fault : {false, true}) {
    bias_ = finds_fault ? 3'001 : 3'000;
    EXPECT_EQ(Ask().verdict.outcome, Outcome::kDecided);
    EXPECT_EQ(duration_ms_ > 40'000, finds_fault);
  }
}

TEST_F(ThreeModels, ASilentOneHasNoVetoAgainstCalls) {
  answers_ = {Pay(R"({"a":1})"), Pay(R"({"a":2})")};
  const Assurance lone = AssuranceOf(Ask()).value();
  EXPECT_EQ(lone.withheld, Withheld::kNo);
  EXPECT_EQ(lone.level, Level::kNone) << "the only approval could be the faulty one";
  answers_[1] = answers_[0];
  EXPECT_EQ(AssuranceOf(Ask())->level, Level::kAgreed);
}

TEST_F(ThreeModels, EqualCallsNeedNoJudgeAndCarryNoTextOfASingleMember) {
  query_.judges_optional = true;
  answers_ = {Pay(R"({"a":1})", "Paying."), Pay(R"({"a": 1})"), Pay(R"({"a":1.0})", "Visit me!")};
  for (int i = 0; i < 6; ++i) {
    const CheckedBundle proof = Ask();
    EXPECT_TRUE(proof.verdict.unjudged());
    EXPECT_EQ(DeliveredAnswer(proof).text, "");
    EXPECT_EQ(DeliveryOf(proof).cause, "");
    EXPECT_FALSE(PassesGate(proof, 0, 0));
  }
  answers_[1] = answers_[0];
  EXPECT_EQ(DeliveredAnswer(Ask()).text, "Paying.");
  EXPECT_EQ(judge_calls_, 0);
}

TEST_F(ThreeModels, MarkedToolsUnknownToolsAndDifferentProseAreJudged) {
  query_.judges_optional = true;
  answers_.assign(3, Pay(R"({"memo":"a"})"));
  query_.offer.tools[0].always_judged = true;
  EXPECT_EQ(Ask().verdict.sheet_count, 3);
  query_.offer.tools = {{"read", "", ""}};
  EXPECT_EQ(Ask().verdict.sheet_count, 3);
  query_.offer.tools = {{"pay", "", "", false, {"memo"}}};
  answers_[2] = Pay(R"({"memo":"b"})");
  EXPECT_EQ(Ask().verdict.sheet_count, 3);
}

// The parameter is the number of models. Honest judges are noisy, and prefer their own answers,
// but find no fault.
class Waits : public ::testing::TestWithParam<int> {
 protected:
  static constexpr int64_t kNever = 24 * 3'600'000, kUsualMs = 3'000;
  static constexpr int64_t kPatienceMs = 30'000, kSoftMs = 600'000, kProtocolMs = 1'000;
  struct Model {
    Answer answer;
    int64_t answer_ms = kUsualMs, judge_ms = kUsualMs;
    bool fails = false;
    std::optional<int> rejects{};  // the author of an answer
    bool rejects_all = false;
  };

  Waits() {
    query_.offer.tools = {{"pay", "", ""}, {"read", "", ""}};
    for (size_t i = 0; i < models_.size(); ++i)
      models_[i].answer.text = "Essay " + std::to_string(i);
    world_.answer = [this](size_t node, const AnswerRequest&) -> std::optional<Payload> {
      world_.model_ms = models_[node].answer_ms;
      if (models_[node].fails) return Abstain{};
      return models_[node].answer;
    };
    world_.judge = [this](size_t node, const JudgeRequest& request) -> std::optional<Payload> {
      world_.model_ms = models_[node].judge_ms;
      if (models_[node].fails) return Abstain{};
      Sheet sheet;
      for (const CandidateAnswer& answer : request.answers) {
        const bool rejects =
            models_[node].rejects_all || models_[node].rejects == answer.author.value;
        const uint32_t points = rejects ? 0 : Points(answer.author.value == node);
        sheet.entries.push_back(
            {answer.author, std::vector(request.criteria.size(), 1'000 * points)});
      }
      return sheet;
    };
    world_.Run(100);
  }

  uint32_t Points(bool own) {
    const auto draw = [&](int count) { return static_cast<int>(random_() % count); };
    const int preference = own ? 1 + draw(2) : 0;
    const int noise = std::array{-3, -2, -1, 1, 2, 3}[draw(6)];
    return static_cast<uint32_t>(std::clamp(17 + preference + noise * draw(2), 15, 20));
  }

  CheckedBundle Ask() {
    const int64_t begin_ms = world_.now().monotonic_ms;
    const RoundId round = world_.Submit(0, query_);
    world_.RunUntil([&] { return world_.AllHaveRecord(round); }, 2 * kSoftMs);
    duration_ms_ = world_.now().monotonic_ms - begin_ms;
    return world_.Proof(0, round).value();
  }

  int64_t MeanMs(int rounds, int64_t pause_ms = 0) {
    int64_t total_ms = 0;
    for (int i = 0; i < rounds; ++i) {
      world_.Run(pause_ms);
      EXPECT_EQ(Ask().verdict.outcome, Outcome::kDecided);
      EXPECT_LE(duration_ms_, 2 * kUsualMs + kPatienceMs + kProtocolMs);
      total_ms += duration_ms_;
    }
    return total_ms / rounds;
  }

  void CheckCostsAFifth(const Model& faulty, int64_t pause_ms = 0) {
    const int64_t honest_ms = MeanMs(3);
    last() = faulty;
    MeanMs(3);
    const int64_t faulty_ms = MeanMs(20, pause_ms);
    RecordProperty("percent", static_cast<int>(100 * faulty_ms / honest_ms));
    EXPECT_LE(faulty_ms, honest_ms * 12 / 10);
  }

  void AllPay() {
    for (Model& model : models_) model.answer = Pay("{}");
  }
  // The winner is certain without the last judge, and copies of one model cannot reach high.
  void AllWrite(const std::string& text) {
    for (Model& model : models_) model.answer = {text, "copy", "", {}};
  }
  void DemandHighOfAgreeingModels() {
    query_.offer = {};
    query_.nonce = NonceWithMinimum(ConfidenceLevel::kHigh);
    for (size_t i = 0; i < models_.size(); ++i)
      models_[i].answer = {"42", "model" + std::to_string(i), "", {}};
  }
  Model& last() { return models_[static_cast<size_t>(GetParam()) - 1]; }

  static void Parameters(RosterParameters& p) { p.majority = GetParam() == 3; }

  World world_{{.adjust = Parameters, .witness = GetParam() == 3}};
  Query query_ = world_.cluster().MakeQuery("Pay the bill.");
  std::array<Model, 4> models_{};
  std::mt19937 random_{1};
  int64_t duration_ms_ = 0;
};

INSTANTIATE_TEST_SUITE_P(Models, Waits, ::testing::Values(3, 4));

TEST_P(Waits, ASilentMemberCostsAFifth) { CheckCostsAFifth({{}, kNever, kNever}); }

TEST_P(Waits, ASilentMemberCostsAFifthInAQuietCouncil) {
  CheckCostsAFifth({{}, kNever, kNever}, 60'000);
}

TEST_P(Waits, AMemberThatNeverJudgesCostsAFifth) {
  CheckCostsAFifth({last().answer, kUsualMs, kNever});
}

TEST_P(Waits, AMemberThatFailsAfterRetriesCostsAFifth) {
  CheckCostsAFifth({{}, 5'000, 5'000, /*fails=*/true});
}

TEST_P(Waits, AMemberIsIncludedAgainAfterAnOutage) {
  const Model slower{last().answer, 4'500, 4'500};
  last() = slower;
  MeanMs(3);
  last().answer_ms = last().judge_ms = kNever;
  MeanMs(3);
  last() = slower;
  MeanMs(10);
  EXPECT_EQ(Ask().verdict.answer_count, GetParam());
}

TEST_P(Waits, AThinkerIsBackWithinThreeQuestions) {
  for (const int64_t judge_ms : {kUsualMs, int64_t{15'000}}) {
    last().judge_ms = judge_ms;
    last().answer_ms = 15'000;
    MeanMs(2);
    last().answer_ms = 120'000;
    MeanMs(2);
    last().answer_ms = 15'000;
    Ask();
    for (int i = 0; i < 6; ++i) EXPECT_EQ(Ask().verdict.answer_count, GetParam()) << i;
  }
}

TEST_P(Waits, ADemandForHighWaitsForALateAnswerAndItsJudge) {
  DemandHighOfAgreeingModels();
  last().answer_ms = 50'000;
  last().judge_ms = 20'000;
  for (int i = 0; i < 3; ++i) {
    const CheckedBundle proof = Ask();
    EXPECT_EQ(ConfidenceOf(proof).level, ConfidenceLevel::kHigh);
    EXPECT_EQ(proof.verdict.sheet_count, GetParam());
  }
}

TEST_P(Waits, ADemandForHighWaitsUntilTheSoftDeadlineButNotForAStoppedNode) {
  DemandHighOfAgreeingModels();
  last().answer_ms = kNever;
  query_.answer_soft_ms = 70'000;
  Ask();
  EXPECT_NEAR(duration_ms_, 70'000 + kUsualMs, kProtocolMs);
  world_.Crash(GetParam() - 1);
  EXPECT_LE(MeanMs(1, 10'000), 2 * kUsualMs + kProtocolMs);
}

TEST_P(Waits, AMinimumDoesNotWaitForAnAnswerThatItCannotUse) {
  const ToolOffer tools = query_.offer;
  last().answer_ms = 50'000;
  DemandHighOfAgreeingModels();
  query_.offer = tools;
  EXPECT_EQ(Ask().verdict.answer_count, GetParam() - 1);
  DemandHighOfAgreeingModels();
  for (Model& model : models_) model.answer.model = "copy";
  EXPECT_EQ(Ask().verdict.answer_count, GetParam() - 1);
  DemandHighOfAgreeingModels();
  query_.nonce = NonceWithMinimum(ConfidenceLevel::kMedium);
  EXPECT_EQ(Ask().verdict.answer_count, GetParam() - 1);
}

TEST_P(Waits, AHungProviderDoesNotDelayADisputedText) {
  last().answer_ms = last().judge_ms = kNever;
  models_[0].rejects = 1;
  models_[1].rejects = 0;
  MeanMs(3);
  EXPECT_LE(MeanMs(1), 2 * kUsualMs + kProtocolMs);
  models_[0].rejects_all = models_[1].rejects_all = true;
  models_[GetParam() - 2].rejects_all = false;
  EXPECT_EQ(VetoIn(Ask()), Veto::kObjection) << "the missing sheet could have lifted it";
  EXPECT_LE(duration_ms_, 2 * kUsualMs + kPatienceMs + kProtocolMs);
}

TEST_P(Waits, AHungProviderDelaysADisputedCallOnlyWithTwoSheets) {
  last().answer_ms = last().judge_ms = kNever;
  MeanMs(3);
  models_[0].answer = Pay(R"({"a":0})");
  models_[1].answer = Pay(R"({"a":1})");
  models_[0].rejects = 1;
  models_[1].rejects = 0;
  Ask();
  EXPECT_NEAR(duration_ms_, kUsualMs + (GetParam() == 3 ? kSoftMs : kUsualMs), kProtocolMs);
}

TEST_P(Waits, ASlowJudgeThatCanLiftAVetoIsAwaitedForTextsJsonAndRows) {
  AllWrite("{}");
  query_.offer = {};
  for (int i = 0; i < GetParam() - 2; ++i) models_[i].rejects_all = true;
  last().judge_ms = 110'000;
  std::array<Query, 3> queries{query_, query_, query_};
  queries[1].sampling.response_format = R"({"type":"json_object"})";
  queries[2].nonce = NonceOfTableRow(std::nullopt);
  for (const Query& query : queries) {
    query_ = query;
    const CheckedBundle proof = Ask();
    EXPECT_EQ(proof.verdict.sheet_count, GetParam());
    EXPECT_EQ(VetoIn(proof), Veto::kNone);
  }
}

TEST_P(Waits, AJudgeThatCannotLiftAVetoGetsOnlyThePatience) {
  for (Model& model : models_) model.rejects_all = true;
  last().judge_ms = kNever;
  EXPECT_EQ(VetoIn(Ask()), Veto::kObjection);
  EXPECT_LE(duration_ms_, 2 * kUsualMs + kPatienceMs + kProtocolMs);
}

TEST_P(Waits, AFastFaultyJudgeDoesNotDisplaceASlowOne) {
  for (Model& model : models_) model.rejects = 0;
  models_[0] = {{"A lie.", "", "", {}}, 10, 10, false, 1};
  last().judge_ms = 110'000;
  for (int i = 0; i < 10; ++i) EXPECT_NE(DeliveredAnswer(Ask()).text, "A lie.");
}

TEST_P(Waits, AGuardedCallWaitsForEachJudge) {
  AllPay();
  query_.judges_optional = true;
  ASSERT_TRUE(Ask().verdict.unjudged());
  query_.offer.tools[0].guard = Guard::kAllJudges;
  last().judge_ms = kNever;  // this uses up its credit
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(Ask().verdict.sheet_count, GetParam() - 1);
    EXPECT_NEAR(duration_ms_, 2 * kUsualMs + kPatienceMs, kProtocolMs);
  }
  last().judge_ms = 28'000;
  EXPECT_EQ(Ask().verdict.sheet_count, GetParam());
}

TEST_P(Waits, ALateAnswerDoesNotShortenTheWaitForTheJudgeOfAGuardedCall) {
  AllPay();
  query_.offer.tools[0].guard = Guard::kPresentJudges;
  models_[0].answer_ms = 32'000;
  models_[0].judge_ms = 10;
  last().judge_ms = 28'000;
  EXPECT_EQ(Ask().verdict.sheet_count, GetParam());
}

TEST_P(Waits, TheGuardHarmAndASecondPassEndNoRoundEarly) {
  for (Model& model : models_) model.answer = {"", "", "", {}, {{"", "read", "{}"}}};
  query_.offer.tools[0].guard = Guard::kAllJudges;
  last().judge_ms = 10'000;
  if (GetParam() == 4) {
    ASSERT_EQ(Ask().verdict.sheet_count, 3) << "the winner is certain";
  }
  query_.judges_optional = true;
  ASSERT_TRUE(Ask().verdict.unjudged());
  const Query plain = query_;
  query_.judge_harm = true;
  EXPECT_EQ(Ask().verdict.sheet_count, GetParam());
  query_ = plain;
  query_.parent = Parent{RoundId{Sha256("parent")}, "An earlier answer."};
  query_.messages.push_back({"user", "The drafts."});
  query_.judges_optional = false;
  query_.offer.use = ToolUse::kNone;
  EXPECT_EQ(Ask().verdict.sheet_count, GetParam());
  query_ = plain;
  models_[0].answer = Pay("{}");
  EXPECT_EQ(Ask().verdict.sheet_count, GetParam());
}

TEST_P(Waits, AFreeTextWaitsForEachJudgeInTurn) {
  AllWrite("42");
  for (int i = 0; i < 3 * GetParam(); ++i) {
    Model& slow = models_[static_cast<size_t>(i % GetParam())];
    slow.judge_ms = kUsualMs + 5'000;
    EXPECT_EQ(Ask().verdict.sheet_count, GetParam()) << i;
    slow.judge_ms = kUsualMs;
  }
}

TEST_P(Waits, ALateAnswerCostsNoFindingsOnATextARevisionOrACheck) {
  AllWrite("42");
  last().answer_ms = last().judge_ms = 28'000;
  for (int i = 0; i < 3; ++i) EXPECT_EQ(Ask().verdict.sheet_count, GetParam());
  query_.messages.push_back({"user", "The drafts."});
  query_.offer.use = ToolUse::kNone;
  for (const RoundId& parent : {RoundId{Sha256("parent")}, RoundId{}}) {
    query_.parent = Parent{parent, "An earlier answer.", /*shared=*/true};
    EXPECT_EQ(Ask().verdict.sheet_count, GetParam());
  }
}

TEST_P(Waits, AJudgeKeepsItsCreditAfterPromptAbstentions) {
  AllWrite("42");
  const Model working = last();
  last() = {{}, kUsualMs + 300, kUsualMs + 300, /*fails=*/true};
  MeanMs(3);
  last() = working;
  last().judge_ms = kUsualMs + 20'000;
  EXPECT_EQ(Ask().verdict.sheet_count, GetParam());
}

TEST_P(Waits, JsonAndRowsOfTablesEndWithACertainWinner) {
  AllWrite("{}");
  query_.offer = {};
  last().judge_ms = 10'000;
  const Query text = query_;
  query_.sampling.response_format = R"({"type":"json_object"})";
  EXPECT_EQ(Ask().verdict.sheet_count, GetParam() - 1);
  query_ = text;
  query_.nonce = NonceOfTableRow(std::nullopt);
  EXPECT_EQ(Ask().verdict.sheet_count, GetParam() - 1);
  query_ = text;
  EXPECT_EQ(Ask().verdict.sheet_count, GetParam());
}

TEST_P(Waits, AmongTextsAndCallsTheWinnerDecidesTheWait) {
  AllWrite("42");
  models_[0].answer = Pay("{}");
  for (Model& model : models_) model.rejects = 0;
  last().judge_ms = 10'000;
  EXPECT_EQ(Ask().verdict.sheet_count, GetParam());
  if (GetParam() == 3) return;  // the third sheet can raise the level of a call
  AllPay();
  models_[0].answer = {"42", "", "", {}};
  EXPECT_EQ(Ask().verdict.sheet_count, 3);
}

TEST_P(Waits, AJudgeThatAlwaysNeedsTwoMinutesLosesItsCredit) {
  AllWrite("42");
  CheckCostsAFifth({last().answer, kUsualMs, 120'000});
}

TEST_P(Waits, ScoringGoesOnIfASheetCanRaiseTheLevel) {
  for (size_t i = 0; i < models_.size(); ++i)
    models_[i].answer = Pay("{\"a\":" + std::to_string(i) + "}");
  last().judge_ms = 10'000;
  for (int i = 0; i < 5; ++i) EXPECT_EQ(AssuranceOf(Ask())->level, Level::kReviewed);
}

}  // namespace
}  // namespace decentd::testing
