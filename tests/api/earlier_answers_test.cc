#include "node/api/ask/earlier_answers.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "node/api/ask/pdf_conversions.h"
#include "node/api/json_request.h"
#include "node/api/round_result.h"
#include "tests/api/fake_council.h"
#include "tests/api/fake_exchange.h"
#include "tests/codec/test_cluster.h"
#include "tests/proof/bundle_maker.h"

namespace decentd {
namespace {

// Counts how often each proof is read.
class CountedProofs : public FakeCouncil {
 public:
  absl::StatusOr<std::string> GetBundle(const RoundId& round) override {
    ++reads[round];
    return FakeCouncil::GetBundle(round);
  }
  std::map<RoundId, int> reads;
};

class RoundsOfRequestTest : public ::testing::Test {
 protected:
  // `bytes`: the size of the proof that the round's summary states.
  RoundId Store(testing::BundleOptions options = {}, uint64_t bytes = 0) {
    options.question += std::to_string(++count_);
    const testing::BundleMaker maker(cluster_, std::move(options));
    council_.AddRound(maker.round(), RoundSummary::State::kDecided);
    RoundSummary summary = *council_.GetRound(maker.round());
    summary.cluster_id = cluster_.roster().cluster_id();
    summary.bundle_bytes = bytes;
    council_.SetSummary(summary);
    council_.SetBundle(maker.round(), EncodeBundle(maker.Make()));
    return maker.round();
  }

  const testing::TestCluster cluster_{4};
  CountedProofs council_;
  Workers workers_;
  Proofs proofs_{council_, workers_};
  EarlierAnswers caches_;
  const RoundsOfRequest::Sources sources_{council_, proofs_, caches_, [] {}};
  int count_ = 0;
};

TEST_F(RoundsOfRequestTest, ARequestReadsEachRoundOnce) {
  testing::BundleOptions without_answers;
  without_answers.abstaining_workers = {0, 1, 2, 3};
  const RoundId decided = Store(), failed = Store(without_answers);
  const RoundId damaged = Store(), previous = Store();
  council_.SetBundle(damaged, "no proof");
  RoundsOfRequest request;
  for (int repetition = 0; repetition < 3; ++repetition) {
    EXPECT_NE(request.Proof(sources_, previous), nullptr);
    for (const RoundId& round : {decided, failed, damaged, previous}) {
      const bool has_answer = round == decided || round == previous;
      EXPECT_EQ(request.Noted(sources_, round).has_value(), has_answer);
      EXPECT_EQ(request.Answer(sources_, round) != nullptr, has_answer);
      EXPECT_EQ(request.Answer(sources_, ApprovedId(round)), nullptr);
    }
  }
  const std::map<RoundId, int> once{{decided, 1}, {failed, 1}, {damaged, 1}, {previous, 1}};
  EXPECT_EQ(council_.reads, once);

  RoundsOfRequest next;
  EXPECT_NE(next.Answer(sources_, decided), nullptr);
  EXPECT_EQ(next.Answer(sources_, failed), nullptr);
  EXPECT_FALSE(next.Noted(sources_, failed));
  EXPECT_EQ(council_.reads, once);
}

TEST_F(RoundsOfRequestTest, ARepeatedRequestContinuesBeyondTheLimitOfStoredRounds) {
  constexpr uint64_t kHalf = RoundsOfRequest::kMaxBytes / 2;
  const std::vector rounds{Store({}, kHalf), Store({}, kHalf), Store({}, kHalf)};
  const auto status_of_request = [&] {
    RoundsOfRequest request;
    try {
      for (const RoundId& round : rounds) EXPECT_TRUE(request.Noted(sources_, round));
    } catch (const Refused& refused) {
      return refused.error.status;
    }
    return 200;
  };
  EXPECT_EQ(status_of_request(), 503);
  EXPECT_EQ(council_.reads.size(), 2U);
  EXPECT_EQ(status_of_request(), 200);
  for (const RoundId& round : rounds) EXPECT_EQ(council_.reads[round], 1);
}

TEST_F(RoundsOfRequestTest, ManyStoredRoundsLeaveTheSharedWorkers) {
  constexpr uint64_t kHalf = RoundsOfRequest::kQuickBytes / 2;
  const std::vector rounds{Store({}, kHalf), Store({}, kHalf), Store({}, kHalf)};
  council_.SetBundle(rounds.front(), "no proof");  // so that no cache has it
  std::promise<std::thread::id> last_thread;
  PdfConversions slow;
  slow.Run(std::make_shared<FakeExchange>(HttpRequest()), [&](const RequestAttempt& attempt) {
    for (const RoundId& round : rounds) {
      attempt.rounds.Answer({council_, proofs_, caches_, attempt.before_slow_step}, round);
    }
    last_thread.set_value(std::this_thread::get_id());
  });
  EXPECT_NE(last_thread.get_future().get(), std::this_thread::get_id());
  for (const RoundId& round : rounds) EXPECT_EQ(council_.reads[round], 1);
}

TEST_F(RoundsOfRequestTest, TheReferencedAnswersAreLimited) {
  constexpr size_t kAnswerBytes = 12 << 20;
  RoundsOfRequest request;
  const auto refer = [&] {
    const RoundId round = Store();
    caches_.answers.Add(round, {{"assistant", std::string(kAnswerBytes, 'a')}}, kAnswerBytes);
    return request.Answer(sources_, round);
  };
  EXPECT_NE(refer(), nullptr);
  EXPECT_NE(refer(), nullptr);
  EXPECT_THROW(refer(), Refused);
}

}  // namespace
}  // namespace decentd
