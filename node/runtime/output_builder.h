// Collects the output of one batch of a replica. Not thread-safe.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "decentd/peer/v1/peer.pb.h"
#include "node/core/message.h"
#include "node/runtime/replica_io.h"

namespace decentd {

class OutputBuilder {
 public:
  WriteBatch& writes() { return output_.writes; }
  void Call(ModelCall call) { output_.model_calls.push_back(std::move(call)); }
  void Then(Action action) { output_.actions.push_back(std::move(action)); }
  // `peer` not set: to all peers.
  void Send(std::optional<NodeIndex> peer, action::FramePtr frame);
  void Send(std::optional<NodeIndex> peer, std::vector<action::FramePtr> frames);
  // Sends the envelope in the same way. The envelopes of a batch share frames, and the last of
  // these frames are the first actions.
  void Relay(const Envelope& envelope, std::optional<NodeIndex> peer = std::nullopt);

  // The output so far; the builder is empty afterwards.
  Output Take();

 private:
  struct Relayed {
    std::shared_ptr<peer::v1::Frame> frame{};
    size_t bytes = 0;
  };

  Output output_;
  std::map<std::optional<NodeIndex>, Relayed> relayed_;  // not among the actions yet
};

}  // namespace decentd
