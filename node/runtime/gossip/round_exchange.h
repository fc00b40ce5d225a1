// Compares the open rounds with peers: decides when to announce a round by a Have, and answers the
// Have of a peer (SPEC.md, section 10). A message that a limit or a link dropped is thereby
// sent again. In a large council, a Have goes to one peer at a time (push-pull anti-entropy).
// Otherwise, a node that lags would request the same data from all peers. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "decentd/peer/v1/peer.pb.h"
#include "node/core/admission.h"
#include "node/core/round.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/gossip/exchange.h"

namespace decentd {

class RoundExchange {
 public:
  using Frames = std::vector<exchange::FramePtr>;
  struct Announcement {
    std::optional<NodeIndex> peer;  // not set: all peers
    Frames frames;
  };

  // All references must outlive this object.
  RoundExchange(const Roster& roster, const Archive& archive, const Admission& admission)
      : roster_(roster), archive_(archive), admission_(admission) {}

  // Announces the round from this time on (monotonic). It must exist until it is removed.
  void Add(const Round& round, int64_t first_have_ms);
  // This node holds more of the round than before. REQUIRES: the round was added.
  void OnChange(const RoundId& round, int64_t now_ms);
  void Remove(const RoundId& round) { rounds_.erase(round); }

  // The Haves that are due.
  std::vector<Announcement> TakeDue(NodeIndex self, const NodeSet& linked, int64_t now_ms);
  // When the next Have is due; nothing without open rounds.
  std::optional<int64_t> NextDueMs() const;
  // The Haves of all open rounds, for a peer whose link came up.
  Frames HaveAll() const;
  // Appends the replies to a peer's Have of its open rounds. Returns false at the first round id
  // that does not decode, and ignores the rest.
  [[nodiscard]] bool Answer(NodeIndex peer, const peer::v1::HaveBatch& theirs, int64_t now_ms,
                            Frames* replies);
  // As exchange::Serve. Both functions omit replies beyond the peer's allowance. The next
  // comparison repeats the request.
  Frames Serve(NodeIndex peer, const Round& round, const peer::v1::Want& want,
               const std::optional<Digest>& root, int64_t now_ms);

 private:
  struct Entry {
    const Round* round;
    int64_t next_have_ms;
    bool changed = true;                       // since the latest Have to all peers
    std::map<NodeIndex, int64_t> answered_ms;  // when a peer's Have was last answered by a Have
    // Only for large councils.
    int64_t latest_have_ms = 0;  // changes postpone the next Have at most until then
    NodeSet compared{};          // the peers that have had their turn in this cycle
  };

  static NodeIndex TakeTurn(Entry& entry, NodeIndex self, const NodeSet& linked);
  Frames Haves(const std::vector<const Round*>& rounds) const;

  const Roster& roster_;
  const Archive& archive_;
  const Admission& admission_;
  std::map<RoundId, Entry> rounds_;
  std::map<NodeIndex, exchange::ReplyAllowance> replies_;
};

}  // namespace decentd
