#include "node/transport/peer_server.h"

#include <grpcpp/security/server_credentials.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <list>
#include <mutex>
#include <optional>
#include <shared_mutex>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "decentd/peer/v1/peer.grpc.pb.h"
#include "node/base/log/log.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/transport/connection_watch.h"
#include "node/transport/grpc_log.h"
#include "node/transport/peer_authenticator.h"
#include "node/transport/peer_listener.h"
#include "node/transport/stream.h"

namespace decentd {
namespace {

using RawService = peer::v1::Peer::WithRawCallbackMethod_Link<peer::v1::Peer::Service>;

// In CPU time, which gRPC needs to buffer anything. It decrypts about 10 MiB in this time.
constexpr std::chrono::milliseconds kWatchInterval{20};
// Of all accepted connections. It limits what peers send ahead while this node does not read.
constexpr size_t kMaxServerBufferBytes = size_t{96} << 20;

class RefusedCall final : public PeerServer::Call {
 public:
  explicit RefusedCall(const grpc::Status& status) { Finish(status); }
  void OnDone() override { delete this; }
};

std::string ShortId(const Digest& id) { return id.Hex().substr(0, kShortRosterIdDigits); }

// Returns no value if the call names no roster, and an unknown id if the name is invalid.
std::optional<Digest> RosterOf(const grpc::CallbackServerContext& context) {
  const auto& metadata = context.client_metadata();
  const auto named = metadata.find(kClusterMetadata);
  if (named == metadata.end()) return std::nullopt;
  return Digest::FromHex(std::string(named->second.data(), named->second.size()))
      .value_or(Digest{});
}

// 0 if the call names no valid epoch.
uint32_t EpochOfCall(const grpc::CallbackServerContext& context) {
  const auto& metadata = context.client_metadata();
  const auto named = metadata.find(kEpochMetadata);
  uint32_t epoch = 0;
  if (named == metadata.end()) return 0;
  return ParseNumber({named->second.data(), named->second.size()}, epoch) ? epoch : 0;
}

}  // namespace

class PeerServer::Impl final : public RawService, public PeerKeys {
 public:
  explicit Impl(Options options) : options_(std::move(options)) {}
  ~Impl() override {
    listener_.Stop();
    // Calls that have not ended by the deadline are cancelled.
    if (server_) server_->Shutdown(std::chrono::system_clock::now() + std::chrono::seconds(1));
  }

  absl::Status Listen() {
    grpc::SslServerCredentialsOptions ssl(
        GRPC_SSL_REQUEST_AND_REQUIRE_CLIENT_CERTIFICATE_BUT_DONT_VERIFY);
    ssl.pem_key_cert_pairs.push_back({options_.tls.private_key_pem, options_.tls.certificate_pem});
    auto credentials = grpc::SslServerCredentials(ssl);
    credentials->SetAuthMetadataProcessor(std::make_shared<PeerAuthenticator>(*this));
    grpc::ServerBuilder builder;
    acceptor_ = builder.experimental().AddExternalConnectionAcceptor(
        grpc::ServerBuilder::experimental_type::ExternalConnectionType::FROM_FD, credentials);
    builder.RegisterService(this);
    // Larger than the maximum frame, so that slightly longer frames get a clear error.
    builder.SetMaxReceiveMessageSize(kMaxMessageBytes);
    builder.SetMaxSendMessageSize(-1);
    builder.SetResourceQuota(grpc::ResourceQuota().Resize(kMaxServerBufferBytes));
    // gRPC inflates a message before it checks the size. The first lines give the caller a reason.
    builder.SetCompressionAlgorithmSupportStatus(GRPC_COMPRESS_DEFLATE, false);
    builder.SetCompressionAlgorithmSupportStatus(GRPC_COMPRESS_GZIP, false);
    builder.AddChannelArgument(GRPC_ARG_ENABLE_PER_MESSAGE_DECOMPRESSION, 0);
    // One stream and its replacement. Connections without calls are closed.
    builder.AddChannelArgument(GRPC_ARG_MAX_CONCURRENT_STREAMS, 4);
    builder.AddChannelArgument(GRPC_ARG_MAX_CONNECTION_IDLE_MS, 30'000);
    builder.AddChannelArgument(GRPC_ARG_SERVER_HANDSHAKE_TIMEOUT_MS, 10'000);
    // Closes the connections of peers that disappeared. Live streams use their own pings, so no
    // side rejects the other for too many keepalive pings. The timeout is far above each
    // `dead_after`, because gRPC also counts the time in which this node is too busy to read.
    builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIME_MS, 20'000);
    builder.AddChannelArgument(GRPC_ARG_KEEPALIVE_TIMEOUT_MS, 100'000);
    server_ = builder.BuildAndStart();
    port_ = listener_.Listen(options_.listen_address);
    if (!server_ || port_ == 0) {
      return absl::UnavailableError(absl::StrCat(
          "cannot listen at ", options_.listen_address,
          ": another program uses this port, or the address does not belong to this machine; "
          "change the listen address, or stop the other program"));
    }
    listener_.Start([this](int listener, int socket) { Serve(listener, socket); },
                    [this] { return CheckConnections(); }, kWatchInterval);
    return absl::OkStatus();
  }

  int port() const { return port_; }
  int doors() const { return doors_; }

  std::unique_ptr<Door> Open(const Roster& roster, NodeIndex self, Accept accept,
                             OnOtherRoster on_other_roster);

  std::vector<PublicKey> Keys() const override {
    std::shared_lock lock(mutex_);
    std::vector<PublicKey> keys;
    for (const Opened& opened : opened_) {
      for (const RosterNode& node : opened.roster.nodes()) keys.push_back(node.key);
    }
    return keys;
  }

  Call* Link(grpc::CallbackServerContext* context) override {
    const absl::StatusOr<PublicKey> key = PeerAuthenticator::KeyOf(*context->auth_context());
    // Locked until the call is accepted, so that a closed door accepts no calls.
    std::shared_lock lock(mutex_);
    const std::optional<Digest> wanted = RosterOf(*context);
    const auto opened = std::ranges::find_if(
        opened_, [&](const Opened& one) { return one.roster.cluster_id() == wanted; });
    grpc::StatusCode code = grpc::StatusCode::UNAUTHENTICATED;
    std::string reason;
    auto level = spdlog::level::warn;
    if (opened_.empty() || absl::IsUnavailable(key.status())) {
      code = grpc::StatusCode::UNAVAILABLE;
      reason = "this node is starting or stopping";
    } else if (!key.ok()) {
      reason = absl::StrCat(key.status().message(), ": compare `decentctl roster show` on ",
                            Name(opened_.front()), " and on the caller");
    } else if (!wanted) {
      code = grpc::StatusCode::FAILED_PRECONDITION;
      reason = absl::StrCat("the caller needs an upgrade: its release is too old for ",
                            Name(opened_.front()), ", because it names no roster");
    } else if (opened == opened_.end()) {
      code = grpc::StatusCode::FAILED_PRECONDITION;
      reason = OtherRoster(*wanted);
      // Members change the roster one after another. The caller warns if it has no second roster.
      for (const Opened& one : opened_) {
        const std::optional<NodeIndex> caller = one.roster.FindKey(*key);
        if (!caller) continue;
        level = spdlog::level::info;
        if (*caller != one.self) {
          one.on_other_roster(*caller, {ShortId(*wanted), EpochOfCall(*context)});
        }
      }
    } else if (const auto peer = opened->roster.FindKey(*key); !peer) {
      reason = Concat(kUnknownKeyReply, ": compare `decentctl roster show` on ", Name(*opened),
                      " and on the caller");
    } else if (*peer == opened->self) {
      reason = absl::StrCat("the caller uses the identity key of ", Name(*opened),
                            ": each node needs its own key");
    } else {
      Call* call = opened->accept(*peer, context);
      if (const auto* stream = dynamic_cast<AcceptedStream*>(call)) {
        watch_.AddStream(stream->address(), stream->reads());
      }
      return call;
    }
    lock.unlock();
    // Without the port, which differs in each connection.
    const std::string address = ReadableAddress(context->peer());
    const std::string host = address.substr(0, address.rfind(':'));
    // Nodes that start together call each other too early, and call again.
    if (code == grpc::StatusCode::UNAVAILABLE) return new RefusedCall({code, reason});
    Log(*options_.log, level, {"rejected a peer", host, "", /*lasting=*/true},
        absl::StrCat("rejected a peer at ", host, ": ", reason));
    return new RefusedCall({code, reason});
  }

 private:
  struct Opened {
    const Roster& roster;
    NodeIndex self;
    Accept accept;
    OnOtherRoster on_other_roster;
  };
  class OpenDoor;

  void Serve(int listener, int socket) {
    if (!watch_.Add(socket)) {
      close(socket);
      return;
    }
    grpc::experimental::ExternalConnectionAcceptor::NewConnectionParameters connection;
    connection.listener_fd = listener;  // newer versions of gRPC require it
    connection.fd = socket;
    acceptor_->HandleNewConnection(&connection);
  }
  bool CheckConnections() {
    for (const std::string& host : watch_.Check()) {
      Log(*options_.log, spdlog::level::warn, {"message too long", host, ""},
          absl::StrCat("closed a connection from ", host, ": it sent a message or headers far ",
                       "above the limit of ", limits::kMaxFrameBytes, " bytes"));
    }
    return !watch_.empty();
  }

  static const std::string& Name(const Opened& opened) {
    return opened.roster.node(opened.self).name;
  }
  std::string OtherRoster(const Digest& wanted) const {
    std::vector<ReportedRoster> served;
    for (const Opened& opened : opened_) {
      served.push_back({ShortId(opened.roster.cluster_id()), opened.roster.epoch()});
    }
    return OtherRosterReply(Name(opened_.front()), served, ShortId(wanted));
  }

  const Options options_;
  int port_ = 0;
  mutable std::shared_mutex mutex_;
  std::list<Opened> opened_;  // the oldest first
  std::atomic<int> doors_ = 0;  // its size, for links, whose locks come after mutex_
  std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor> acceptor_;
  std::unique_ptr<grpc::Server> server_;
  ConnectionWatch watch_;
  PeerListener listener_;
};

class PeerServer::Impl::OpenDoor final : public Door {
 public:
  OpenDoor(Impl& server, std::list<Opened>::iterator position)
      : server_(server), position_(position) {}
  ~OpenDoor() override {
    std::unique_lock lock(server_.mutex_);
    server_.opened_.erase(position_);
    --server_.doors_;
  }

 private:
  Impl& server_;
  const std::list<Opened>::iterator position_;
};

std::unique_ptr<PeerServer::Door> PeerServer::Impl::Open(const Roster& roster, NodeIndex self,
                                                         Accept accept, OnOtherRoster on_other_roster) {
  std::unique_lock lock(mutex_);
  opened_.push_back({roster, self, std::move(accept), std::move(on_other_roster)});
  ++doors_;
  return std::make_unique<OpenDoor>(*this, std::prev(opened_.end()));
}

PeerServer::PeerServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
PeerServer::~PeerServer() = default;

absl::StatusOr<std::unique_ptr<PeerServer>> PeerServer::Start(Options options) {
  if (options.log == nullptr) return absl::InvalidArgumentError("a peer server needs a logger");
  RouteGrpcLog(options.log);
  auto impl = std::make_unique<Impl>(std::move(options));
  if (absl::Status status = impl->Listen(); !status.ok()) return status;
  return std::unique_ptr<PeerServer>(new PeerServer(std::move(impl)));
}

int PeerServer::port() const { return impl_->port(); }

bool PeerServer::HasSeveralRosters() const { return impl_->doors() > 1; }

std::unique_ptr<PeerServer::Door> PeerServer::Open(const Roster& roster, NodeIndex self,
                                                   Accept accept, OnOtherRoster on_other_roster) {
  return impl_->Open(roster, self, std::move(accept), std::move(on_other_roster));
}

}  // namespace decentd
