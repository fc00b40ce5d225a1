#include "tools/decentctl/commands/roster/releases.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/codec/test_cluster.h"
#include "tools/decentctl/base/older_node.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

Roster RosterOfVersion(int version, int nodes = 4) {
  const auto set = [&](std::vector<RosterNode>&, RosterParameters& p) { p.version = version; };
  return testing::TestCluster(nodes, 1, set).roster();
}

// The last member of a council of version 5 runs `release`.
std::vector<std::string> WarningsWithRelease(const std::string& release, const Roster& next) {
  const Roster present = RosterOfVersion(5);
  std::vector<PeerInfo> peers;
  for (const RosterNode& node : present.nodes()) {
    PeerInfo& peer = peers.emplace_back();
    peer.epoch = present.epoch();
    peer.name = node.name;
    peer.version = node.name == "node-3" ? release : "0.7.0";
  }
  return WarningsOfOldPeers(present, next, peers);
}

TEST(OldPeers, APeerWithAnOldOrUnknownReleaseIsNamed) {
  for (const char* release : {"0.6.0", "0.6.12", "0.4.0\x1b[2J", "", "next"}) {
    EXPECT_THAT(
        WarningsWithRelease(release, RosterOfVersion(7)),
        ElementsAre(AllOf(HasSubstr("node-3"), Not(HasSubstr("node-2")), Not(HasSubstr("\x1b")))));
  }
}

TEST(OldPeers, OtherProposalsHaveNoWarning) {
  for (const char* release : {"0.7.0", "0.10.0", "1.0.0"}) {
    EXPECT_THAT(WarningsWithRelease(release, RosterOfVersion(7)), IsEmpty());
  }
  EXPECT_THAT(WarningsWithRelease("0.5.0", RosterOfVersion(6)), IsEmpty());
  EXPECT_THAT(WarningsWithRelease("", RosterOfVersion(5)), IsEmpty());
  EXPECT_THAT(WarningsWithRelease("0.6.0", RosterOfVersion(7, /*nodes=*/3)), IsEmpty());
}

TEST(Releases, OnlyAnOlderNodeNeedsARestart) {
  // As texts, 0.9 would be newer than 0.11.
  for (const char* older : {"0.1.0", "0.9.12"}) {
    EXPECT_THAT(up::OlderThanThisProgram(older).value_or(""), HasSubstr(older));
  }
  for (const char* other : {"100.0.0", "", "unknown"}) {
    EXPECT_EQ(up::OlderThanThisProgram(other), std::nullopt) << other;
  }
}

}  // namespace
}  // namespace decentd
