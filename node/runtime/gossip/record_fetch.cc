#include "node/runtime/gossip/record_fetch.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

#include "node/core/council_size.h"

namespace decentd {
namespace {

// The record of a large council has hundreds of KiB, and the first peer usually sends it.
int64_t FurtherPeerAfterMs(int nodes) { return std::min<int64_t>(2 * WaveMs(nodes), 2'000); }

}  // namespace

void RecordFetch::OnNamed(NodeIndex peer, const RoundId& round, bool urgent) {
  Peer& by = peers_[peer];
  if (by.asked == round) return;
  if (const auto it = by.place.find(round); it != by.place.end()) {
    if (!urgent || it->second < 0) return;
    Remove(by, round);
  }
  if (by.named.size() >= kMaxNamed) {
    if (!urgent) return;
    Remove(by, RoundId(std::prev(by.named.end())->second));
  }
  Queue(by, round, urgent);
}

void RecordFetch::OnPart(NodeIndex peer, const RoundId& round) {
  const auto it = peers_.find(peer);
  if (it != peers_.end() && it->second.asked == round) it->second.part_due = true;
}

void RecordFetch::OnReceiving(NodeIndex peer, int64_t now_ms) {
  Peer& by = peers_[peer];
  by.give_up_at_ms = std::min(now_ms + kGiveUpMs, by.asked_ms + kMaxWaitMs);
}

void RecordFetch::OnInvalid(NodeIndex peer, int64_t now_ms) {
  Peer& by = peers_[peer];
  by.trusted_from_ms = now_ms + kMistrustMs;
  if (by.asked) EndAsk(by);
}

// A new link does not restore the trust in a peer.
void RecordFetch::OnLinkDown(NodeIndex peer) {
  const auto it = peers_.find(peer);
  if (it == peers_.end()) return;
  Peer& by = it->second;
  if (by.asked) EndAsk(by);
  by.named.clear();
  by.place.clear();
}

bool RecordFetch::Forget(const RoundId& round) {
  bool asked = false;
  for (auto& [index, by] : peers_) {
    Remove(by, round);
    if (by.asked != round) continue;
    EndAsk(by);
    asked = true;
  }
  return asked;
}

std::vector<RecordFetch::Ask> RecordFetch::Due(int64_t now_ms) {
  // Try peers that timed out last.
  std::vector<std::pair<int64_t, NodeIndex>> order;
  for (auto& [index, by] : peers_) {
    if (by.asked && !by.part_due && now_ms >= by.give_up_at_ms) {
      const RoundId round = *by.asked;
      EndAsk(by);
      if (retries_) Queue(by, round, /*urgent=*/false);
      by.gave_up_ms = now_ms;
    }
    order.emplace_back(by.gave_up_ms, index);
  }
  std::ranges::sort(order);
  std::vector<Ask> asks;
  for (const auto& [gave_up, index] : order) {
    Peer& by = peers_[index];
    if (!by.asked && now_ms >= by.trusted_from_ms) Begin(by, now_ms);
    if (!by.asked || !std::exchange(by.part_due, false)) continue;
    by.asked_ms = now_ms;
    by.give_up_at_ms = now_ms + kGiveUpMs;
    asks.push_back({index, *by.asked});
  }
  return asks;
}

std::optional<int64_t> RecordFetch::NextDueMs(int64_t now_ms) const {
  std::optional<int64_t> next;
  const auto due = [&](int64_t at) { next = std::min(next.value_or(at), at); };
  for (const auto& [index, by] : peers_) {
    if (by.asked) {
      due(by.give_up_at_ms);
    } else if (!by.named.empty() && by.trusted_from_ms > now_ms) {
      due(by.trusted_from_ms);
    }
  }
  for (const auto& [round, requests] : asked_of_) {
    if (requests.further_from_ms > now_ms) due(requests.further_from_ms);
  }
  return next;
}

void RecordFetch::Remove(Peer& peer, const RoundId& round) {
  const auto it = peer.place.find(round);
  if (it == peer.place.end()) return;
  peer.named.erase(it->second);
  peer.place.erase(it);
}

void RecordFetch::Queue(Peer& peer, const RoundId& round, bool urgent) {
  ++next_place_;
  const int64_t place = next_place_ + (urgent ? std::numeric_limits<int64_t>::min() : 0);
  peer.named.emplace(place, round);
  peer.place.emplace(round, place);
}

void RecordFetch::EndAsk(Peer& peer) {
  if (--asked_of_[*peer.asked].peers == 0) asked_of_.erase(*peer.asked);
  peer.asked.reset();
  peer.part_due = false;
}

// Asks for the first record in the queue that fewer than f + 1 peers were asked for.
void RecordFetch::Begin(Peer& peer, int64_t now_ms) {
  for (const auto& [place, named] : peer.named) {
    const auto asked = asked_of_.find(named);
    if (asked != asked_of_.end() &&
        (asked->second.peers > roster_.f() || now_ms < asked->second.further_from_ms)) {
      continue;
    }
    const RoundId round = named;
    Remove(peer, round);
    peer.asked = round;
    peer.part_due = true;
    Requests& requests = asked_of_[round];
    ++requests.peers;
    // A round waits for its Query, which only a few peers offer.
    if (retries_) requests.further_from_ms = now_ms + FurtherPeerAfterMs(roster_.n());
    return;
  }
}

}  // namespace decentd
