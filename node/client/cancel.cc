#include "node/client/cancel.h"

#include <algorithm>
#include <future>
#include <string>
#include <vector>

#include "node/codec/peer_codec.h"

namespace decentd {

absl::StatusOr<RoundSummary> CancelRound(const CouncilClients& nodes, const Signer* key,
                                         const Roster* trusted, const RoundId& round) {
  using Reply = absl::StatusOr<RoundSummary>;
  const auto cancel = [&](const CouncilClient* node) -> Reply {
    Reply known = node->GetRound(round);
    if (!known.ok()) return known;
    // The nodes of such a roster can lack the route.
    if (trusted != nullptr && trusted->cluster_id() == known->cluster_id &&
        !trusted->Allows(Feature::kCancellation)) {
      if (known->state != RoundSummary::State::kRunning) return known;
      return absl::FailedPreconditionError(NeedsNewerRoster(Feature::kCancellation));
    }
    return node->Cancel(
        round, key != nullptr ? SignCancellation(*key, known->cluster_id, round).signature : "");
  };
  // One honest node suffices. All are asked concurrently, because the first can be frozen or
  // faulty.
  std::vector<std::future<Reply>> requests;
  for (const auto& node : nodes) requests.push_back(std::async(std::launch::async, cancel, &*node));
  std::vector<Reply> replies(requests.size());
  std::ranges::transform(requests, replies.begin(), [](auto& request) { return request.get(); });
  return std::ranges::min(replies, {}, [](const Reply& reply) {
    if (reply.ok()) return reply->cancelled ? 0 : 1;
    if (IsUnreachable(reply.status())) return 4;
    return absl::IsNotFound(reply.status()) ? 3 : 2;
  });
}

bool HasNoCall(const CouncilClients& nodes, const RoundId& round) {
  bool queued = false;
  for (const auto& node : nodes) {
    const absl::StatusOr<RoundSummary> summary = node->GetRound(round);
    if (!summary.ok()) continue;
    if (summary->answers > 0) return false;
    queued |= summary->queued;
    if (summary->queued) continue;
    const absl::StatusOr<NodeStatus> status = node->GetStatus();
    if (!status.ok() || status->index.value >= limits::kMaxNodes) continue;
    if (summary->workers.Has(status->index)) return false;
  }
  return queued;
}

}  // namespace decentd
