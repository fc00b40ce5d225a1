// Rounds that cannot end must neither block new ones nor keep their clients waiting (SPEC.md,
// sections 3 and 12).
#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "node/base/text/text.h"
#include "node/core/nonce_marks.h"
#include "node/core/query_weight.h"
#include "node/runtime/database/texts.h"
#include "node/runtime/prospects.h"
#include "node/runtime/replica.h"

namespace decentd {
namespace {

constexpr size_t kMaxStrandedRounds = 128;
constexpr int64_t kLastingObstacleMs = 3'000;  // a link that breaks is back sooner

}  // namespace

bool Replica::HasBegun(const Round& round) const {
  return std::ssize(round.votes()) >= roster_.needed_voters();
}

void Replica::InspectRounds() {
  AbandonUnsent();
  const std::string no_quorum = WhyNoQuorum(now_);
  size_t stranded = 0, stranded_bytes = 0;
  for (auto& [id, open] : rounds_) {
    const Verified<Query>& query = open.round.query();
    const bool began = HasBegun(open.round);
    const bool unwanted = open.round.cancellation() || query->expiry_unix_ms <= now_.unix_ms;
    open.stranded = !began && open.sponsor == self_ && unwanted && stranded < kMaxStrandedRounds &&
                    stranded_bytes + QueryWeight(query) <= limits::kMaxSponsoredBytes;
    if (open.stranded) {
      ++stranded;
      stranded_bytes += QueryWeight(query);
    }
    const NodeSet absent = *unlinked_ | health_.SilentIn(*query);
    // A round that has begun is paid, and survives an outage. A table watches the quorum itself.
    Obstacle obstacle = !began && !no_quorum.empty() && !IsTableRow(*query)
                            ? Obstacle{kNoQuorum, no_quorum}
                            : ShortfallOf(open.round, absent);
    const int64_t since_ms = open.blocked_since_ms.value_or(now_.monotonic_ms);
    open.blocked_since_ms = obstacle.code.empty() ? std::nullopt : std::optional(since_ms);
    const bool reported = !std::exchange(open.obstacle, {}).code.empty();
    if (obstacle.code.empty() || now_.monotonic_ms - since_ms < kLastingObstacleMs) continue;
    if (obstacle.code != kNoQuorum) failures_.OnBlocked(open.round, open.started_unix_ms, absent);
    Append(obstacle.message, "; ", ShortName(id), " stays open");
    if (!reported)
      out_.Then(action::Report{true, "round blocked", obstacle.message, id, std::nullopt});
    open.obstacle = std::move(obstacle);
  }
}

// No peer has a statement of this node in such a round, so no peer counts on this node for it.
void Replica::AbandonUnsent() {
  for (auto it = rounds_.begin(); it != rounds_.end();) {
    const Round& round = it->second.round;
    const bool lost = it->second.unsent && round.votes().size() == round.votes().count(self_) &&
                      round.query()->expiry_unix_ms <= now_.unix_ms;
    it = lost ? GiveUp(it, "the question expired while this node had no link") : std::next(it);
  }
}

// The mark is durable before the new link carries the round.
void Replica::MarkAllSent() {
  for (auto& [id, open] : rounds_) {
    if (!std::exchange(open.unsent, false)) continue;
    open.record.set_unsent(false);
    touched_.insert(id);
  }
}

uint32_t Replica::OwnRounds() const {
  const auto stranded =
      std::ranges::count_if(rounds_, [](const auto& one) { return one.second.stranded; });
  return admission_.Sponsored(self_) - static_cast<uint32_t>(stranded);
}

std::string Replica::WhyNoQuorum(Now now) const {
  if (now.monotonic_ms < linking_until_ms_ || roster_.only_voter()) return "";
  const NodeSet voting = Present(now), connected = reachability_.Connected(now.monotonic_ms);
  std::vector<std::string> missing;
  for (NodeIndex node{0}; node.value < roster_.nodes().size(); ++node.value) {
    if (!voting.Has(node) || !connected.Has(node)) missing.push_back(roster_.node(node).name);
  }
  if (std::ssize(missing) <= roster_.f()) return "";
  return Concat("no quorum: ", roster_.n() - std::ssize(missing), " of ", roster_.n(),
                " nodes reachable, ", roster_.needed_voters(),
                " needed (missing: ", decentd::Join(missing, ", "), ")");
}

}  // namespace decentd
