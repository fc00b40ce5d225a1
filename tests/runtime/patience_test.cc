// Claims of docs/internals/adr/0019-patience.md, in councils of four with a scripted time for each member.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <random>

#include "tests/codec/test_cluster.h"
#include "tests/runtime/scripted_waiting.h"

namespace decentd {
namespace {

// The time until a member delivers in a phase, in milliseconds. Nothing: never.
using Delay = std::function<std::optional<int64_t>(int question, Phase phase)>;

class PatienceTest : public ::testing::Test {
 protected:
  static constexpr NodeIndex kSlow{3};

  // Three members need `usual_ms` for each phase. Returns how much longer the question takes
  // because of the fourth.
  int64_t Ask(const Delay& delay, int64_t usual_ms = 3'000) {
    const RoundId round{Sha256(std::to_string(++questions_))};
    NodeSet missing;
    missing.Add(kSlow);
    int64_t waited = 0;
    included_ = true;
    for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
      patience_.OnStarted(round, phase, now_);
      const std::optional<int64_t> needs = delay(questions_, phase);
      const bool on_time = needs && *needs <= usual_ms;
      if (on_time) patience_.OnDelivery(round, phase, kSlow, now_ + *needs);
      for (uint16_t i = 0; i < 3; ++i) {
        patience_.OnDelivery(round, phase, NodeIndex{i}, now_ + usual_ms);
      }
      const int64_t started = now_;
      now_ += usual_ms;
      if (on_time) {
        patience_.OnEnded(round, phase, false, now_);
        continue;
      }
      const int64_t end = patience_.EndMs(round, phase, missing, now_);
      const bool delivered = needs && started + *needs <= end;
      const int64_t closed = delivered ? started + *needs : end;
      waited += closed - now_;
      now_ = closed;
      if (delivered) patience_.OnDelivery(round, phase, kSlow, now_);
      patience_.OnEnded(round, phase, !delivered, now_);
      included_ = included_ && delivered;
    }
    patience_.Forget(round);
    return waited;
  }

  // Three judges decide the winner. Returns how much longer the fourth one delays the round.
  int64_t JudgeWithCertainWinner(std::optional<int64_t> needs_ms, int64_t usual_ms) {
    const RoundId round{Sha256(std::to_string(++questions_))};
    NodeSet all, missing;
    for (uint16_t i = 0; i < 4; ++i) all.Add(NodeIndex{i});
    missing.Add(kSlow);
    patience_.OnStarted(round, Phase::kSheet, now_);
    const int64_t gate = now_ += usual_ms;
    now_ = patience_.EndMs(round, Phase::kSheet, missing, now_, /*certain=*/true);
    const bool delivered = needs_ms && gate - usual_ms + *needs_ms <= now_;
    if (delivered) {
      now_ = gate - usual_ms + *needs_ms;
      patience_.OnDelivery(round, Phase::kSheet, kSlow, now_);
      missing = NodeSet();
    }
    NodeSet usable = all;
    missing.ForEach([&](NodeIndex node) { usable.Remove(node); });
    patience_.OnEnded(round, Phase::kSheet, !delivered, now_, all, usable);
    patience_.Forget(round);
    return now_ - gate;
  }

  static Delay Always(std::optional<int64_t> ms) {
    return [ms](int, Phase) { return ms; };
  }

  const testing::TestCluster cluster_{4};
  testing::ScriptedWaiting patience_{cluster_.roster()};
  int64_t now_ = 0;
  int questions_ = 0;
  bool included_ = false;  // the fourth member, in both phases of the last question
};

TEST_F(PatienceTest, ASilentMemberCostsAMinuteInTotal) {
  int64_t waited = 0;
  for (int i = 0; i < 10; ++i) waited += Ask(Always(std::nullopt));
  EXPECT_EQ(waited, 60'000);
}

TEST_F(PatienceTest, AMemberThatAnswersButNeverScoresCostsAMinuteInTotal) {
  int64_t waited = 0;
  for (int i = 0; i < 20; ++i) {
    waited += Ask([](int, Phase phase) {
      return phase == Phase::kAnswer ? std::optional<int64_t>(2'000) : std::nullopt;
    });
  }
  EXPECT_LE(waited, 60'000 + now_ / 20);
}

TEST_F(PatienceTest, LaterASilentMemberCostsATwentiethOfTheTime) {
  for (int i = 0; i < 10; ++i) Ask(Always(std::nullopt));
  const int64_t begin = now_;
  int64_t waited = 0;
  while (now_ < begin + 24 * 3'600'000) waited += Ask(Always(std::nullopt));
  EXPECT_GT(waited, 0) << "the member may work again";
  EXPECT_LE(waited, (now_ - begin) / 20 + 30'000);
}

TEST_F(PatienceTest, AnHonestSlowMemberIsIncluded) {
  int included = 0;
  for (int i = 0; i < 100; ++i) {
    Ask([](int question, Phase phase) {
      return phase == Phase::kAnswer ? 10'000 + question * 7919 % 5'000 : 4'000;
    });
    included += included_;
  }
  EXPECT_GE(included, 90);
}

TEST_F(PatienceTest, AQuestionWaitsForOneMemberNoLongerThanTheMaximum) {
  for (int i = 0; i < 100; ++i) {
    // Slow on purpose: as late as the others have waited before, in both phases.
    EXPECT_LE(Ask(Always(25'000)), 30'000);
  }
}

// It delivers so rarely that the others nearly lose their patience.
TEST_F(PatienceTest, AMemberThatDeliversSometimesCostsLessThanOneThatIsSlow) {
  int64_t waited = 0;
  for (int i = 0; i < 100; ++i) {
    waited += Ask([](int question, Phase) -> std::optional<int64_t> {
      return question % 2 == 0 ? std::optional<int64_t>(0) : std::nullopt;
    });
  }
  EXPECT_LE(waited, 100 * 30'000 / 3);
}

TEST_F(PatienceTest, AMemberThatWorksAgainIsIncludedAgain) {
  for (int i = 0; i < 20; ++i) Ask(Always(std::nullopt));
  int questions = 0;
  while (!included_ && ++questions < 1'000) Ask(Always(10'000));
  EXPECT_LE(now_, 30 * 60'000);
  for (int i = 0; i < 10; ++i) {
    Ask(Always(10'000));
    EXPECT_TRUE(included_) << i;
  }
}

TEST_F(PatienceTest, ALongSilenceIsForgottenAfterSomeDeliveries) {
  Ask(Always(5'000));
  for (int i = 0; i < 2'000; ++i) Ask(Always(std::nullopt));
  for (int i = 0; i < 50; ++i) Ask(Always(0));
  Ask(Always(17'000));
  EXPECT_TRUE(included_);
}

TEST_F(PatienceTest, AMemberThatDeliversGetsTheMaximum) {
  for (const Phase slow : {Phase::kAnswer, Phase::kSheet}) {
    for (int i = 0; i < 50; ++i) Ask(Always(3'000));
    EXPECT_EQ(Ask([&](int, Phase phase) { return phase == slow ? 33'000 : 3'000; }), 30'000);
    EXPECT_TRUE(included_);
  }
}

TEST_F(PatienceTest, AfterAnOutageAMemberGetsItsUsualTime) {
  for (int i = 0; i < 20; ++i) Ask(Always(3'500));
  for (int i = 0; i < 2; ++i) Ask(Always(std::nullopt));
  Ask(Always(3'500));  // the waits have used up its credit, so it can miss this question
  for (int i = 0; i < 10; ++i) {
    Ask(Always(3'500));
    EXPECT_TRUE(included_) << i;
  }
}

TEST_F(PatienceTest, AThinkerMissesFewerOrdinaryQuestionsThanHardOnes) {
  for (int hard = 1; hard <= 20; ++hard) {
    for (int i = 0; i < 1 + hard % 7; ++i) Ask(Always(15'000));
    for (int i = 0; i < hard; ++i) Ask(Always(120'000));
    int missed = 0;
    for (int i = 0; i < 30; ++i) {
      Ask(Always(15'000));
      missed += !included_;
    }
    EXPECT_LT(missed, hard);
  }
}

TEST_F(PatienceTest, AThinkerWithVaryingTimesKeepsItsPlace) {
  std::mt19937 random(1);
  int ordinary = 0, missed = 0;
  for (int i = 0; i < 2'000; ++i) {
    const bool hard = i > 0 && random() % 5 == 0;
    const int64_t answer_ms = hard ? 120'000 : static_cast<int64_t>(2'000 + random() % 23'000);
    Ask([&](int, Phase phase) { return phase == Phase::kAnswer ? answer_ms : 3'000; });
    ordinary += !hard;
    missed += !hard && !included_;
  }
  EXPECT_LE(missed, ordinary / 9);
}

TEST_F(PatienceTest, AHungThinkerIsRetriedMoreAndMoreRarely) {
  Ask(Always(15'000));
  int64_t waited = 0;
  for (int i = 0; i < 100; ++i) waited += Ask(Always(std::nullopt));
  RecordProperty("waited_ms", static_cast<int>(waited));
  EXPECT_LE(waited, 8 * 30'000);
}

TEST(RetriesTest, ConcurrentMissesCountOnceAndDeliveriesBeyondTheMaximumNotAtAll) {
  const WaitLimits limits{3'000, 30'000, 30'000};
  Patience patience;
  patience.OnDelivery(Phase::kAnswer, 12'000, limits);
  for (int i = 0; i < 16; ++i) patience.OnMissed(Phase::kAnswer, limits, 30'000, 30'000, false);
  patience.OnDelivery(Phase::kAnswer, 31'000, limits);
  EXPECT_EQ(patience.AllowedMs(Phase::kAnswer, limits), 0);
  patience.OnMissed(Phase::kAnswer, limits, 0, 0, false);
  EXPECT_EQ(patience.AllowedMs(Phase::kAnswer, limits), 24'000);
}

TEST_F(PatienceTest, ALongWaitForAnAnswerLeavesTimeForFastScores) {
  const RoundId round{Sha256("long")};
  NodeSet missing;
  missing.Add(kSlow);
  patience_.OnStarted(round, Phase::kAnswer, 0);
  EXPECT_EQ(patience_.EndMs(round, Phase::kAnswer, missing, 100'000), 400'000);
  patience_.OnDelivery(round, Phase::kAnswer, kSlow, 300'000);
  patience_.OnEnded(round, Phase::kAnswer, false, 300'000);
  patience_.OnStarted(round, Phase::kSheet, 300'000);
  EXPECT_EQ(patience_.EndMs(round, Phase::kSheet, missing, 305'000), 335'000);
}

// Two of seven members are late. One of them needs longer, and was silent before.
TEST(PatienceOfSevenTest, AMemberDoesNotPayForTheWaitsForOthers) {
  constexpr NodeIndex kLate{5}, kLater{6};
  const testing::TestCluster cluster{7};
  testing::ScriptedWaiting patience{cluster.roster()};
  int64_t now = 0;
  bool included = false;
  for (int question = 0; !included && now < 30 * 60'000; ++question) {
    const RoundId round{Sha256(std::to_string(question))};
    const bool silent = question < 20;
    patience.OnStarted(round, Phase::kAnswer, now);
    const int64_t gate = now += 3'000;
    NodeSet missing;
    missing.Add(kLate);
    missing.Add(kLater);
    patience.EndMs(round, Phase::kAnswer, missing, now);
    now += 10'000;
    patience.OnDelivery(round, Phase::kAnswer, kLate, now);
    missing.Remove(kLate);
    const int64_t end = patience.EndMs(round, Phase::kAnswer, missing, now);
    included = !silent && end >= gate + 20'000;
    now = std::max(now, end);
    patience.OnEnded(round, Phase::kAnswer, !included, now);
    patience.Forget(round);
  }
  EXPECT_TRUE(included);
}

TEST_F(PatienceTest, ASilentMemberCostsATwentiethOfTheTimeInASlowCouncilToo) {
  for (int i = 0; i < 10; ++i) Ask(Always(std::nullopt), 60'000);
  const int64_t begin = now_;
  int64_t waited = 0;
  while (now_ < begin + 24 * 3'600'000) waited += Ask(Always(std::nullopt), 60'000);
  EXPECT_LE(waited, (now_ - begin) / 20 + 180'000);
}

TEST_F(PatienceTest, ThePaceSaysHowOftenAMemberHasNotCountedRecently) {
  NodeSet all, usable;
  for (uint16_t i = 0; i < 4; ++i) all.Add(NodeIndex{i});
  for (uint16_t i = 0; i < 3; ++i) usable.Add(NodeIndex{i});
  const auto count = [&](const NodeSet& counted) {
    patience_.OnEnded(RoundId{}, Phase::kSheet, false, now_, all, counted);
    return *patience_.PaceOf(kSlow).missed_sheets;
  };
  EXPECT_FALSE(patience_.PaceOf(kSlow).missed_sheets);
  EXPECT_EQ(count(all), 0);
  EXPECT_EQ(count(usable), 0.5);
  for (int i = 0; i < 1'000; ++i) count(all);
  for (int i = 0; i < 20; ++i) count(usable);
  EXPECT_GT(count(usable), 0.5);
}

TEST_F(PatienceTest, AJudgeThatIsNotNeededDelaysNothingAndIsStillIncludedLater) {
  JudgeWithCertainWinner(3'000, 500);  // a new member has a moment
  for (int i = 0; i < 200; ++i) EXPECT_EQ(JudgeWithCertainWinner(3'000, 500), 0);
  EXPECT_FALSE(patience_.PaceOf(kSlow).missed_sheets);
  Ask(Always(3'000), 500);
  EXPECT_TRUE(included_);
}

TEST_F(PatienceTest, AJudgeThatIsNotNeededIsStillIncludedIfOtherNodesEndTheWaits) {
  for (int i = 0; i < 200; ++i) {
    const RoundId round{Sha256(std::to_string(++questions_))};
    NodeSet missing;
    missing.Add(kSlow);
    patience_.OnStarted(round, Phase::kSheet, now_);
    now_ += 500;
    now_ = std::min(now_ + 990, patience_.EndMs(round, Phase::kSheet, missing, now_, true));
    patience_.OnEnded(round, Phase::kSheet, /*in_vain=*/true, now_);
    patience_.Forget(round);
  }
  Ask(Always(3'000), 500);
  EXPECT_TRUE(included_);
}

TEST_F(PatienceTest, IfTheWinnerIsCertainAFastJudgeHasAMoment) {
  for (int i = 0; i < 20; ++i) Ask(Always(600), 500);
  EXPECT_EQ(JudgeWithCertainWinner(600, 500), 100);
  for (int i = 0; i < 5; ++i) JudgeWithCertainWinner(std::nullopt, 500);
  EXPECT_EQ(patience_.PaceOf(kSlow).missed_sheets, 0);
  int64_t waited = 0;
  for (int i = 0; i < 100; ++i) waited += JudgeWithCertainWinner(std::nullopt, 500);
  EXPECT_LE(waited, 10'000);
  EXPECT_GT(patience_.PaceOf(kSlow).missed_sheets, 0);
}

TEST_F(PatienceTest, AnAnswerThatPrecedesThePhaseHasNoDuration) {
  const auto deliver = [&](int64_t received_ms) {
    const RoundId round{Sha256(std::to_string(++questions_))};
    patience_.OnNotice({round, Phase::kAnswer},
                       {.type = Notice::Type::kAnswerReceived, .node = kSlow}, received_ms);
    patience_.OnStarted(round, Phase::kAnswer, 20);
    patience_.OnDelivery(round, Phase::kAnswer, kSlow, 30);
    return patience_.PaceOf(kSlow).answer_ms;
  };
  EXPECT_EQ(deliver(10), std::nullopt);
  EXPECT_EQ(deliver(25), 5);
}

TEST_F(PatienceTest, SlowCouncilsWaitLonger) {
  EXPECT_EQ(Ask(Always(std::nullopt), /*usual_ms=*/60'000), 180'000);
}

}  // namespace
}  // namespace decentd
