// Names the finished rounds of this node to peers, and sends the records and parts that peers request
// (SPEC.md, section 10). record_fetch.h is the requesting side. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "decentd/peer/v1/peer.pb.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/gossip/exchange.h"
#include "node/runtime/gossip/record_fetch.h"
#include "storage/store.h"

namespace decentd {

class RecordServer {
 public:
  using Frames = std::vector<exchange::FramePtr>;

  static constexpr size_t kMaxNamed = RecordFetch::kMaxNamed;  // rounds in one frame

  // All references must outlive this object.
  RecordServer(const Archive& archive, const Store& store) : archive_(archive), store_(store) {}

  // Names the newest finished rounds, at most kMaxNamed: for a peer whose link came up.
  Frames NameNewest() const { return Name(kMaxNamed); }
  // The same for all peers, and all rounds that finished since the previous call. Without new
  // rounds, most calls return no frame.
  Frames NameRecent();

  // Keeps the latest request of each peer for a record, and for parts of an open round.
  // REQUIRES: its round id decodes.
  void OnWant(NodeIndex peer, peer::v1::Want want);
  // The replies to these requests: at most one of each kind for each peer, because reading is
  // expensive. A request beyond the peer's allowance stays until a later call.
  std::vector<std::pair<NodeIndex, exchange::FramePtr>> TakeReplies(int64_t now_ms);

 private:
  Frames Name(size_t max_rounds) const;
  // Both add the bytes that they read to `read`.
  exchange::FramePtr PartsFor(const peer::v1::Want& want, size_t& read) const;
  exchange::FramePtr RecordFor(const peer::v1::Want& want, size_t& read) const;

  const Archive& archive_;
  const Store& store_;
  size_t named_ = 0;  // records that were added before the latest NameRecent
  size_t unchanged_calls_ = 0;
  std::map<std::pair<NodeIndex, bool>, peer::v1::Want> wants_;
  // Separate for records and open rounds, so that a peer that catches up still receives questions.
  std::map<std::pair<NodeIndex, bool>, exchange::ReplyAllowance> read_;
};

}  // namespace decentd
