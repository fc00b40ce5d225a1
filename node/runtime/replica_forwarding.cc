// Forwarding to peers that have no link with the author (SPEC.md, section 10).
#include <string>
#include <utility>
#include <vector>

#include "node/runtime/gossip/exchange.h"
#include "node/runtime/replica.h"

namespace decentd {

// Only accepted messages are forwarded. Each one therefore leaves once, and the limits of a round
// for its author also limit the forwarding.
void Replica::Receive(OpenRound& open, const Event& event, std::optional<NodeIndex> from) {
  if (!Deliver(open, event)) return;
  const auto forward = [&](const auto& message) {
    const Envelope& envelope = *message.envelope();
    const size_t bytes = envelope.body.size() + limits::kEnvelopeBytes;
    forwarding_.TakeTargets(message.author(), from, bytes, now_.monotonic_ms)
        .ForEach([&](NodeIndex peer) { out_.Relay(envelope, peer); });
  };
  // Join relays the Sponsors that arrived before it.
  if (const auto* e = std::get_if<event::SponsorReceived>(&event); e && from) forward(e->sponsor);
  if (const auto* e = std::get_if<event::ProposeReceived>(&event)) forward(e->propose);
  if (const auto* e = std::get_if<event::VotesReceived>(&event)) forward(e->votes);
  if (const auto* e = std::get_if<event::DecisionReceived>(&event)) forward(e->decision);
}

void Replica::OfferQuery(const OpenRound& open, std::vector<std::string> fresh,
                         std::optional<NodeIndex> from) {
  if (!open.sponsor || forwarding_.Dependants(*open.sponsor).Empty()) return;
  const exchange::FramePtr offer = exchange::OfferQuery(open.round, *open.root, std::move(fresh));
  forwarding_.TakeTargets(*open.sponsor, from, offer->ByteSizeLong(), now_.monotonic_ms)
      .ForEach([&](NodeIndex peer) { out_.Send(peer, offer); });
}

// This node forwards no message of a finished round. A peer that depends on it and has not decided
// may therefore need the record.
void Replica::NameToDependants(const Round& round, const Bundle& bundle) {
  NodeSet peers;
  for (const auto& decision : bundle.decisions) {
    peers = peers | forwarding_.Dependants(NodeIndex{static_cast<uint16_t>(decision->author)});
  }
  peers.ForEach([&](NodeIndex peer) {
    if (!round.decisions().contains(peer)) out_.Send(peer, exchange::NameFinished({round.id()}));
  });
}

}  // namespace decentd
