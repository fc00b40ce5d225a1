// The notices and pieces of a link, and the addresses of a name.
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "node/transport/peer_listener.h"
#include "tests/transport/nodes.h"
#include "tests/transport/raw_stream.h"

namespace decentd::testing {
namespace {

class TwoNodes : public ::testing::Test {
 protected:
  const std::vector<Identity> identities_ = NewIdentities(2);
  const Roster roster_ = MakeRoster(identities_);
};

TEST_F(TwoNodes, ALargeNoticeArrivesAfterTheLinkIsAnnounced) {
  std::atomic<bool> announced = false;
  std::promise<std::string> body;
  const auto alice = StartNode(roster_, identities_[0], 0, [&](LinkOptions& options) {
    options.on_notice_link = [&](NodeIndex) { announced = true; };
    options.on_notice = [&](NodeIndex, std::string text) { body.set_value(announced ? text : ""); };
  });
  const auto bob = StartNode(roster_, identities_[1], 1);
  EXPECT_FALSE(bob->links->SendNotice(kAlice, "without a link"));
  bob->links->SetAddresses(kAlice, {alice->address()});
  ASSERT_TRUE(bob->recorder.WaitUp(kAlice));
  const std::string largest(kMaxNoticeBytes, 'n');
  EXPECT_FALSE(bob->links->SendNotice(kAlice, largest + "n"));
  ASSERT_TRUE(bob->links->SendNotice(kAlice, largest));
  std::future<std::string> arrived = body.get_future();
  ASSERT_EQ(arrived.wait_for(kPatience), std::future_status::ready);
  EXPECT_TRUE(arrived.get() == largest);
  EXPECT_EQ(alice->recorder.seen(kBob).frames, 0);
}

TEST_F(TwoNodes, AWrongPieceOrANoticeAboveTheLimitEndsTheLink) {
  const auto alice = StartNode(roster_, identities_[0], 0);
  peer::v1::Frame piece, notice;
  piece.mutable_piece()->set_total(1U << 30U);
  notice.mutable_notice()->set_body(std::string(kMaxNoticeBytes + 1, 'n'));
  for (const peer::v1::Frame& frame : {piece, notice}) {
    RawStream stream(roster_, alice->address(), MakeTls(identities_[1]));
    stream.Write(frame);
    EXPECT_EQ(stream.End().error_code(), grpc::StatusCode::INVALID_ARGUMENT);
  }
}

TEST_F(TwoNodes, EachAddressOfANameIsTried) {
  PeerListener mute;  // accepts connections, and never replies
  const std::string first = absl::StrCat("127.0.0.1:", mute.Listen("127.0.0.1:0"));
  const auto alice = StartNode(roster_, identities_[0], 0);
  const auto bob = StartNode(roster_, identities_[1], 1, [&](LinkOptions& options) {
    options.times.link_within = std::chrono::seconds(2);
    options.look_up = [first, second = alice->address()](const std::string& address) -> Endpoints {
      if (address != "alice.test:1") return absl::NotFoundError("no such name");
      return std::vector{first, second};
    };
  });
  bob->links->SetAddresses(kAlice, {"unknown.test:1", "alice.test:1"});
  ASSERT_TRUE(bob->recorder.WaitUp(kAlice)) << bob->log.Text();
  EXPECT_EQ(bob->State(kAlice).address, "alice.test:1");
}

TEST(Handshakes, AreLimitedButSilentAddressesDoNotBlockTheOthers) {
  constexpr std::chrono::milliseconds kSlow{500};
  constexpr NodeIndex kLast{kMaxHandshakes + 1};
  const std::vector<Identity> identities = NewIdentities(8);
  const Roster roster = MakeRoster(identities);
  PeerListener mute;
  const std::string silent = absl::StrCat("127.0.0.1:", mute.Listen("127.0.0.1:0"));
  const auto last = StartNode(roster, identities[kLast.value], kLast.value);
  const auto alice = StartNode(roster, identities[0], 0, [&](LinkOptions& options) {
    options.times.handshake_turn = kSlow;
    options.times.link_within = std::chrono::hours(1);
  });
  const auto start = std::chrono::steady_clock::now();
  for (NodeIndex peer{1}; peer < kLast; ++peer.value) {
    alice->links->SetAddresses(peer, {silent});
    ASSERT_TRUE(
        WaitState(*alice, peer, [&](const PeerState& one) { return one.address == silent; }));
  }
  alice->links->SetAddresses(kLast, {last->address()});
  ASSERT_TRUE(alice->recorder.WaitUp(kLast));
  EXPECT_GE(std::chrono::steady_clock::now() - start, kSlow / 2);
}

TEST_F(TwoNodes, ALookupThatHangsDelaysNeitherOtherAddressesNorTheEnd) {
  std::promise<void> release;
  const auto alice = StartNode(roster_, identities_[0], 0);
  const auto bob = StartNode(roster_, identities_[1], 1, [&](LinkOptions& options) {
    options.times.link_within = std::chrono::seconds(2);
    options.look_up = [released = release.get_future().share()](const std::string&) -> Endpoints {
      released.wait();
      return absl::NotFoundError("no such name");
    };
  });
  bob->links->SetAddresses(kAlice, {"hangs.test:1", alice->address()});
  EXPECT_TRUE(bob->recorder.WaitUp(kAlice)) << bob->log.Text();
}

}  // namespace
}  // namespace decentd::testing
