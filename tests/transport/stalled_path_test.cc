// Only LinkTimes decides when a silent link ends. gRPC has timers of its own, which must come
// later.
#include <gtest/gtest.h>

#include <chrono>
#include <vector>

#include "tests/transport/nodes.h"
#include "tests/transport/tcp_path.h"

namespace decentd::testing {
namespace {

TEST(StalledPath, ALinkOutlastsTheLongestSilenceOfALargeCouncil) {
  const std::vector<Identity> identities = NewIdentities(2);
  const Roster roster = MakeRoster(identities);
  const auto alice = StartNode(roster, identities[0], 0), bob = StartNode(roster, identities[1], 1);
  TcpPath path(bob->server->port());
  alice->links->SetAddresses(kBob, {path.address()});
  ASSERT_TRUE(alice->recorder.WaitUp(kBob) && bob->recorder.WaitUp(kAlice));
  path.StallFor(std::chrono::seconds(35));
  ASSERT_EQ(bob->recorder.seen(kAlice).downs, 0);
  alice->links->Send(kBob, WantFrame("1"));
  EXPECT_TRUE(
      bob->recorder.WaitFor(kAlice, [](const Recorder::Seen& seen) { return seen.frames == 1; }));
}

}  // namespace
}  // namespace decentd::testing
