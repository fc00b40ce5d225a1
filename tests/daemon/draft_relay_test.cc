#include "node/daemon/draft_relay.h"

#include <gtest/gtest.h>

namespace decentd {
namespace {

class DraftRelayTest : public testing::Test {
 protected:
  static constexpr NodeIndex kWatcher{0}, kMember{1}, kStranger{2};
  using Role = DraftRelay::Role;

  DraftRelayTest() {
    watcher_->SendWith([&](NodeIndex, const auto& bytes, NoticeOrder order) {
      EXPECT_EQ(order, NoticeOrder::kBeforeEnvelopes);
      return member_->Receive(kWatcher, bytes);
    });
    member_->SendWith([&](NodeIndex, const auto& bytes, NoticeOrder) {
      return watcher_->Receive(sender_, bytes);
    });
    board_->Expect(round_);
    watcher_->Request(round_, kMember, Role::kSolo);
    write_ = member_->WithWatchers(round_, Role::kSolo, nullptr);
  }

  const RoundId round_{Sha256("round")};
  const std::shared_ptr<DraftBoard> board_ = std::make_shared<DraftBoard>();
  const std::shared_ptr<DraftRelay> watcher_ = std::make_shared<DraftRelay>(board_, NodeSet()),
                                    member_ = std::make_shared<DraftRelay>(nullptr, NodeSet());
  std::vector<std::string> shown_;
  SoloState solo_;
  const std::unique_ptr<Subscription> watching_ = board_->Watch(round_, [&](const Draft& draft) {
    shown_.push_back(draft.answer->text);
    solo_ = *draft.solo;
  });
  NodeIndex sender_ = kMember;
  TextSoFar write_;
};

TEST_F(DraftRelayTest, ShowsOnlyTheMembersWholeTextUntilItsAnswer) {
  write_({"early"});
  RoundEvent event;
  watcher_->OnEvent(round_, event);
  write_({"early words"});
  sender_ = kStranger;
  write_({"early words of another"});
  sender_ = kMember;
  write_({"early words of another after a gap"});
  write_({"\xff"});
  write_({"again"});
  event.type = RoundEvent::Type::kAnswerReceived;
  event.node = kMember;
  watcher_->OnEvent(round_, event);
  write_({"late"});
  EXPECT_EQ(shown_, (std::vector<std::string>{"early", "early words", "again"}));
}

// The watcher claims each member as its own, which must not decide what they share.
TEST(DraftsOfRivals, ReachOnlyOwnPeersAndEndOneByOne) {
  constexpr NodeIndex kWatcher{0};
  constexpr auto kRival = DraftRelay::Role::kRival;
  const RoundId round{Sha256("round")};
  NodeSet all;
  for (uint16_t node = 0; node < 4; ++node) all.Add(NodeIndex{node});
  const auto board = std::make_shared<DraftBoard>();
  const auto watcher = std::make_shared<DraftRelay>(board, all);
  std::map<uint16_t, std::string> shown;
  const auto watching = board->Watch(round, [&](const Draft& draft) {
    EXPECT_EQ(draft.solo, nullptr);
    shown[draft.node.value] = draft.answer->text;
  });
  board->Expect(round);

  std::map<uint16_t, TextSoFar> write;
  for (uint16_t node = 1; node < 4; ++node) {
    const auto member = std::make_shared<DraftRelay>(nullptr, node < 3 ? all : NodeSet());
    watcher->SendWith([=](NodeIndex, const auto& bytes, NoticeOrder) {
      return member->Receive(kWatcher, bytes);
    });
    member->SendWith([&, node](NodeIndex, const auto& bytes, NoticeOrder) {
      return watcher->Receive(NodeIndex{node}, bytes);
    });
    watcher->Request(round, NodeIndex{node}, kRival);
    write[node] = member->WithWatchers(round, kRival, nullptr);
  }
  EXPECT_FALSE(write[3]);

  RoundEvent event;
  watcher->OnEvent(round, event);
  write[1]({"one"});
  write[2]({"two"});
  event.type = RoundEvent::Type::kAnswerReceived;
  event.node = NodeIndex{1};
  watcher->OnEvent(round, event);
  write[1]({"one, late"});
  write[2]({"retried"});
  EXPECT_EQ(shown, (std::map<uint16_t, std::string>{{1, "one"}, {2, "retried"}}));
}

TEST_F(DraftRelayTest, ShowsThoughtsAndTheState) {
  watcher_->OnEvent(round_, {});
  write_({"", SoloSoFar{"Hm"}});
  write_({"", SoloSoFar{"Hm, so", "a\nb", true}});
  EXPECT_EQ(shown_.size(), 2U);
  EXPECT_EQ(solo_.thoughts + solo_.error, "Hm, soa b");
  EXPECT_TRUE(solo_.continues_if_stopped);
}

TEST_F(DraftRelayTest, BoundsTheTextAndRejectsMalformedNotices) {
  watcher_->OnEvent(round_, {});
  const std::string start(DraftRelay::kStart);
  const std::string text(3 * DraftRelay::kMaxTextBytes, 'a');
  for (int update = 0; update < 3; ++update) write_({text});
  EXPECT_EQ(shown_.back().size(), 2 * DraftRelay::kMaxTextBytes);
  EXPECT_FALSE(watcher_->Receive(kMember, start + "short"));
  EXPECT_FALSE(watcher_->Receive(kMember, start + std::string(36, '\0') + text));
  EXPECT_FALSE(member_->WithWatchers({Sha256("unwatched")}, Role::kSolo, nullptr));
}

}  // namespace
}  // namespace decentd
