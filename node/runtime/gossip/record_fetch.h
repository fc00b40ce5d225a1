// Decides which peer to ask for which record (SPEC.md, section 10). It asks each peer for one
// record at a time, so that a peer makes this node assemble at most one. It asks f + 1 peers for
// the same record, so that f faulty peers cannot withhold it. record_server.h is the sending side.
// A second instance does the same for large Queries of open rounds.
// Times are monotonic, in ms. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "node/core/ids.h"
#include "node/core/roster.h"

namespace decentd {

class RecordFetch {
 public:
  // A peer that sends no part for this long is asked for another record. Pieces of a large frame
  // extend the wait, but only up to a maximum, because they may belong to another frame.
  static constexpr int64_t kGiveUpMs = 10'000, kMaxWaitMs = 300'000;
  // Honest peers store only records that verify, and checking a record can take seconds. A peer
  // that sent an invalid record is therefore not asked again for this long.
  static constexpr int64_t kMistrustMs = 600'000;
  static constexpr size_t kMaxNamed = 1024;  // records kept in the queue of one peer

  struct Ask {
    NodeIndex peer;
    RoundId round;
    friend bool operator==(const Ask&, const Ask&) = default;
  };

  // The roster must outlive this object. Without `retries`, a peer that sends nothing must name the
  // round again.
  explicit RecordFetch(const Roster& roster, bool retries = true)
      : roster_(roster), retries_(retries) {}

  // The peer holds the record, and this node does not. `urgent`: the round is open at this node.
  void OnNamed(NodeIndex peer, const RoundId& round, bool urgent);
  // The peer sent a part, and more parts are missing.
  void OnPart(NodeIndex peer, const RoundId& round);
  void OnReceiving(NodeIndex peer, int64_t now_ms);
  void OnInvalid(NodeIndex peer, int64_t now_ms);
  void OnLinkDown(NodeIndex peer);
  // This node has the record now, or does not need it. Returns true if a peer was asked for it.
  bool Forget(const RoundId& round);

  // The requests to send now: one for each part of a record.
  std::vector<Ask> Due(int64_t now_ms);
  // When to call Due next if no input arrives before, or nothing.
  std::optional<int64_t> NextDueMs(int64_t now_ms) const;

 private:
  struct Peer {
    std::map<int64_t, RoundId> named;  // by place in the queue; urgent records have negative places
    std::map<RoundId, int64_t> place;
    std::optional<RoundId> asked;
    int64_t asked_ms = 0, give_up_at_ms = 0;
    bool part_due = false;
    int64_t gave_up_ms = 0;
    int64_t trusted_from_ms = 0;
  };

  static void Remove(Peer& peer, const RoundId& round);
  void Queue(Peer& peer, const RoundId& round, bool urgent);
  void EndAsk(Peer& peer);
  void Begin(Peer& peer, int64_t now_ms);

  const Roster& roster_;
  const bool retries_;
  std::map<NodeIndex, Peer> peers_;
  // The open requests for one record.
  struct Requests {
    int peers = 0;
    int64_t further_from_ms = 0;  // no further peer is asked earlier
  };
  std::map<RoundId, Requests> asked_of_;
  int64_t next_place_ = 0;
};

}  // namespace decentd
