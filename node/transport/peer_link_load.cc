// The parts of PeerLink that tell a busy machine from a broken network.
#include <algorithm>

#include "node/transport/peer_link.h"
#include "node/transport/sockets.h"

namespace decentd {

SteadyTime PeerLink::dead_at() const {
  if (proven_) return last_frame_ + times_.dead_after;
  return live_since_ + (probe_lost_ ? 1 : slowness_) * times_.dead_after;
}

bool PeerLink::SeemsBusy() const { return slowness_ > 1 || handshake_ >= times_.slow_handshake; }

// Runs with each repeated ping, because the socket is gone when the stream ends.
void PeerLink::InspectProbe() {
  if (!proven_ && SeemsBusy()) probe_lost_ = IsRetransmittingTo(LiveEnd());
}

// An overloaded gRPC can leave a socket unread for seconds, while it serves the other links.
void PeerLink::ExcuseBacklog(SteadyTime now) {
  if (!proven_ || undelivered_frames_ > 0 || now < dead_at()) return;
  if (HasUnreadBytesFrom(LiveEnd())) last_frame_ = now - times_.dead_after + times_.ping_every;
}

RemoteEnd PeerLink::LiveEnd() const {
  return RemoteEnd::OfAddress(live_->dialled() ? linked_endpoint_ : live_->address());
}

std::optional<milliseconds> PeerLink::RecentHandshake(SteadyTime now) const {
  const std::lock_guard lock(mutex_);
  if (!proven_ || now - live_since_ > std::chrono::minutes(1)) return std::nullopt;
  return std::chrono::duration_cast<milliseconds>(handshake_);
}

bool PeerLink::InHandshake(SteadyTime now) const {
  const std::lock_guard lock(mutex_);
  // Only own calls count. Otherwise, a few peers that keep calling could stop this node's dialling.
  const bool calling = dialling_ || (live_ && !proven_ && live_->dialled());
  return calling && now - dialling_since_ < slowness_ * times_.handshake_turn;
}

void PeerLink::OnStall(SteadyTime::duration stall) {
  const std::lock_guard lock(mutex_);
  const SteadyTime now = std::chrono::steady_clock::now();
  for (SteadyTime* since : {&dialling_since_, &accepted_since_, &last_frame_}) {
    *since = std::min(now, *since + stall);
  }
  if (!proven_) live_since_ = std::min(now, live_since_ + stall);
}

}  // namespace decentd
