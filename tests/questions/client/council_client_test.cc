// The client against a real server.
#include "node/questions/client/council_client.h"

#include <gtest/gtest.h>

#include "node/codec/verifier.h"
#include "node/questions/asking/signed_query.h"
#include "node/questions/client/round_fetch.h"
#include "tests/api/fake_council.h"
#include "tests/api/served_api.h"

namespace decentd {
namespace {

using Code = absl::StatusCode;

class CouncilClientTest : public ::testing::Test {
 protected:
  void Serve(ApiKeys keys = {}, std::vector<PeerInfo> peers = {}) {
    ApiNode node = NodeOf(council_, CheckWith(verifier_), [this] { return cluster_.roster(); });
    node.peers = [peers] { return peers; };
    auto api = HttpApi::Start(AnyPort(), std::move(keys), std::move(node));
    ASSERT_TRUE(api.ok()) << api.status();
    api_ = *std::move(api);
  }
  CouncilClient Client(const std::string& key = "") {
    return CouncilClient({api_->url(), ""}, {.tls_authority = "", .api_key = key});
  }
  Envelope Signed(const Digest& cluster_id) {
    NewQuery query({}, Transcript::OfRequest({{"user", "Why?"}}));
    return *SignNewQuery(std::move(query), cluster_.client(), cluster_id, std::chrono::minutes(1),
                         nullptr);
  }

  const testing::TestCluster cluster_{4};
  const Verifier verifier_{cluster_.roster(), Ed25519Scheme()};
  FakeCouncil council_;
  std::unique_ptr<HttpApi> api_;
};

TEST_F(CouncilClientTest, ASignedQueryIsSubmittedAndItsEventsArriveInOrder) {
  Serve();
  const CouncilClient client = Client();
  const auto round = client.Submit(Signed(cluster_.roster().cluster_id()));
  ASSERT_TRUE(round.ok()) << round.status();
  for (const auto type : {RoundEvent::Type::kAdmitted, RoundEvent::Type::kDecided,
                          RoundEvent::Type::kCertified}) {
    RoundEvent event;
    event.type = type;
    council_.Publish(*round, event);
  }
  std::vector<uint64_t> seen;
  const auto note = [&](const RoundEvent& event) { seen.push_back(event.seq); };
  const absl::Time deadline = absl::Now() + absl::Minutes(1);
  EXPECT_TRUE(client.Watch(*round, 0, deadline, note).ok());
  EXPECT_EQ(seen, (std::vector<uint64_t>{1, 2, 3}));
  EXPECT_TRUE(client.Watch(*round, 2, deadline, note).ok());
  EXPECT_EQ(seen.size(), 4u) << "only the event after the second one";
  EXPECT_TRUE(client.Watch(*round, 3, deadline, note).ok());
  EXPECT_EQ(seen.size(), 4u);
}

TEST_F(CouncilClientTest, AWatchOfARunningRoundDoesNotEndBeforeItsDeadline) {
  Serve();
  const CouncilClient client = Client();
  const Envelope query = Signed(cluster_.roster().cluster_id());
  ASSERT_TRUE(client.Submit(query).ok());
  for (int i = 0; i < 100; ++i) {
    const absl::Time deadline = absl::Now() + absl::Microseconds(3'000 + 37 * i);
    const absl::Status status = client.Watch(
        RoundId{Sha256(query.body)}, 0, deadline, [](const RoundEvent&) {}, [] { return false; });
    ASSERT_GE(absl::Now(), deadline) << status;
  }
}

TEST_F(CouncilClientTest, AQueryThatIsSignedForAnotherClusterIsRejected) {
  Serve();
  EXPECT_EQ(Client().Submit(Signed(Sha256("another"))).status().code(), Code::kInvalidArgument);
}

TEST_F(CouncilClientTest, TheNodesReasonsHaveTheirCodes) {
  Serve();
  const Envelope query = Signed(cluster_.roster().cluster_id());
  const std::pair<Code, Code> cases[] = {{Code::kFailedPrecondition, Code::kFailedPrecondition},
                                         {Code::kResourceExhausted, Code::kResourceExhausted},
                                         {Code::kDeadlineExceeded, Code::kInvalidArgument},
                                         {Code::kInvalidArgument, Code::kInvalidArgument}};
  for (const auto& [said, heard] : cases) {
    council_.submit_status = absl::Status(said, "because");
    const absl::Status status = Client().Submit(query).status();
    EXPECT_EQ(status.code(), heard) << status;
    EXPECT_EQ(status.message(), "because");
  }
  const RoundId unknown{Sha256("unknown")};
  EXPECT_EQ(Client().GetRound(unknown).status().code(), Code::kNotFound);
  EXPECT_EQ(Client().GetBundle(unknown).status().code(), Code::kNotFound);
  council_.AddRound(unknown, RoundSummary::State::kUndecided);
  EXPECT_EQ(Client().GetBundle(unknown).status().code(), Code::kFailedPrecondition);
}

TEST_F(CouncilClientTest, AllPagesOfRoundsAreRead) {
  Serve();
  for (int i = 0; i < 250; ++i) council_.AddRound(RoundId{Sha256(std::to_string(i))});
  const auto all = Client().ListRounds(1'000);
  ASSERT_TRUE(all.ok()) << all.status();
  EXPECT_EQ(all->size(), 250u);
  EXPECT_EQ(all->front().id, RoundId{Sha256("249")});
  EXPECT_EQ(Client().ListRounds(120)->size(), 120u);
}

TEST_F(CouncilClientTest, StatusPeersAndEvidenceAreRead) {
  PeerInfo peer;
  peer.name = "bob";
  peer.bytes_sent = 17;
  Serve({}, {peer});
  StoredEvidence evidence;
  evidence.id = "e1";
  evidence.bytes = std::string("\0signed", 7);
  council_.SetEvidence({evidence});
  council_.SetNotVoting("disk full");
  const auto status = Client().GetStatus();
  ASSERT_TRUE(status.ok()) << status.status();
  EXPECT_FALSE(status->voting);
  EXPECT_EQ(status->not_voting_because, "disk full");
  ASSERT_EQ(Client().ListPeers()->size(), 1u);
  EXPECT_EQ(Client().ListPeers()->front().bytes_sent, 17u);
  ASSERT_EQ(Client().ListEvidence()->size(), 1u);
  EXPECT_EQ(*Client().GetEvidence("e1"), evidence.bytes);
  EXPECT_EQ(Client().GetEvidence("e2").status().code(), Code::kNotFound);
}

TEST_F(CouncilClientTest, AnApiKeyIsSent) {
  Serve({{Sha256("secret"), {}}});
  EXPECT_TRUE(Client("secret").GetStatus().ok());
  EXPECT_EQ(Client("wrong").GetStatus().status().code(), Code::kUnauthenticated);
  EXPECT_EQ(Client().GetStatus().status().code(), Code::kUnauthenticated);
  CouncilClients nodes;
  nodes.push_back(std::make_unique<CouncilClient>(Client("wrong")));
  EXPECT_EQ(FindRound(nodes, "abcd").status().code(), Code::kUnauthenticated);
}

TEST_F(CouncilClientTest, ANodeThatIsNotThereIsUnreachable) {
  Serve();
  const CouncilClient client = Client();
  api_.reset();
  EXPECT_TRUE(IsUnreachable(client.GetStatus().status()));
}

TEST_F(CouncilClientTest, TheReasonOfSeveralNodesAppearsOnce) {
  const absl::Status shared = absl::AbortedError("y"), other = absl::UnavailableError("x");
  EXPECT_EQ(JoinReasons({{"a", shared}, {"b", other}, {"c", shared}}), "a, c: y; b: x");
}

}  // namespace
}  // namespace decentd
