// Proposals, approvals and addresses at one node. Its peers have no address, so it has no link, and
// the tests put their notices on its board.
#include "node/membership/roster_changes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "tests/daemon/seats_fixture.h"

namespace decentd {
namespace {

using Code = absl::StatusCode;

class RosterChangesTest : public SeatsFixture {
 protected:
  void TearDown() override {
    changes_.reset();
    SeatsFixture::TearDown();
  }

  // Rosters of one epoch differ by their variant.
  Roster Four(uint32_t epoch, uint32_t variant = 1) const {
    std::vector<RosterNode> nodes = MakeRoster(epoch).nodes();
    for (const auto& peer : peers_) {
      nodes.emplace_back().key = peer->public_key();
      nodes.back().name = Concat("peer", nodes.size());
    }
    RosterParameters parameters = NewRosterParameters();
    parameters.patience_factor = variant;
    return Roster(epoch, nodes, parameters);
  }
  ChangingNode Node() { return {*identity_, config_.roster, store_, *board_, *seats_, *logger_}; }
  void Restart() {
    changes_.reset();
    seats_.reset();
    environment_->notices = &board_.emplace();
    const Roster configured = *LoadRoster(config_.roster);
    ASSERT_EQ(Open(configured), absl::OkStatus());
    changes_.emplace(Node(), configured);
  }
  void StartWith(const Roster& roster) {
    ASSERT_TRUE(ReplaceFile(config_.roster, RenderRoster(roster)).ok());
    Restart();
  }
  void StartEmpty() {
    changes_.reset();
    seats_.reset();
    WriteBatch all;
    all.DeleteRange("", "");
    ASSERT_TRUE(store_.WriteSynced(all).ok());
    StartWith(Four(1));
  }
  void Receive(size_t peer, NoticeKind kind, const std::string& payload, uint64_t sequence = 1) {
    const Digest about = kind == NoticeKind::kAddresses ? Digest{} : Four(1).cluster_id();
    ASSERT_TRUE(
        board_->Receive(Four(1), SignNotice(*peers_[peer], kind, about, sequence, payload)));
  }
  Code Approve(const Roster& roster) {
    return changes_->Approve(EncodeRosterLine(roster)).status().code();
  }
  std::string StatesText() { return Join(States(), ", "); }

  const std::unique_ptr<Ed25519Identity> peers_[3] = {NewEd25519Signer(), NewEd25519Signer(),
                                                      NewEd25519Signer()};
  std::optional<NoticeBoard> board_;
  std::optional<RosterChanges> changes_;
};

TEST_F(RosterChangesTest, ASecondApprovalNeedsALaterEpochOrTheQuorumOfItsEpoch) {
  const struct {
    Roster first, second;
    size_t peers_for_second;
    Code code;
    const char* states;
  } cases[] = {
      {Four(2), Four(2), 0, Code::kOk, "1 active, 2 active"},
      {Four(2), Four(3), 0, Code::kOk, "1 active, 2 retired, 3 active"},
      {Four(2), Four(2, 2), 2, Code::kFailedPrecondition, "1 active, 2 active"},
      {Four(2), Four(2, 2), 3, Code::kOk, "1 active, 2 retired, 2 active"},
      {Four(3), Four(2), 3, Code::kFailedPrecondition, "1 active, 3 active"},
      {Four(2), Four(1, 2), 0, Code::kInvalidArgument, "1 active, 2 active"},
      {Four(2), Four(1'002), 0, Code::kInvalidArgument, "1 active, 2 active"},
  };
  for (const auto& one : cases) {
    SCOPED_TRACE(&one - cases);
    StartEmpty();
    ASSERT_EQ(Approve(one.first), Code::kOk);
    Restart();
    for (size_t peer = 0; peer < one.peers_for_second; ++peer) {
      Receive(peer, NoticeKind::kApproval, EncodeRosterLine(one.second));
    }
    EXPECT_EQ(Approve(one.second), one.code);
    EXPECT_EQ(StatesText(), one.states);
  }
}

TEST_F(RosterChangesTest, NoNoticeOfAPeerAdoptsARoster) {
  StartEmpty();
  for (size_t peer = 0; peer < 3; ++peer) {
    Receive(peer, NoticeKind::kProposal, EncodeRosterLine(Four(2)));
    Receive(peer, NoticeKind::kApproval, EncodeRosterLine(Four(2)));
  }
  changes_->Maintain();
  Restart();
  changes_->Maintain();
  EXPECT_EQ(StatesText(), "1 active");
  ASSERT_EQ(changes_->Proposals().size(), 1u);
  EXPECT_EQ(changes_->Proposals()[0].approvals.size(), 3u);
  EXPECT_FALSE(changes_->Proposals()[0].approved);
}

TEST_F(RosterChangesTest, AnApprovalWithoutItsSeatNeedsTheOperatorAndBlocksNoLaterOne) {
  for (const uint32_t next_epoch : {2, 3}) {
    StartEmpty();
    ASSERT_EQ(NoticeExchange(Node()).Publish(NoticeKind::kApproval, Four(1).cluster_id(),
                                             EncodeRosterLine(Four(2))),
              absl::OkStatus());
    Restart();
    changes_->Maintain();
    EXPECT_EQ(StatesText(), "1 active");
    EXPECT_FALSE(changes_->Proposals().at(0).approved);
    EXPECT_EQ(Approve(Four(next_epoch)), Code::kOk);
    EXPECT_EQ(StatesText(), Concat("1 active, ", next_epoch, " active"));
    EXPECT_TRUE(changes_->Proposals().at(0).approved);
  }
}

// The database is that of the backup, and the file has a later roster.
TEST_F(RosterChangesTest, ARestoredNodeTakesPartInTheNextChange) {
  const struct {
    bool backup_during_change;
    uint32_t epoch_of_file;
    const char* states;
  } cases[] = {
      {false, 2, "1 retired, 2 active, 4 active"},
      {false, 3, "1 retired, 3 active, 4 active"},
      {true, 3, "1 retired, 2 retired, 3 active, 4 active"},
  };
  for (const auto& one : cases) {
    for (const bool adopts : {false, true}) {
      SCOPED_TRACE(Concat(&one - cases, adopts ? " adopt" : " approve"));
      StartEmpty();
      if (one.backup_during_change) {
        ASSERT_EQ(Approve(Four(2)), Code::kOk);
      }
      ASSERT_NO_FATAL_FAILURE(StartWith(Four(one.epoch_of_file)));
      EXPECT_EQ(adopts ? changes_->Adopt(Four(4)).status().code() : Approve(Four(4)), Code::kOk);
      EXPECT_EQ(StatesText(), one.states);
    }
  }
}

TEST_F(RosterChangesTest, AnApprovalLeavesTwoAdoptedRostersToTheOperator) {
  StartEmpty();
  ASSERT_TRUE(changes_->Adopt(Four(2)).ok());
  EXPECT_EQ(Approve(Four(3)), Code::kFailedPrecondition);
  EXPECT_EQ(StatesText(), "1 active, 2 active");
}

TEST_F(RosterChangesTest, TheExchangeAppliesEachAddressThatIsNewestAndFree) {
  StartEmpty();
  NoticeExchange exchange(Node());
  const struct {
    size_t peer;
    const char* address;
    uint64_t sequence;
    const char* in_file;  // of the first two peers
  } steps[] = {
      {0, "127.0.0.1:2", 5, "127.0.0.1:2|"},
      {0, "127.0.0.1:3", 4, "127.0.0.1:2|"},             // outdated
      {1, "127.0.0.1:2", 1, "127.0.0.1:2|"},             // taken
      {0, "127.0.0.1:4", 6, "127.0.0.1:4|127.0.0.1:2"},  // frees it
      {1, "", 2, "127.0.0.1:4|"},
  };
  int64_t now_ms = 0;
  for (const auto& step : steps) {
    Receive(step.peer, NoticeKind::kAddresses, step.address, step.sequence);
    exchange.Step(now_ms += 1'000);
    for (const Roster& roster : {*LoadRoster(config_.roster), seats_->present()}) {
      EXPECT_EQ(
          Join(roster.nodes()[1].addresses, ",") + "|" + Join(roster.nodes()[2].addresses, ","),
          step.in_file)
          << &step - steps;
    }
  }
}

}  // namespace
}  // namespace decentd
