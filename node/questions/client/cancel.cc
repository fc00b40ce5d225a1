#include "node/questions/client/cancel.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <string>
#include <thread>
#include <vector>

#include "node/codec/peer_codec.h"

namespace decentd {
namespace {

// Asks all nodes concurrently. After the first success, the others have little time, because a
// frozen node must not delay a cancellation.
template <class T>
std::vector<absl::StatusOr<T>> AskResponsive(
    const CouncilClients& nodes,
    const std::function<absl::StatusOr<T>(const CouncilClient&)>& ask) {
  using Steady = std::chrono::steady_clock;
  constexpr std::chrono::milliseconds kGrace{500};
  const Steady::time_point start = Steady::now();
  std::atomic<Steady::time_point> latest = Steady::time_point::max();
  const auto ask_one = [&](const CouncilClient* node) {
    absl::StatusOr<T> reply = ask(node->Until([&] { return Steady::now() > latest.load(); }));
    if (reply.ok()) latest = std::min(latest.load(), start + 3 * (Steady::now() - start) + kGrace);
    return reply;
  };
  std::vector<std::future<absl::StatusOr<T>>> requests;
  for (const auto& node : nodes)
    requests.push_back(std::async(std::launch::async, ask_one, &*node));
  std::vector<absl::StatusOr<T>> replies(requests.size());
  std::ranges::transform(requests, replies.begin(), [](auto& request) { return request.get(); });
  return replies;
}

// A node's reply to a cancellation. The most informative kind comes first.
enum class CancelReply : uint8_t { kCancelled, kNotCancelled, kRejected, kNotFound, kUnreachable };

CancelReply KindOfCancelReply(const absl::StatusOr<RoundSummary>& reply) {
  if (reply.ok() && reply->cancelled) return CancelReply::kCancelled;
  if (reply.ok()) return CancelReply::kNotCancelled;
  if (IsUnreachable(reply.status())) return CancelReply::kUnreachable;
  if (absl::IsNotFound(reply.status())) return CancelReply::kNotFound;
  return CancelReply::kRejected;
}

// A node's reply to the request to hold its call.
struct CallOfNode {
  NodeIndex node;
  RoundSummary round;
};

// The calls for the answers of a round, as far as the client's nodes show them.
struct CallsOfRound {
  NodeSet workers, reached, queued;  // the last two are parts of the first
  bool has_answer = false;
};

CallsOfRound ReadCalls(const CouncilClients& nodes, const RoundId& round, bool holds) {
  const auto read = [&](const CouncilClient& node) -> absl::StatusOr<CallOfNode> {
    const absl::StatusOr<NodeStatus> status = node.GetStatus();
    const auto summary = status.ok() ? node.GetRound(round, holds) : status.status();
    if (!summary.ok()) return summary.status();
    return CallOfNode{status->index, *summary};
  };
  CallsOfRound calls;
  for (const absl::StatusOr<CallOfNode>& call : AskResponsive<CallOfNode>(nodes, read)) {
    if (!call.ok() || call->node.value >= limits::kMaxNodes) continue;
    calls.workers = calls.workers | call->round.workers;
    calls.has_answer |= call->round.answers > 0;
    if (!call->round.workers.Has(call->node)) continue;
    calls.reached.Add(call->node);
    if (call->round.queued) calls.queued.Add(call->node);
  }
  return calls;
}

}  // namespace

absl::StatusOr<RoundSummary> CancelRound(const CouncilClients& nodes, const Signer* key,
                                         const RoundId& round) {
  using Reply = absl::StatusOr<RoundSummary>;
  const auto cancel = [&](const CouncilClient& node) -> Reply {
    Reply known = node.GetRound(round);
    if (!known.ok()) return known;
    return node.Cancel(
        round, key != nullptr ? SignCancellation(*key, known->cluster_id, round).signature : "");
  };
  // One honest node suffices, but the first can be faulty.
  const std::vector<Reply> replies = AskResponsive<RoundSummary>(nodes, cancel);
  return std::ranges::min(replies, {}, KindOfCancelReply);
}

bool IsRoundCancelled(const CouncilClients& nodes, const RoundId& round) {
  const auto get = [&](const CouncilClient& node) { return node.GetRound(round); };
  return std::ranges::any_of(AskResponsive<RoundSummary>(nodes, get),
                             [](const auto& one) { return one.ok() && one->cancelled; });
}

bool HoldAllCalls(const CouncilClients& nodes, const RoundId& round) {
  const CallsOfRound first = ReadCalls(nodes, round, /*holds=*/false);
  if (first.reached.Size() < first.workers.Size()) {
    // Each call is queued for a moment, also at an idle model. The other members then begin theirs.
    constexpr std::chrono::milliseconds kStartOfCall{300};
    std::this_thread::sleep_for(kStartOfCall);
  }
  const CallsOfRound calls = ReadCalls(nodes, round, /*holds=*/true);
  return !calls.has_answer && calls.queued.Size() > 0 &&
         calls.queued.Size() == calls.reached.Size();
}

}  // namespace decentd
