#include "tools/drill/copier.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <utility>

#include "tests/codec/test_cluster.h"

namespace decentd::drill {
namespace {

using decentd::testing::TestCluster;
using ::testing::ElementsAre;

const RoundId kRound{Sha256("round")};

class Node final : public LinkReceiver {
 public:
  void OnLinkUp(NodeIndex) override {}
  void OnLinkDown(NodeIndex) override {}
  void OnFrame(NodeIndex, peer::v1::Frame) override { ++frames; }
  int frames = 0;
};

class CopierTest : public ::testing::Test {
 protected:
  void Receive(int author, Payload payload, Phase phase = Phase::kAnswer) {
    const Propose propose{kRound, phase, std::move(payload)};
    peer::v1::Frame frame;
    ToProto(cluster_.Sign(author, propose), frame.mutable_envelopes()->add_envelopes());
    receiver_->OnFrame(NodeIndex{static_cast<uint16_t>(author)}, std::move(frame));
  }
  std::future<std::variant<Answer, Abstain>> AskForAnswer() {
    auto promise = std::make_shared<std::promise<std::variant<Answer, Abstain>>>();
    copier_->Answer({kRound, {}, {}}, [promise](auto result) { promise->set_value(result); });
    return promise->get_future();
  }

  const TestCluster cluster_{4};
  Node node_;
  std::unique_ptr<Copier> copier_ = std::make_unique<Copier>(cluster_.roster());
  std::unique_ptr<LinkReceiver> receiver_ = copier_->ListenBefore(node_);
};

TEST_F(CopierTest, CopiesTheFirstAnswer) {
  auto before = AskForAnswer();
  Receive(1, Answer{"The first.", "m", "stop", {}});
  Receive(2, Answer{"The second.", "m", "stop", {}});
  EXPECT_EQ(std::get<Answer>(before.get()).text, "The firsu.");
  EXPECT_EQ(std::get<Answer>(AskForAnswer().get()).text, "The firsu.");
  EXPECT_EQ(node_.frames, 2) << "the node must receive all frames";
}

TEST_F(CopierTest, DoesNotCopyAnAbstention) {
  auto answer = AskForAnswer();
  Receive(0, Abstain{AbstainReason::kModelFailed, ""});
  Receive(1, Answer{"Something.", "m", "stop", {}});
  EXPECT_EQ(std::get<Answer>(answer.get()).text, "Somethinh.");
}

TEST_F(CopierTest, PrefersItsCopy) {
  Receive(0, Answer{"In 1648.", "m", "stop", {}});
  std::promise<std::variant<Judgement, Abstain>> sheet;
  copier_->Judge({kRound, {}, {{{0}, {}, "In 1648."}, {{3}, {}, "In 1649."}}, {"criterion"}},
                 [&](auto result) { sheet.set_value(result); });
  const Judgement judgement = std::get<Judgement>(sheet.get_future().get());
  EXPECT_THAT(judgement.entries.at(0).scores, ElementsAre(0));
  EXPECT_THAT(judgement.entries.at(1).scores, ElementsAre(20'000));
}

TEST_F(CopierTest, CallsEndWithTheirRoundAndWithTheNode) {
  auto cancelled = AskForAnswer();
  copier_->Cancel(kRound);
  EXPECT_EQ(std::get<Abstain>(cancelled.get()).reason, AbstainReason::kModelFailed);
  AnswerRequest other;
  other.round = RoundId{Sha256("another round")};
  std::promise<std::variant<Answer, Abstain>> stopped;
  copier_->Answer(other, [&](auto result) { stopped.set_value(result); });
  copier_.reset();
  EXPECT_EQ(std::get<Abstain>(stopped.get_future().get()).reason, AbstainReason::kShuttingDown);
}

}  // namespace
}  // namespace decentd::drill
