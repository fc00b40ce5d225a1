// Notices of faulty members.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "crypto/ed25519_signer.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "node/membership/notice_board.h"

namespace decentd {
namespace {

class NoticeBoardTest : public ::testing::Test {
 protected:
  Roster Make(uint32_t epoch, const std::string& criterion = "truth") const {
    RosterNode node;
    node.name = "alice";
    node.key = member_->public_key();
    RosterParameters parameters = NewRosterParameters();
    parameters.criteria = {criterion};
    return Roster(epoch, {node}, parameters);
  }
  std::string Proposal(uint64_t sequence, const Roster& next) const {
    return SignNotice(*member_, NoticeKind::kProposal, roster_.cluster_id(), sequence,
                      EncodeRosterLine(next));
  }

  const std::unique_ptr<Ed25519Identity> member_ = NewEd25519Signer();
  const Roster roster_ = Make(1);
  NoticeBoard board_;
};

TEST_F(NoticeBoardTest, KeepsTheSameSingleNoticeInAnyOrder) {
  std::vector<std::string> sent;
  for (uint32_t i = 0; i < 12; ++i) sent.push_back(Proposal(i / 3, Make(2 + i)));
  std::set<std::string> kept;
  std::mt19937 random(1);
  for (int run = 0; run < 10; ++run) {
    NoticeBoard board;
    std::ranges::shuffle(sent, random);
    for (const std::string& bytes : sent) ASSERT_TRUE(board.Receive(roster_, bytes));
    ASSERT_EQ(board.All().size(), 1u);
    EXPECT_EQ(board.All()[0]->sequence, 3u);
    kept.insert(board.All()[0]->bytes);
    EXPECT_EQ(board.TakeNews(0).changed.size(), 1u);
    for (const std::string& bytes : sent) ASSERT_TRUE(board.Receive(roster_, bytes));
    EXPECT_TRUE(board.TakeNews(60'000).changed.empty());
  }
  EXPECT_EQ(kept.size(), 1u);
}

TEST_F(NoticeBoardTest, ChecksOnlyANoticeThatWouldReplaceTheKeptOne) {
  const auto forged = [&](uint64_t sequence) {
    std::string bytes = Proposal(sequence, Make(3));
    bytes.back() ^= 1;
    return bytes;
  };
  const std::string kept = Proposal(5, Make(2));
  ASSERT_TRUE(board_.Receive(roster_, kept));
  EXPECT_TRUE(board_.Receive(roster_, forged(4)));
  EXPECT_FALSE(board_.Receive(roster_, forged(6)));
  EXPECT_FALSE(board_.Receive(Make(2), kept));
  EXPECT_EQ(board_.All()[0]->bytes, kept);
}

TEST_F(NoticeBoardTest, PassesOnAFloodSlowlyAndEndsWithItsLastNotice) {
  const std::string padding(40'000, 'x');
  size_t passed = 0;
  for (int64_t second = 0; second < 60; ++second) {
    ASSERT_TRUE(board_.Receive(roster_, SignNotice(*member_, NoticeKind::kProposal,
                                                   roster_.cluster_id(), second, padding)));
    passed += board_.TakeNews(1'000 * second).changed.size();
  }
  EXPECT_EQ(passed, 6u);
  EXPECT_EQ(board_.TakeNews(70'000).changed.size(), 1u);
}

TEST_F(NoticeBoardTest, RejectsEachChangedByteAndEachCut) {
  const std::string bytes = SignNotice(*member_, NoticeKind::kAddresses, {}, 7, "a:1,b:2");
  for (size_t i = 0; i < bytes.size(); ++i) {
    std::string changed = bytes;
    changed[i] ^= 1;
    EXPECT_FALSE(board_.Receive(roster_, changed)) << i;
    EXPECT_FALSE(board_.Receive(roster_, bytes.substr(0, i))) << i;
  }
  EXPECT_TRUE(board_.All().empty());
  ASSERT_TRUE(board_.Receive(roster_, bytes));
  EXPECT_EQ(board_.All()[0]->addresses, (std::vector<std::string>{"a:1", "b:2"}));
}

TEST_F(NoticeBoardTest, RejectsStrangersOtherRostersAndWrongAddresses) {
  EXPECT_FALSE(board_.Receive(
      roster_, SignNotice(*NewEd25519Signer(), NoticeKind::kAddresses, {}, 1, "a:1")));
  EXPECT_FALSE(board_.Receive(Make(2), Proposal(1, Make(3))));
  for (const char* wrong : {"a", "a:1,a:1", "a:1\nb: c", "0.0.0.0:1"}) {
    EXPECT_FALSE(
        board_.Receive(roster_, SignNotice(*member_, NoticeKind::kAddresses, {}, 1, wrong)));
  }
  EXPECT_TRUE(board_.All().empty());
}

TEST_F(NoticeBoardTest, HidesARosterWhoseFileWouldPreventTheNextStart) {
  ASSERT_TRUE(board_.Receive(roster_, Proposal(1, Make(2))));
  EXPECT_TRUE(board_.All()[0]->roster);
  const Roster with_line = Make(2, std::string(kRosterLineStart));
  ASSERT_TRUE(board_.Receive(roster_, Proposal(2, with_line)));
  EXPECT_TRUE(board_.All()[0]->roster);
  EXPECT_EQ(ParseRoster(RenderRoster(with_line), "file")->cluster_id(), with_line.cluster_id());
  const std::string cut = EncodeRosterLine(Make(2)).substr(0, 40);
  ASSERT_TRUE(board_.Receive(
      roster_, SignNotice(*member_, NoticeKind::kProposal, roster_.cluster_id(), 3, cut)));
  EXPECT_FALSE(board_.All()[0]->roster);
}

}  // namespace
}  // namespace decentd
