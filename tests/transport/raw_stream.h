// A link whose messages are any bytes, for tests that play a faulty member.
#pragma once

#include <grpcpp/grpcpp.h>
#include <grpcpp/support/sync_stream.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "crypto/tls_identity.h"
#include "decentd/peer/v1/peer.pb.h"
#include "node/core/roster.h"
#include "node/transport/link_options.h"
#include "node/transport/stream.h"

namespace decentd::testing {

inline grpc::ByteBuffer BufferOf(const std::string& bytes) {
  const grpc::Slice slice(bytes);
  return {&slice, 1};
}

// Needs only one MiB of memory.
inline grpc::ByteBuffer Zeros(size_t mebibytes) {
  const std::vector<grpc::Slice> slices(mebibytes, grpc::Slice(std::string(1U << 20U, '\0')));
  return {slices.data(), slices.size()};
}

// The first two frames of a link: the hello, and the reply to the first ping.
inline std::vector<grpc::ByteBuffer> Greeting(const Roster& roster) {
  peer::v1::Frame hello, pong;
  hello.mutable_hello()->set_cluster_id(std::string(roster.cluster_id().View()));
  hello.mutable_hello()->set_protocol_version(kProtocolVersion);
  for (const char* feature : kLinkFeatures) hello.mutable_hello()->add_features(feature);
  pong.mutable_pong()->set_id(1);
  return {BufferOf(hello.SerializeAsString()), BufferOf(pong.SerializeAsString())};
}

// A Have of empty rounds. Each of them has two bytes.
inline std::string FrameOfFields(size_t fields) {
  std::string rounds;
  for (size_t i = 1; i < fields; ++i) rounds.append("\x0a\x00", 2);
  peer::v1::Frame frame;
  peer::v1::Frame::GetReflection()->MutableUnknownFields(&frame)->AddLengthDelimited(
      peer::v1::Frame::kHaveFieldNumber, rounds);
  return frame.SerializeAsString();
}

// A call to node 0 of the roster, on a connection of its own. It begins with the greeting, and
// reads nothing before End.
class RawStream {
 public:
  RawStream(const Roster& roster, const std::string& address, const TlsIdentity& tls,
            grpc_compression_algorithm compression = GRPC_COMPRESS_NONE) {
    grpc::ChannelArguments arguments;
    arguments.SetSslTargetNameOverride(kTlsName);
    arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
    arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
    const grpc::SslCredentialsOptions ssl{TrustAnchorPem(roster.node(NodeIndex{0}).key).value(),
                                          tls.private_key_pem, tls.certificate_pem};
    channel_ = grpc::CreateCustomChannel(address, grpc::SslCredentials(ssl), arguments);
    Begin(roster, compression);
  }
  // Another call on the connection of `earlier`.
  RawStream(const Roster& roster, const RawStream& earlier) : channel_(earlier.channel_) {
    Begin(roster, GRPC_COMPRESS_NONE);
  }

  bool Write(const grpc::ByteBuffer& message) { return stream_->Write(message); }
  bool Write(const peer::v1::Frame& frame) { return Write(BufferOf(frame.SerializeAsString())); }

  // Returns when the node has read all frames, or has ended the call.
  grpc::Status End() {
    stream_->WritesDone();
    for (grpc::ByteBuffer reply; stream_->Read(&reply);) reply.Clear();
    return stream_->Finish();
  }

 private:
  void Begin(const Roster& roster, grpc_compression_algorithm compression) {
    context_.set_deadline(std::chrono::system_clock::now() + std::chrono::minutes(10));
    context_.set_compression_algorithm(compression);
    context_.AddMetadata(kClusterMetadata, roster.cluster_id().Hex());
    using grpc::internal::RpcMethod;
    stream_.reset(
        grpc::internal::ClientReaderWriterFactory<grpc::ByteBuffer, grpc::ByteBuffer>::Create(
            channel_.get(), RpcMethod("/decentd.peer.v1.Peer/Link", RpcMethod::BIDI_STREAMING),
            &context_));
    std::ranges::for_each(Greeting(roster), [this](const auto& frame) { Write(frame); });
  }

  std::shared_ptr<grpc::Channel> channel_;
  grpc::ClientContext context_;
  std::unique_ptr<grpc::ClientReaderWriter<grpc::ByteBuffer, grpc::ByteBuffer>> stream_;
};

}  // namespace decentd::testing
