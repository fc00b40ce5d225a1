#include "node/runtime/output_builder.h"

#include <utility>

#include "node/codec/peer_codec.h"
#include "node/core/limits.h"

namespace decentd {
namespace {

constexpr size_t kRelayFrameBytes = 1u << 20;

}  // namespace

void OutputBuilder::Send(std::optional<NodeIndex> peer, action::FramePtr frame) {
  Then(action::Send{peer, std::move(frame)});
}

void OutputBuilder::Send(std::optional<NodeIndex> peer, std::vector<action::FramePtr> frames) {
  for (action::FramePtr& frame : frames) Send(peer, std::move(frame));
}

void OutputBuilder::Relay(const Envelope& envelope, std::optional<NodeIndex> peer) {
  Relayed& relayed = relayed_[peer];
  if (relayed.bytes > kRelayFrameBytes) Send(peer, std::exchange(relayed, {}).frame);
  if (!relayed.frame) relayed.frame = std::make_shared<peer::v1::Frame>();
  ToProto(envelope, relayed.frame->mutable_envelopes()->add_envelopes());
  relayed.bytes += envelope.body.size() + limits::kEnvelopeBytes;
}

Output OutputBuilder::Take() {
  auto position = output_.actions.begin();
  for (auto& [peer, relayed] : std::exchange(relayed_, {})) {
    position = output_.actions.insert(position, action::Send{peer, std::move(relayed.frame)}) + 1;
  }
  return std::exchange(output_, {});
}

}  // namespace decentd
