// A peer whose release lacks a feature of the link. It accepts this node's hello, so it never ends
// a stream itself.
#include <gmock/gmock.h>
#include <grpcpp/grpcpp.h>
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "decentd/peer/v1/peer.grpc.pb.h"
#include "node/transport/stream.h"
#include "tests/transport/nodes.h"

namespace decentd::testing {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

// Sends a hello and the first ping. Returns when the node has ended the stream.
void ActAsOldPeer(auto& stream, const Roster& roster, std::string_view missing_feature) {
  peer::v1::Frame frame;
  peer::v1::Hello& hello = *frame.mutable_hello();
  hello.set_cluster_id(std::string(roster.cluster_id().View()));
  hello.set_protocol_version(kProtocolVersion);
  hello.set_software_version("0.7.0");
  hello.add_features("a_later_feature");
  for (const char* feature : kLinkFeatures) {
    if (feature != missing_feature) hello.add_features(feature);
  }
  stream.Write(frame);
  frame.mutable_ping()->set_id(1);
  stream.Write(frame);
  while (stream.Read(&frame)) EXPECT_TRUE(frame.has_hello());
}

// The server of an old peer.
class OldServer final : public peer::v1::Peer::Service {
 public:
  static constexpr int kCalls = 3;
  explicit OldServer(const Roster& roster) : roster_(roster) {}

  grpc::Status Link(grpc::ServerContext* /*context*/,
                    grpc::ServerReaderWriter<peer::v1::Frame, peer::v1::Frame>* stream) override {
    ActAsOldPeer(*stream, roster_, "archive");
    if (++ended_calls_ == kCalls) done_.set_value();
    return grpc::Status::OK;
  }
  bool WaitUntilCallsHaveEnded() {
    return done_.get_future().wait_for(kPatience) == std::future_status::ready;
  }

 private:
  const Roster& roster_;
  std::atomic<int> ended_calls_ = 0;
  std::promise<void> done_;
};

// The parameter is the index of the new node. The lower index waits for the other's hello.
class OldPeer : public ::testing::TestWithParam<uint16_t> {
 protected:
  void ExpectRejected() {
    const PeerState state = node_->State(old_);
    EXPECT_EQ(state.state, "other version");
    EXPECT_THAT(state.detail, AllOf(HasSubstr(NodeName(old_.value)), HasSubstr("0.7.0")));
    EXPECT_EQ(node_->recorder.seen(old_).ups, 0);
  }

  const NodeIndex old_{static_cast<uint16_t>(1 - GetParam())};
  const std::vector<Identity> identities_ = NewIdentities(2);
  const Roster roster_ = MakeRoster(identities_);
  const TlsIdentity tls_ = MakeTls(identities_[old_.value]);
  const std::unique_ptr<Node> node_ =
      StartNode(roster_, identities_[GetParam()], GetParam(), [](LinkOptions& options) {
        options.faults_per_minute = 1;
        options.times.link_within = std::chrono::hours(1);  // so that only the check ends a stream
      });
};

INSTANTIATE_TEST_SUITE_P(BothIndexes, OldPeer, ::testing::Values(0, 1));

TEST_P(OldPeer, ItsCallEndsWithTheAdviceToUpgrade) {
  grpc::ChannelArguments arguments;
  arguments.SetSslTargetNameOverride(kTlsName);
  const grpc::SslCredentialsOptions ssl{
      TrustAnchorPem(identities_[GetParam()]->public_key()).value(), tls_.private_key_pem,
      tls_.certificate_pem};
  const auto stub = peer::v1::Peer::NewStub(
      grpc::CreateCustomChannel(node_->address(), grpc::SslCredentials(ssl), arguments));
  // The names that the previous release needs.
  for (const char* missing :
       {"pieces", "notices", "drafts", "firm_drafts", "solo_drafts", "archive"}) {
    grpc::ClientContext context;
    context.set_deadline(std::chrono::system_clock::now() + kPatience);
    context.AddMetadata(kClusterMetadata, roster_.cluster_id().Hex());
    const auto stream = stub->Link(&context);
    ActAsOldPeer(*stream, roster_, missing);
    const grpc::Status status = stream->Finish();
    ASSERT_EQ(status.error_code(), grpc::StatusCode::FAILED_PRECONDITION) << missing;
    EXPECT_THAT(status.error_message(), AllOf(HasSubstr("upgrade"), HasSubstr(missing)));
    ExpectRejected();
  }
}

TEST_P(OldPeer, TheNodeEndsItsOwnCallAndTriesAgain) {
  OldServer service(roster_);
  grpc::SslServerCredentialsOptions ssl;
  ssl.pem_key_cert_pairs.push_back({tls_.private_key_pem, tls_.certificate_pem});
  int port = 0;
  const auto server = grpc::ServerBuilder()
                          .AddListeningPort("127.0.0.1:0", grpc::SslServerCredentials(ssl), &port)
                          .RegisterService(&service)
                          .BuildAndStart();
  node_->links->SetAddresses(old_, {"127.0.0.1:" + std::to_string(port)});
  EXPECT_TRUE(service.WaitUntilCallsHaveEnded());
  ExpectRejected();
  node_->links->Close();
  server->Shutdown();
}

}  // namespace
}  // namespace decentd::testing
