#include "node/transport/grpc_links.h"

#include <grpcpp/grpcpp.h>

#include <algorithm>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <random>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "node/base/log/log.h"
#include "node/core/council_size.h"
#include "node/core/limits.h"
#include "node/transport/peer_link.h"

namespace decentd {
namespace {

using std::chrono::steady_clock;

// Of one dialled stream. gRPC may check a message's size only when all of it has arrived.
constexpr size_t kMaxChannelBufferBytes = size_t{32} << 20;

// If the upkeep is so much later than planned, the process was paused or had no processor.
constexpr std::chrono::milliseconds kStall{100};
constexpr std::chrono::milliseconds kCheckTurns{250};  // a turn can end without an event

EncodedFrame Greeting(const LinkOptions& options) {
  peer::v1::Frame frame;
  peer::v1::Hello& hello = *frame.mutable_hello();
  hello.set_cluster_id(std::string(options.roster->cluster_id().View()));
  hello.set_protocol_version(kProtocolVersion);
  hello.set_software_version(options.software_version);
  hello.set_answer_provider(options.answer_provider);
  hello.set_judge_provider(options.judge_provider);
  hello.set_boot(options.boot);
  std::random_device entropy;
  hello.set_instance(std::uniform_int_distribution<uint64_t>()(entropy));
  for (const char* feature : kLinkFeatures) hello.add_features(feature);
  return EncodeFrame(frame);
}

}  // namespace

class GrpcLinks::Impl final {
 public:
  explicit Impl(LinkOptions options)
      : options_(std::move(options)),
        environment_{
            options_,
            Greeting(options_),
            options_.roster->cluster_id().Hex(),
            std::bind_front(&Impl::Channel, this),
            [this] { Wake(); },
            [this] { return Lease(); },
            [this] { return Random(); }} {}

  ~Impl() { Close(); }

  void Close() { std::call_once(closed_, [this] { CloseOnce(); }); }

  void CloseOnce() {
    {
      std::lock_guard lock(mutex_);
      stopping_ = true;
      changed_.notify_all();
    }
    if (upkeep_.joinable()) upkeep_.join();
    door_.reset();
    for (auto& [index, link] : links_) link->Stop();
    std::unique_lock lock(mutex_);
    const auto all_gone = [this] { return leases_ == 0; };
    if (!changed_.wait_for(lock, options_.times.linger, all_gone)) {
      // A peer that does not read can prevent the end of its stream.
      lock.unlock();
      for (auto& [index, link] : links_) link->Cut();
      lock.lock();
      changed_.wait(lock, all_gone);
    }
    lock.unlock();
    returned_channels_.clear();
  }

  absl::Status Start() {
    if (absl::Status status = MakeLinks(); !status.ok()) return status;
    door_ = options_.server->Open(
        *options_.roster, options_.self,
        [this](NodeIndex peer, grpc::CallbackServerContext* context) {
          return Find(peer)->Accept(context);
        },
        [this](NodeIndex peer, const ReportedRoster& roster) { Find(peer)->OnOtherRoster(roster); });
    upkeep_ = std::thread([this] { Upkeep(); });
    return absl::OkStatus();
  }

  PeerLink* Find(NodeIndex peer) const {
    const auto link = links_.find(peer);
    return link == links_.end() ? nullptr : link->second.get();
  }

  void Broadcast(const FramePtr& frame) {
    for (uint16_t i = 0; i < options_.roster->n(); ++i) Send(NodeIndex{i}, frame);
  }

  void Send(NodeIndex peer, const FramePtr& frame) {
    PeerLink* link = Find(peer);
    if (link == nullptr) return;
    EncodedFrame encoded = encoder_.Encode(frame);
    if (encoded.bytes.size() > limits::kMaxFrameBytes) {
      link->CountDropped();
      const std::string& name = options_.roster->node(peer).name;
      Log(*options_.log, spdlog::level::err, {"frame too long", name, ""},
          absl::StrCat("dropped a frame to ", name, ": it has ", encoded.bytes.size(),
                       " bytes, and the maximum is ", limits::kMaxFrameBytes));
      return;
    }
    link->Send(std::move(encoded));
  }

  std::vector<PeerState> States() const {
    std::vector<PeerState> states;
    for (const auto& [index, link] : links_) states.push_back(link->State());
    return states;
  }

 private:
  absl::Status MakeLinks() {
    const Roster& roster = *options_.roster;
    for (uint16_t i = 0; i < roster.n(); ++i) {
      const NodeIndex peer{i};
      if (peer == options_.self) continue;
      const RosterNode& node = roster.node(peer);
      absl::StatusOr<std::string> anchor = TrustAnchorPem(node.key);
      if (!anchor.ok()) {
        return absl::InvalidArgumentError(absl::StrCat(
            "the identity key of ", node.name, " in the roster: ", anchor.status().message()));
      }
      grpc::SslCredentialsOptions ssl;
      ssl.pem_root_certs = *std::move(anchor);
      ssl.pem_private_key = options_.tls.private_key_pem;
      ssl.pem_cert_chain = options_.tls.certificate_pem;
      credentials_[peer] = grpc::SslCredentials(ssl);
      links_[peer] = std::make_unique<PeerLink>(environment_, peer);
      turns_.push_back(links_[peer].get());
    }
    // Each node begins with its successor, so that the first calls go to different nodes.
    std::ranges::rotate(turns_, turns_.begin() + options_.self.value);
    return absl::OkStatus();
  }

  LentChannel Channel(NodeIndex peer, const std::string& address, const std::string& endpoint) {
    grpc::ChannelArguments arguments;
    arguments.SetSslTargetNameOverride(kTlsName);
    arguments.SetMaxReceiveMessageSize(kMaxMessageBytes);
    arguments.SetMaxSendMessageSize(-1);
    arguments.SetResourceQuota(grpc::ResourceQuota().Resize(kMaxChannelBufferBytes));
    // gRPC inflates a message before it checks the size.
    arguments.SetInt(GRPC_COMPRESSION_CHANNEL_ENABLED_ALGORITHMS_BITSET, 1 << GRPC_COMPRESS_NONE);
    arguments.SetInt(GRPC_ARG_ENABLE_PER_MESSAGE_DECOMPRESSION, 0);
    // Each attempt uses its own connection, so its outcome belongs to this attempt. This file
    // decides when to dial again.
    arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
    arguments.SetInt(GRPC_ARG_ENABLE_RETRIES, 0);
    // Only peers.proxy selects a proxy. gRPC's own choice would depend on environment variables.
    arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
    if (!options_.proxy.empty()) arguments.SetString("grpc.http_connect_server", address);
    arguments.SetInt(GRPC_ARG_SERVICE_CONFIG_DISABLE_RESOLUTION, 1);
    const std::string target = absl::StrCat(endpoint.starts_with('[') ? "ipv6:" : "ipv4:",
                                            absl::StrReplaceAll(endpoint, {{"%", "%25"}}));
    return {grpc::CreateCustomChannel(target, credentials_.at(peer), arguments),
            [this](std::shared_ptr<grpc::Channel> channel) {
              std::lock_guard lock(mutex_);
              returned_channels_.push_back(std::move(channel));
              wake_ = true;
              changed_.notify_all();
            }};
  }

  // Returns the time of the next call.
  SteadyTime TickAll(SteadyTime now) {
    std::vector<milliseconds> recent;
    for (const PeerLink* link : turns_) {
      if (const auto duration = link->RecentHandshake(now)) recent.push_back(*duration);
    }
    const int slowness = Slowness(std::move(recent), options_.times.slow_handshake);
    const auto in_handshake = [now](const PeerLink* link) { return link->InHandshake(now); };
    auto handshakes = std::ranges::count_if(turns_, in_handshake);
    SteadyTime next = now + std::chrono::seconds(10);
    for (PeerLink* link : std::vector(turns_)) {
      const bool counted = in_handshake(link);
      const bool may_dial = handshakes < kMaxHandshakes || !IsLargeCouncil(options_.roster->n());
      next = std::min(next, link->Tick(now, may_dial, slowness));
      if (counted || !in_handshake(link)) continue;
      ++handshakes;
      std::erase(turns_, link);
      turns_.push_back(link);
    }
    if (handshakes >= kMaxHandshakes) next = std::min(next, now + kCheckTurns);
    return next;
  }

  void Upkeep() {
    SteadyTime next = steady_clock::now();
    std::unique_lock lock(mutex_);
    while (!stopping_) {
      wake_ = false;
      auto returned = std::exchange(returned_channels_, {});
      lock.unlock();
      returned.clear();
      const SteadyTime now = steady_clock::now();
      if (now - next > kStall) {
        for (PeerLink* link : turns_) link->OnStall(now - next);
      }
      next = TickAll(now);
      lock.lock();
      changed_.wait_until(lock, next, [this] { return stopping_ || wake_; });
    }
  }

  void Wake() {
    std::lock_guard lock(mutex_);
    wake_ = true;
    changed_.notify_all();
  }

  std::shared_ptr<void> Lease() {
    std::lock_guard lock(mutex_);
    ++leases_;
    return std::shared_ptr<void>(nullptr, [this](void*) {
      std::lock_guard lock(mutex_);
      --leases_;
      changed_.notify_all();
    });
  }

  double Random() {
    std::lock_guard lock(mutex_);
    return std::uniform_real_distribution<double>(0, 1)(random_);
  }

  LinkOptions options_;
  LinkEnvironment environment_;
  FrameEncoder encoder_;
  std::map<NodeIndex, std::shared_ptr<grpc::ChannelCredentials>> credentials_;
  std::map<NodeIndex, std::unique_ptr<PeerLink>> links_;  // does not change after Start
  std::vector<PeerLink*> turns_;  // for the upkeep: the link that dialled last is at the end
  std::unique_ptr<PeerServer::Door> door_;
  std::once_flag closed_;
  std::thread upkeep_;

  std::mutex mutex_;  // last in the lock order
  std::condition_variable changed_;
  bool stopping_ = false;
  bool wake_ = false;
  size_t leases_ = 0;
  std::vector<std::shared_ptr<grpc::Channel>> returned_channels_;
  std::mt19937_64 random_{std::random_device{}()};
};

GrpcLinks::GrpcLinks(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
GrpcLinks::~GrpcLinks() = default;

void GrpcLinks::Close() { impl_->Close(); }

absl::StatusOr<std::unique_ptr<GrpcLinks>> GrpcLinks::Start(LinkOptions options) {
  if (options.server == nullptr || options.roster == nullptr || options.receiver == nullptr ||
      options.log == nullptr) {
    return absl::InvalidArgumentError("links need a server, a roster, a receiver and a logger");
  }
  if (options.self.value >= options.roster->n()) {
    return absl::InvalidArgumentError(
        absl::StrCat("node ", options.self.value, " is not in the roster of ", options.roster->n(),
                     " nodes"));
  }
  auto impl = std::make_unique<Impl>(std::move(options));
  if (absl::Status status = impl->Start(); !status.ok()) return status;
  return std::unique_ptr<GrpcLinks>(new GrpcLinks(std::move(impl)));
}

void GrpcLinks::Send(NodeIndex peer, FramePtr frame) { impl_->Send(peer, frame); }

void GrpcLinks::Broadcast(FramePtr frame) { impl_->Broadcast(frame); }

std::vector<PeerState> GrpcLinks::States() const { return impl_->States(); }

void GrpcLinks::CountFault(NodeIndex peer) {
  if (PeerLink* link = impl_->Find(peer)) link->CountFault();
}

bool GrpcLinks::SendNotice(NodeIndex peer, std::string body, NoticeOrder order) {
  PeerLink* link = impl_->Find(peer);
  if (link == nullptr || body.size() > kMaxNoticeBytes) return false;
  peer::v1::Frame frame;
  frame.mutable_notice()->set_body(std::move(body));
  EncodedFrame encoded = EncodeFrame(frame);
  encoded.precedes_envelopes = order == NoticeOrder::kBeforeEnvelopes;
  return link->SendNotice(std::move(encoded));
}

void GrpcLinks::SetAddresses(NodeIndex peer, std::vector<std::string> addresses) {
  if (PeerLink* link = impl_->Find(peer)) link->SetAddresses(std::move(addresses));
}

}  // namespace decentd
