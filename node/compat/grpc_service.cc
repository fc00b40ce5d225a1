#include "node/compat/grpc_service.h"

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <semaphore>
#include <utility>

#include "decentd/client/v1/client.grpc.pb.h"
#include "node/api/ask/admission_control.h"
#include "node/codec/peer_codec.h"
#include "node/compat/grpc_messages.h"

namespace decentd {
namespace {

namespace v1 = client::v1;
using grpc::ServerContext;
using grpc::StatusCode;

constexpr size_t kChunkBytes = 262'144;
constexpr int kMaxConcurrentBundles = 8;

size_t PageSize(uint32_t requested) { return requested == 0 ? 50 : std::min(requested, 500U); }

grpc::Status InvalidPageToken() {
  return {StatusCode::INVALID_ARGUMENT, "page_token: expected the next_page_token of a reply"};
}

grpc::Status Interrupted() {
  return {StatusCode::UNAVAILABLE, "this node is stopping; retry at another node"};
}

// Keys cost nothing. Limits apply to their first two bytes, so that the table of clients is
// bounded.
PublicKey LimitedAs(PublicKey key) {
  std::fill(key.bytes.begin() + 2, key.bytes.end(), 0);
  return key;
}

// Passes values from the council's callbacks to the thread of a call.
template <class Value>
class CallQueue {
 public:
  void Push(Value value) {
    const std::lock_guard lock(mutex_);
    values_.push_back(std::move(value));
    changed_.notify_one();
  }

  // Returns no value if the call is cancelled or the node stops.
  std::optional<Value> Pop(const ServerContext& context, const absl::Notification& stopping) {
    while (!context.IsCancelled() && !stopping.HasBeenNotified()) {
      std::unique_lock lock(mutex_);
      if (changed_.wait_for(lock, kPoll, [this] { return !values_.empty(); })) {
        Value value = std::move(values_.front());
        values_.pop_front();
        return value;
      }
    }
    return std::nullopt;
  }

 private:
  static constexpr std::chrono::milliseconds kPoll{200};
  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<Value> values_;
};

class CouncilService final : public v1::Council::Service {
 public:
  CouncilService(const ApiNode& node, const ClientLimits& limits,
                 const absl::Notification& stopping, const std::atomic<bool>& needs_key)
      : node_(node),
        limits_(std::make_shared<AdmissionControl>(std::map<PublicKey, ClientLimits>(), limits,
                                                   StillRunning(node.council))),
        stopping_(stopping),
        needs_key_(needs_key) {}

  grpc::Status Submit(ServerContext* context, const v1::SubmitRequest* request,
                      v1::SubmitResponse* response) override {
    if (needs_key_) return ToGrpc(KeylessAccessEnded());
    if (node_.waiting->closed()) return Interrupted();
    const std::optional<Envelope> envelope = FromProto(request->query());
    if (!envelope) return {StatusCode::INVALID_ARGUMENT, "expected a signed query"};
    const absl::StatusOr<Verified<Query>> query = node_.check(*envelope);
    if (!query.ok()) return ToGrpc(query.status());
    // Only the HTTP API enforces the node's tool policy.
    if (!(*query)->offer.tools.empty()) {
      return {StatusCode::INVALID_ARGUMENT, "gRPC does not support tools; use POST /v1/queries"};
    }
    const PublicKey client = LimitedAs((*query)->client_key);
    const RoundId round{query->body_digest()};
    if (const absl::Status status = limits_->Admit(client, round); !status.ok()) {
      return ToGrpc(status);
    }
    // The council may reply after the call has ended.
    const auto results = std::make_shared<CallQueue<absl::Status>>();
    node_.council.Submit(
        *query, [results, limits = limits_, client, round](const absl::StatusOr<RoundId>& result) {
          limits->Settle(client, round, result.ok());
          results->Push(result.status());
        });
    response->set_round_id(std::string(round.digest.View()));
    const std::optional<absl::Status> result = results->Pop(*context, stopping_);
    return result ? ToGrpc(*result) : Interrupted();
  }

  grpc::Status Watch(ServerContext* context, const v1::WatchRequest* request,
                     grpc::ServerWriter<v1::RoundEvent>* writer) override {
    if (needs_key_) return ToGrpc(KeylessAccessEnded());
    const absl::StatusOr<RoundId> round = RoundIdFromBytes(request->round_id());
    if (!round.ok()) return ToGrpc(round.status());
    const auto watching = std::make_shared<bool>();
    node_.waiting->Add([weak = std::weak_ptr(watching)] { return !weak.expired(); });
    CallQueue<RoundEvent> events;
    // From the start, so that the stream also ends if the client already has the last event.
    const auto subscription =
        node_.council.Watch(*round, 0, [&events](const RoundEvent& event) { events.Push(event); });
    if (!subscription.ok()) return ToGrpc(subscription.status());
    while (const std::optional<RoundEvent> event = events.Pop(*context, stopping_)) {
      if (needs_key_) return ToGrpc(KeylessAccessEnded());
      if (event->seq > request->after_seq() && !writer->Write(ToProto(*event))) break;
      if (event->last()) return grpc::Status::OK;
    }
    return Interrupted();
  }

  grpc::Status GetRound(ServerContext* /*context*/, const v1::GetRoundRequest* request,
                        v1::Round* response) override {
    if (needs_key_) return ToGrpc(KeylessAccessEnded());
    const absl::StatusOr<RoundId> round = RoundIdFromBytes(request->round_id());
    if (!round.ok()) return ToGrpc(round.status());
    const absl::StatusOr<RoundSummary> summary = node_.council.GetRound(*round);
    if (summary.ok()) *response = ToProto(*summary);
    return ToGrpc(summary.status());
  }

  grpc::Status ListRounds(ServerContext* /*context*/, const v1::ListRoundsRequest* request,
                          v1::ListRoundsResponse* response) override {
    if (needs_key_) return ToGrpc(KeylessAccessEnded());
    std::optional<RoundId> after;
    if (const auto digest = Digest::FromHex(request->page_token())) after = RoundId{*digest};
    if (!after && !request->page_token().empty()) return InvalidPageToken();
    const size_t size = PageSize(request->page_size());
    absl::StatusOr<std::vector<RoundSummary>> rounds = node_.council.ListRounds(size + 1, after);
    if (!rounds.ok()) return ToGrpc(rounds.status());
    if (rounds->size() > size) {
      rounds->pop_back();
      response->set_next_page_token(rounds->back().id.Hex());
    }
    for (const RoundSummary& round : *rounds) *response->add_rounds() = ToProto(round);
    return grpc::Status::OK;
  }

  grpc::Status GetBundle(ServerContext* /*context*/, const v1::GetBundleRequest* request,
                         grpc::ServerWriter<v1::BundleChunk>* writer) override {
    if (needs_key_) return ToGrpc(KeylessAccessEnded());
    const absl::StatusOr<RoundId> round = RoundIdFromBytes(request->round_id());
    if (!round.ok()) return ToGrpc(round.status());
    if (!bundles_.try_acquire()) {
      return {StatusCode::RESOURCE_EXHAUSTED, "too many concurrent downloads; retry later"};
    }
    const absl::StatusOr<std::string> bundle = node_.council.GetBundle(*round);
    for (size_t sent = 0; bundle.ok() && sent < bundle->size(); sent += kChunkBytes) {
      v1::BundleChunk chunk;
      chunk.set_data(bundle->substr(sent, kChunkBytes));
      if (!writer->Write(chunk)) break;
    }
    bundles_.release();
    return ToGrpc(bundle.status());
  }

  grpc::Status GetStatus(ServerContext* /*context*/, const v1::GetStatusRequest* /*request*/,
                         v1::NodeStatus* response) override {
    if (needs_key_) return ToGrpc(KeylessAccessEnded());
    *response = ToProto(node_.council.Status());
    return grpc::Status::OK;
  }

  grpc::Status ListPeers(ServerContext* /*context*/, const v1::ListPeersRequest* /*request*/,
                         v1::ListPeersResponse* response) override {
    if (needs_key_) return ToGrpc(KeylessAccessEnded());
    for (const PeerInfo& peer : node_.peers()) *response->add_peers() = ToProto(peer);
    return grpc::Status::OK;
  }

  grpc::Status ListEvidence(ServerContext* /*context*/, const v1::ListEvidenceRequest* request,
                            v1::ListEvidenceResponse* response) override {
    if (needs_key_) return ToGrpc(KeylessAccessEnded());
    const absl::StatusOr<std::vector<StoredEvidence>> all = node_.council.ListEvidence();
    if (!all.ok()) return ToGrpc(all.status());
    if (!request->id().empty()) {
      const auto found = std::ranges::find(*all, request->id(), &StoredEvidence::id);
      if (found == all->end()) return {StatusCode::NOT_FOUND, "no such evidence"};
      *response->add_evidence() = ToProto(*found, /*with_data=*/true);
      return grpc::Status::OK;
    }
    auto next = all->begin();
    if (!request->page_token().empty()) {
      next = std::ranges::find(*all, request->page_token(), &StoredEvidence::id);
      if (next == all->end()) return InvalidPageToken();
      ++next;
    }
    for (size_t left = PageSize(request->page_size()); left > 0 && next != all->end(); --left) {
      *response->add_evidence() = ToProto(*next++, /*with_data=*/false);
    }
    if (next != all->end()) response->set_next_page_token(std::prev(next)->id);
    return grpc::Status::OK;
  }

 private:
  const ApiNode node_;
  const std::shared_ptr<AdmissionControl> limits_;
  const absl::Notification& stopping_;
  const std::atomic<bool>& needs_key_;
  std::counting_semaphore<> bundles_{kMaxConcurrentBundles};
};

}  // namespace

absl::Status KeylessAccessEnded() {
  return absl::PermissionDeniedError(
      "this node needs an API key; send one over HTTP to the address in its http.listen");
}

std::unique_ptr<grpc::Service> MakeCouncilService(const ApiNode& node, const ClientLimits& limits,
                                                  const absl::Notification& stopping,
                                                  const std::atomic<bool>& needs_key) {
  return std::make_unique<CouncilService>(node, limits, stopping, needs_key);
}

}  // namespace decentd
