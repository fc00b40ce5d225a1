// A member makes gRPC or protobuf use more memory than its frames may have.
#include <arpa/inet.h>
#include <grpcpp/generic/async_generic_service.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "node/core/limits.h"
#include "tests/transport/nodes.h"
#include "tests/transport/raw_stream.h"
#include "tests/transport/tcp_path.h"

namespace decentd::testing {
namespace {

// A server that writes these messages to its first caller.
class Writer final : public grpc::CallbackGenericService, public grpc::ServerGenericBidiReactor {
 public:
  Writer(const TlsIdentity& tls, std::vector<grpc::ByteBuffer> messages,
         grpc_compression_algorithm compression)
      : messages_(std::move(messages)), compression_(compression) {
    grpc::SslServerCredentialsOptions ssl;
    ssl.pem_key_cert_pairs.push_back({tls.private_key_pem, tls.certificate_pem});
    grpc::ServerBuilder builder;
    builder.AddListeningPort("127.0.0.1:0", grpc::SslServerCredentials(ssl), &port_);
    builder.RegisterCallbackGenericService(this);
    server_ = builder.BuildAndStart();
  }
  ~Writer() override { server_->Shutdown(); }

  int port() const { return port_; }
  std::string address() const { return "127.0.0.1:" + std::to_string(port_); }
  bool WroteAll() { return wrote_all_.get_future().get(); }

 private:
  grpc::ServerGenericBidiReactor* CreateReactor(grpc::GenericCallbackServerContext* call) override {
    if (called_.exchange(true)) return CallbackGenericService::CreateReactor(call);
    call->set_compression_algorithm(compression_);
    OnWriteDone(true);
    return this;
  }
  void OnWriteDone(bool ok) override {
    if (ok && next_ < messages_.size()) return StartWrite(&messages_[next_++]);
    wrote_all_.set_value(ok);
    Finish(grpc::Status::OK);
  }
  void OnDone() override {}

  const std::vector<grpc::ByteBuffer> messages_;
  const grpc_compression_algorithm compression_;
  std::atomic<bool> called_ = false;
  size_t next_ = 0;
  int port_ = 0;
  std::promise<bool> wrote_all_;
  std::unique_ptr<grpc::Server> server_;
};

class Buffers : public ::testing::Test {
 protected:
  int Connect() const {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(static_cast<uint16_t>(alice_->server->port()));
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const int client = socket(AF_INET, SOCK_STREAM, 0);
    EXPECT_EQ(connect(client, reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
    return client;
  }

  const std::vector<Identity> identities_ = NewIdentities(3);
  const Roster roster_ = MakeRoster(identities_);
  const TlsIdentity bob_ = MakeTls(identities_[1]), carol_ = MakeTls(identities_[2]);
  const std::unique_ptr<Node> alice_ = StartNode(roster_, identities_[0], 0);
  const FramePtr compressible_ = EnvelopeFrame(std::string(100'000, 'x'));
};

TEST_F(Buffers, ACallerThatCompressesIsRefused) {
  for (const auto compression : {GRPC_COMPRESS_GZIP, GRPC_COMPRESS_DEFLATE}) {
    RawStream bob(roster_, alice_->address(), bob_, compression);
    bob.Write(*compressible_);
    EXPECT_EQ(bob.End().error_code(), grpc::StatusCode::UNIMPLEMENTED);
  }
  EXPECT_EQ(alice_->recorder.seen(kBob).frames, 0);
}

TEST_F(Buffers, ADialledPeerThatCompressesIsNotInflated) {
  std::vector<grpc::ByteBuffer> messages = Greeting(roster_);
  messages.push_back(BufferOf(compressible_->SerializeAsString()));
  Writer bob(bob_, messages, GRPC_COMPRESS_GZIP);
  alice_->links->SetAddresses(kBob, {bob.address()});
  bob.WroteAll();
  EXPECT_TRUE(WaitState(*alice_, kBob, [](const auto& now) { return now.state == "refused"; }));
  EXPECT_LT(alice_->State(kBob).bytes_received, 1'000U);
}

TEST_F(Buffers, AnEndlessMessageEndsOnlyItsOwnConnection) {
  RawStream carol(roster_, alice_->address(), carol_);
  ASSERT_TRUE(alice_->recorder.WaitUp(kCarol));
  TcpPath path(alice_->server->port());
  RawStream bob(roster_, path.address(), bob_);
  bob.Write(Zeros(256));
  const grpc::StatusCode end = bob.End().error_code();
  EXPECT_LT(path.mebibytes(), 80U);  // the quota of all callers would end it later
  // A newer gRPC itself rejects the message at its header (grpc/grpc#43012).
  if (end != grpc::StatusCode::RESOURCE_EXHAUSTED) {
    EXPECT_EQ(end, grpc::StatusCode::UNAVAILABLE);
    EXPECT_TRUE(alice_->log.WaitFor("message too long"));
  }
  const FramePtr largest = EnvelopeFrame(std::string(limits::kMaxFrameBytes - 100, 'x'));
  for (int i = 0; i < 12; ++i) carol.Write(*largest);
  EXPECT_TRUE(carol.End().ok());
  EXPECT_EQ(alice_->recorder.seen(kCarol).frames, 12);
}

TEST_F(Buffers, AnEndlessMessageOfADialledPeerIsNotReadToItsEnd) {
  std::vector<grpc::ByteBuffer> messages = Greeting(roster_);
  messages.push_back(Zeros(256));
  // A write that fails in its course can report success. The next one cannot.
  messages.push_back(Zeros(1));
  Writer bob(bob_, messages, GRPC_COMPRESS_NONE);
  TcpPath path(bob.port());
  alice_->links->SetAddresses(kBob, {path.address()});
  ASSERT_TRUE(alice_->recorder.WaitDown(kBob));
  EXPECT_FALSE(bob.WroteAll());
  EXPECT_LT(path.mebibytes(), 128U);
}

TEST_F(Buffers, AFrameHasALimitOfFields) {
  RawStream bob(roster_, alice_->address(), bob_);
  bob.Write(BufferOf(FrameOfFields(limits::kMaxFields)));
  bob.Write(BufferOf(FrameOfFields(limits::kMaxFields + 1)));
  EXPECT_EQ(bob.End().error_code(), grpc::StatusCode::INVALID_ARGUMENT);
  EXPECT_EQ(alice_->recorder.seen(kBob).frames, 1);
}

TEST_F(Buffers, ALargeFrameMayHaveUnknownFields) {
  peer::v1::Frame frame = *EnvelopeFrame(std::string(1U << 20U, 'x'));
  auto* unknown = peer::v1::Frame::GetReflection()->MutableUnknownFields(&frame);
  unknown->AddVarint(100, 1);
  unknown->AddFixed32(101, 1);
  unknown->AddFixed64(102, 1);
  unknown->AddLengthDelimited(103, "later");
  RawStream bob(roster_, alice_->address(), bob_);
  bob.Write(frame);
  EXPECT_TRUE(bob.End().ok());
  EXPECT_EQ(alice_->recorder.seen(kBob).frames, 1);
}

TEST_F(Buffers, OnlyTheNewestConnectionsWithoutALinkStay) {
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &files), 0);
  RawStream carol(roster_, alice_->address(), carol_);
  ASSERT_TRUE(alice_->recorder.WaitUp(kCarol));
  std::vector<pollfd> idle(513);
  for (pollfd& one : idle) one = {Connect(), POLLRDHUP, 0};
  // The limit for handshakes would close all of them.
  EXPECT_EQ(poll(idle.data(), idle.size(), 9'000), 1);
  EXPECT_NE(idle.front().revents, 0);
  for (const pollfd& one : idle) close(one.fd);
  EXPECT_TRUE(carol.End().ok());
}

}  // namespace
}  // namespace decentd::testing
