// A client that uses gRPC but breaks the protocol of peers.
#include <gmock/gmock.h>
#include <grpcpp/grpcpp.h>
#include <gtest/gtest.h>
#include <linux/filter.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>

#include "crypto/digest.h"
#include "decentd/peer/v1/peer.grpc.pb.h"
#include "node/core/limits.h"
#include "node/transport/sockets.h"
#include "node/transport/stream.h"
#include "tests/transport/nodes.h"

namespace decentd {
namespace {

using ::testing::HasSubstr;
using testing::Identity;
using testing::kAlice;
using testing::kBob;
using testing::MakeRoster;
using testing::MakeTls;
using testing::NewIdentities;
using testing::Node;
using testing::StartNode;

// A call to alice, who is node 0. Her peers therefore send the first hello.
struct RawCall {
  grpc::ClientContext context;
  std::unique_ptr<peer::v1::Peer::Stub> stub;
  std::unique_ptr<grpc::ClientReaderWriter<peer::v1::Frame, peer::v1::Frame>> stream;
  // The status with which alice ends the call.
  grpc::Status End() {
    peer::v1::Frame frame;
    while (stream->Read(&frame)) {
    }
    return stream->Finish();
  }
};

class HostilePeer : public ::testing::Test {
 protected:
  std::unique_ptr<RawCall> Call(const Node& server, const TlsIdentity* tls) {
    return Call(server, tls, roster_.cluster_id().Hex());
  }
  // `cluster` is the roster that the call names, if any.
  std::unique_ptr<RawCall> Call(const Node& server, const TlsIdentity* tls,
                                const std::string& cluster) {
    grpc::SslCredentialsOptions ssl;
    ssl.pem_root_certs = *TrustAnchorPem(identities_[0]->public_key());
    if (tls != nullptr) {
      ssl.pem_private_key = tls->private_key_pem;
      ssl.pem_cert_chain = tls->certificate_pem;
    }
    grpc::ChannelArguments arguments;
    arguments.SetSslTargetNameOverride(kTlsName);
    arguments.SetMaxSendMessageSize(-1);
    auto call = std::make_unique<RawCall>();
    call->context.set_deadline(std::chrono::system_clock::now() + testing::kPatience);
    if (!cluster.empty()) call->context.AddMetadata(kClusterMetadata, cluster);
    call->stub = peer::v1::Peer::NewStub(
        grpc::CreateCustomChannel(server.address(), grpc::SslCredentials(ssl), arguments));
    call->stream = call->stub->Link(&call->context);
    return call;
  }
  peer::v1::Frame Hello() const {
    peer::v1::Frame frame;
    frame.mutable_hello()->set_cluster_id(std::string(roster_.cluster_id().View()));
    frame.mutable_hello()->set_protocol_version(kProtocolVersion);
    frame.mutable_hello()->set_software_version("raw\x1b[31m");
    frame.mutable_hello()->set_boot(1);
    for (const char* feature : kLinkFeatures) frame.mutable_hello()->add_features(feature);
    return frame;
  }

  // Sends a hello and the reply to the first ping.
  void Greet(RawCall& call) const {
    call.stream->Write(Hello());
    peer::v1::Frame pong;
    pong.mutable_pong()->set_id(1);
    call.stream->Write(pong);
  }

  const std::vector<Identity> identities_ = NewIdentities(3);
  const Roster roster_ = MakeRoster({identities_[0], identities_[1]});
  const TlsIdentity bobs_tls_ = MakeTls(identities_[1]);
  const TlsIdentity strangers_tls_ = MakeTls(identities_[2]);
};

TEST_F(HostilePeer, ACallThatNamesNoRosterIsToldToUpgrade) {
  auto alice = StartNode(roster_, identities_[0], 0);
  auto call = Call(*alice, &bobs_tls_, "");
  Greet(*call);
  const grpc::Status status = call->End();
  EXPECT_EQ(status.error_code(), grpc::StatusCode::FAILED_PRECONDITION);
  EXPECT_THAT(status.error_message(), HasSubstr("upgrade"));
  EXPECT_EQ(alice->recorder.seen(kBob).ups, 0);
}

TEST_F(HostilePeer, AHelloWithAnotherRosterThanItsCallIsRejected) {
  auto alice = StartNode(roster_, identities_[0], 0);
  peer::v1::Frame hello = Hello();
  const Digest other = Sha256("another roster");
  hello.mutable_hello()->set_cluster_id(std::string(other.View()));
  auto call = Call(*alice, &bobs_tls_);
  call->stream->Write(hello);
  const grpc::Status status = call->End();
  EXPECT_EQ(status.error_code(), grpc::StatusCode::FAILED_PRECONDITION);
  EXPECT_THAT(status.error_message(), HasSubstr(other.Hex().substr(0, 12)));
  EXPECT_THAT(status.error_message(), HasSubstr(roster_.cluster_id().Hex().substr(0, 12)));
  call = Call(*alice, &bobs_tls_);
  Greet(*call);
  EXPECT_TRUE(alice->recorder.WaitUp(kBob));
}

// A node of another version. Both sides can name the versions.
TEST_F(HostilePeer, AnotherProtocolVersionIsRejectedByName) {
  auto alice = StartNode(roster_, identities_[0], 0);
  for (const uint32_t version : {0u, kProtocolVersion - 1, kProtocolVersion + 1}) {
    peer::v1::Frame hello = Hello();
    hello.mutable_hello()->set_protocol_version(version);
    auto call = Call(*alice, &bobs_tls_);
    call->stream->Write(hello);
    const grpc::Status status = call->End();
    EXPECT_EQ(status.error_code(), grpc::StatusCode::FAILED_PRECONDITION);
    for (const uint32_t named : {version, kProtocolVersion}) {
      EXPECT_THAT(status.error_message(), HasSubstr("version " + std::to_string(named)));
    }
    EXPECT_EQ(alice->State(kBob).state, "other version");
  }
}

// A member that names another roster in each call. All log lines share one limit.
TEST_F(HostilePeer, ARosterThatNobodyHasIsRefusedAndItsLinesAreLimitedTogether) {
  auto alice = StartNode(roster_, identities_[0], 0);
  for (const std::string& cluster :
       {Sha256("one").Hex(), Sha256("two").Hex(), std::string("no id"), std::string(5'000, 'f')}) {
    const grpc::Status status = Call(*alice, &bobs_tls_, cluster)->End();
    EXPECT_EQ(status.error_code(), grpc::StatusCode::FAILED_PRECONDITION) << status.error_message();
    EXPECT_THAT(status.error_message(), HasSubstr(roster_.cluster_id().Hex().substr(0, 12)));
  }
  const std::vector<LoggedLine> lines = alice->log.Lines("rejected a peer");
  EXPECT_FALSE(lines.empty());
  for (const LoggedLine& line : lines) EXPECT_EQ(line.fields.peer, "127.0.0.1");
  auto call = Call(*alice, &bobs_tls_, roster_.cluster_id().Hex());
  Greet(*call);
  EXPECT_TRUE(alice->recorder.WaitUp(kBob));
}

TEST_F(HostilePeer, WithoutACertificateItIsRefused) {
  auto alice = StartNode(roster_, identities_[0], 0);
  auto call = Call(*alice, nullptr);
  Greet(*call);
  EXPECT_FALSE(call->End().ok());
  EXPECT_EQ(alice->recorder.seen(kBob).ups, 0);
}

TEST_F(HostilePeer, AStrangerIsRefusedWithTheReason) {
  auto alice = StartNode(roster_, identities_[0], 0);
  auto call = Call(*alice, &strangers_tls_);
  Greet(*call);
  const grpc::Status status = call->End();
  EXPECT_EQ(status.error_code(), grpc::StatusCode::UNAUTHENTICATED);
  EXPECT_TRUE(alice->log.WaitFor("rejected a peer"));
}

TEST_F(HostilePeer, AFrameBeforeItsHelloEndsTheStream) {
  auto alice = StartNode(roster_, identities_[0], 0);
  auto call = Call(*alice, &bobs_tls_);
  call->stream->Write(*testing::EnvelopeFrame("early"));
  const grpc::Status status = call->End();
  EXPECT_EQ(status.error_code(), grpc::StatusCode::INVALID_ARGUMENT);
  EXPECT_EQ(alice->recorder.seen(kBob).frames, 0);
}

TEST_F(HostilePeer, ASecondHelloEndsTheStream) {
  auto alice = StartNode(roster_, identities_[0], 0);
  auto call = Call(*alice, &bobs_tls_);
  Greet(*call);
  Greet(*call);
  const grpc::Status status = call->End();
  EXPECT_EQ(status.error_code(), grpc::StatusCode::INVALID_ARGUMENT);
  EXPECT_TRUE(alice->recorder.WaitDown(kBob));
}

TEST_F(HostilePeer, AFrameTooLongEndsTheStream) {
  for (const size_t beyond : {size_t{100}, size_t{1} << 20}) {
    SCOPED_TRACE(beyond);
    auto alice = StartNode(roster_, identities_[0], 0);
    auto call = Call(*alice, &bobs_tls_);
    Greet(*call);
    call->stream->Write(*testing::EnvelopeFrame(std::string(limits::kMaxFrameBytes + beyond, 'x')));
    EXPECT_FALSE(call->End().ok());
    EXPECT_TRUE(alice->recorder.WaitDown(kBob));
    EXPECT_EQ(alice->recorder.seen(kBob).frames, 0);
  }
}

TEST_F(HostilePeer, AFrameOfNoKnownKindEndsTheStream) {
  auto alice = StartNode(roster_, identities_[0], 0);
  auto call = Call(*alice, &bobs_tls_);
  Greet(*call);
  call->stream->Write(peer::v1::Frame());
  EXPECT_EQ(call->End().error_code(), grpc::StatusCode::INVALID_ARGUMENT);
  EXPECT_TRUE(alice->recorder.WaitDown(kBob));
}

TEST_F(HostilePeer, OneThatGoesOnIsBlocked) {
  auto alice = StartNode(roster_, identities_[0], 0,
                         [](LinkOptions& options) { options.faults_per_minute = 3; });
  grpc::Status status;
  for (int i = 0; i < 10 && status.error_code() != grpc::StatusCode::RESOURCE_EXHAUSTED; ++i) {
    auto call = Call(*alice, &bobs_tls_);
    call->stream->Write(*testing::EnvelopeFrame("early"));
    status = call->End();
  }
  EXPECT_EQ(status.error_code(), grpc::StatusCode::RESOURCE_EXHAUSTED);
  EXPECT_EQ(alice->State(kBob).state, "misbehaved");
}

TEST_F(HostilePeer, OneThatSaysNothingIsLetGo) {
  auto alice = StartNode(roster_, identities_[0], 0, [](LinkOptions& options) {
    options.times.link_within = std::chrono::milliseconds(200);
  });
  auto silent = Call(*alice, &bobs_tls_);
  EXPECT_EQ(silent->End().error_code(), grpc::StatusCode::DEADLINE_EXCEEDED);
}

TEST_F(HostilePeer, OneThatFallsSilentIsTakenForDead) {
  auto alice = StartNode(roster_, identities_[0], 0, [](LinkOptions& options) {
    options.times.dead_after = std::chrono::milliseconds(400);
  });
  auto falls_silent = Call(*alice, &bobs_tls_);
  Greet(*falls_silent);
  EXPECT_TRUE(alice->recorder.WaitDown(kBob));
  EXPECT_EQ(falls_silent->End().error_code(), grpc::StatusCode::DEADLINE_EXCEEDED);
}

// The peer does not receive the first ping, as in a network that loses large packets.
TEST_F(HostilePeer, OneThatLargeFramesDoNotReachIsNotLinked) {
  auto alice = StartNode(roster_, identities_[0], 0, [](LinkOptions& options) {
    options.times.dead_after = std::chrono::milliseconds(400);
  });
  auto call = Call(*alice, &bobs_tls_);
  call->stream->Write(Hello());
  peer::v1::Frame frame;
  while (!frame.has_ping()) ASSERT_TRUE(call->stream->Read(&frame));
  EXPECT_EQ(frame.ping().padding().size(), kProbeBytes);
  call->End();
  EXPECT_TRUE(testing::WaitState(
      *alice, kBob, [](const PeerState& state) { return state.state == "loses large frames"; }));
  EXPECT_FALSE(alice->State(kBob).linked);
  EXPECT_EQ(alice->recorder.seen(kBob).ups, 0);
}

// The socket drops the packets of a probe before TCP sees them. Accepted sockets inherit this.
// Returns 0 or the error's number.
int DropLargePackets(int socket) {
  std::array<sock_filter, 4> code{{{BPF_LD | BPF_W | BPF_LEN, 0, 0, 0},
                                   {BPF_JMP | BPF_JGT | BPF_K, 0, 1, kProbeBytes / 2},
                                   {BPF_RET | BPF_K, 0, 0, 0},
                                   {BPF_RET | BPF_K, 0, 0, UINT32_MAX}}};
  const sock_fprog filter{code.size(), code.data()};
  return setsockopt(socket, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter) == 0 ? 0 : errno;
}

// Tests that call DropLargePackets, which some kernels allow only with CAP_NET_ADMIN.
class LossyPath : public HostilePeer {
 protected:
  void SetUp() override {
    const int probe = socket(AF_INET, SOCK_STREAM, 0);
    const int error = DropLargePackets(probe);
    close(probe);
    if (error == EPERM) GTEST_SKIP() << "needs the right to filter a TCP socket";
  }
};

void ExpectSlowHandshakes(LinkOptions& options) {
  options.times.slow_handshake = {};
  options.times.ping_every = std::chrono::milliseconds(300);
  options.times.dead_after = std::chrono::seconds(2);
  options.times.first_backoff = options.times.longest_backoff = std::chrono::hours(1);
}

bool LosesLargeFrames(const PeerState& state) { return state.state == "loses large frames"; }

TEST_F(LossyPath, LostPacketsOfAnAcceptedCallBlameThePathAtTheFirstAttempt) {
  auto alice = StartNode(roster_, identities_[0], 0, ExpectSlowHandshakes);
  auto call = Call(*alice, &bobs_tls_);
  const std::vector<int> sockets = SocketsTo(RemoteEnd::OfAddress(alice->address()));
  ASSERT_EQ(sockets.size(), 1u);
  ASSERT_EQ(DropLargePackets(sockets.front()), 0);
  call->stream->Write(Hello());
  EXPECT_TRUE(testing::WaitState(*alice, kBob, LosesLargeFrames));
  call->context.TryCancel();
  call->End();
}

TEST_F(LossyPath, LostPacketsOfADialledCallBlameThePathAtTheFirstAttempt) {
  auto alice = StartNode(roster_, identities_[0], 0, ExpectSlowHandshakes);
  auto bob = StartNode(roster_, identities_[1], 1);
  for (int socket = 0; socket < FD_SETSIZE; ++socket) {
    sockaddr_in own{};
    socklen_t size = sizeof own;
    if (getsockname(socket, reinterpret_cast<sockaddr*>(&own), &size) != 0) continue;
    if (ntohs(own.sin_port) != bob->server->port()) continue;
    ASSERT_EQ(DropLargePackets(socket), 0);
  }
  alice->links->SetAddresses(kBob, {bob->address()});
  EXPECT_TRUE(testing::WaitState(*alice, kBob, LosesLargeFrames));
}

TEST_F(HostilePeer, WithoutLostPacketsOnlyRepeatedFailuresOfASlowPeerBlameThePath) {
  auto alice = StartNode(roster_, identities_[0], 0, [](LinkOptions& options) {
    options.times.dead_after = std::chrono::milliseconds(250);
    options.times.slow_handshake = {};
  });
  for (const char* state : {"connecting", "connecting", "loses large frames"}) {
    auto call = Call(*alice, &bobs_tls_);
    call->stream->Write(Hello());
    call->End();
    EXPECT_EQ(alice->State(kBob).state, state);
  }
}

TEST_F(HostilePeer, OneWhoseLinkIsLostAgainAndAgainIsUnstable) {
  auto alice = StartNode(roster_, identities_[0], 0);
  for (size_t losses = 0; losses <= LossHistory::kUnstable; ++losses) {
    const PeerState state = alice->State(kBob);
    EXPECT_NE(state.state, "unstable") << losses;
    auto call = Call(*alice, &bobs_tls_);
    Greet(*call);
    ASSERT_TRUE(alice->recorder.WaitUp(kBob));
    EXPECT_EQ(alice->State(kBob).losses, losses);
    if (losses == LossHistory::kUnstable) {
      EXPECT_EQ(alice->State(kBob).state, "unstable");
      EXPECT_TRUE(alice->State(kBob).linked);
    }
    call->context.TryCancel();
    call->End();
    ASSERT_TRUE(alice->recorder.WaitDown(kBob));
  }
}

TEST_F(HostilePeer, OneThatDoesNotReadHoldsUpNobody) {
  auto alice = StartNode(roster_, identities_[0], 0, [](LinkOptions& options) {
    options.queue_bytes = 1 << 20;
    options.times.linger = std::chrono::milliseconds(200);
  });
  auto call = Call(*alice, &bobs_tls_);
  Greet(*call);
  ASSERT_TRUE(alice->recorder.WaitUp(kBob));
  const FramePtr frame = testing::WantFrame(std::string(100'000, 'x'));
  for (int i = 0; i < 1'000 && alice->State(kBob).frames_dropped == 0; ++i) {
    alice->links->Send(kBob, frame);
  }
  EXPECT_GT(alice->State(kBob).frames_dropped, 0u);
  // The peer does not delay a new stream or the end of the links either.
  auto second = Call(*alice, &bobs_tls_);
  Greet(*second);
  EXPECT_TRUE(alice->recorder.WaitFor(
      kBob, [](const testing::Recorder::Seen& seen) { return seen.ups == 2; }));
  alice->links.reset();
  EXPECT_EQ(alice->recorder.seen(kBob).downs, 2);
}

TEST_F(HostilePeer, WhatItSaysIsPrintable) {
  auto alice = StartNode(roster_, identities_[0], 0);
  auto call = Call(*alice, &bobs_tls_);
  Greet(*call);
  ASSERT_TRUE(alice->recorder.WaitUp(kBob));
  EXPECT_EQ(alice->State(kBob).version, "raw?[31m");
}

TEST_F(HostilePeer, BytesThatAreNoTlsLeaveNoTraceInTheLog) {
  auto alice = StartNode(roster_, identities_[0], 0);
  const std::string before = alice->log.Text();
  addrinfo* where = nullptr;
  ASSERT_EQ(getaddrinfo("127.0.0.1", absl::StrCat(alice->server->port()).c_str(), nullptr, &where),
            0);
  for (int i = 0; i < 20; ++i) {
    const int socket = ::socket(where->ai_family, SOCK_STREAM, 0);
    ASSERT_EQ(connect(socket, where->ai_addr, where->ai_addrlen), 0);
    const std::string garbage = "GET / HTTP/1.0\r\n\r\n";
    ASSERT_EQ(write(socket, garbage.data(), garbage.size()), static_cast<ssize_t>(garbage.size()));
    char answer[64];
    while (read(socket, answer, sizeof answer) > 0) {  // until alice closes the connection
    }
    close(socket);
  }
  freeaddrinfo(where);
  EXPECT_EQ(alice->log.Text(), before);
}

}  // namespace
}  // namespace decentd
