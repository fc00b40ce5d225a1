// Stores what arrives for rounds that this node has not joined yet, within small limits
// (SPEC.md, section 3). Data that exceeds a limit is dropped, and requested again after
// joining. No I/O; not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "node/core/allowance.h"
#include "node/core/event.h"
#include "node/core/ids.h"
#include "node/core/roster.h"
#include "node/core/verified.h"

namespace decentd {

class Admission {
 public:
  // The weight of the queries of one sponsor whose rounds run at the same time: the largest query
  // and some usual ones. Further rounds wait.
  static constexpr size_t kRunningBytes = limits::kMaxQueryBytes + (4u << 20);

  explicit Admission(const Roster& roster) : roster_(roster) {}

  // The start of a joined round.
  struct Joined {
    Verified<Query> query;
    std::optional<NodeIndex> sponsor;  // its budget is used; empty: f+1 nodes take part
    std::vector<Event> events;         // in order of arrival
  };

  // Stores a message of a peer. `from` is the peer of the link, whose limits apply.
  void HoldQuery(NodeIndex from, const Verified<Query>& query);
  void HoldEvent(NodeIndex from, const RoundId& round, NodeIndex author, Event event, size_t bytes);

  // Returns and removes the round if this node may join it now. The query must be known. Also, f+1
  // nodes must have signed a statement in the round, or a sponsor with budget must have signed it
  // before it expired.
  std::optional<Joined> TryJoin(const RoundId& round, int64_t now_unix_ms, int64_t watermark);

  // Returns the round of a query that this node sponsors, with all waiting events.
  Joined TakeWith(const Verified<Query>& query, NodeIndex self);

  // Counts the open rounds of a sponsor, and the QueryWeight of their queries. The caller reports
  // each begin and end.
  void BeginSponsored(NodeIndex sponsor, size_t bytes = 0);
  void EndSponsored(NodeIndex sponsor, size_t bytes = 0);
  uint32_t Sponsored(NodeIndex sponsor) const;
  size_t SponsoredBytes(NodeIndex sponsor) const;
  bool HasBudget(NodeIndex sponsor) const;

  // Limits the rate at which the queries of a sponsor fill the disk. A node applies a lower limit
  // to its `own` queries, so that it reaches this limit before its peers do.
  bool MayStore(NodeIndex sponsor, size_t weight, bool own = false) const;
  void OnStored(NodeIndex sponsor, size_t new_bytes) { stored_[sponsor].Use(new_bytes, now_ms_); }
  // Sets the monotonic time. Returns true if a sponsor may store queries again.
  bool Advance(int64_t now_ms);

  // All waiting rounds. The caller retries them when a budget has room again.
  std::vector<RoundId> Waiting() const;
  bool HasQuery(const RoundId& round) const;
  bool HasSponsor(const RoundId& round) const;
  NodeSet Authors(const RoundId& round) const;  // of the waiting statements
  // True if the query is missing and f+1 nodes, so at least one honest node, signed a statement in
  // the round.
  bool WantsQuery(const RoundId& round) const;
  void Forget(const RoundId& round);

  // The used amounts, for comparison with the limits. The maximum over all peers, except
  // event_bytes.
  struct Held {
    size_t most_rounds = 0;
    size_t most_query_bytes = 0;
    size_t event_bytes = 0;       // of all peers
  };
  Held held() const;

 private:
  struct Entry {
    NodeIndex opener;
    uint64_t age = 0;
    std::optional<Verified<Query>> query;
    size_t weight = 0;  // of the query
    NodeSet authors;
    std::vector<NodeIndex> sponsors;
    std::vector<Event> events;
    size_t bytes = 0;
  };

  static constexpr int64_t kStoredAtOnce = 256 << 20;
  static constexpr int64_t kStoredPerMs = 300;  // about 1 GiB in an hour

  Entry& Open(NodeIndex from, const RoundId& round);
  void MakeRoomForQuery(NodeIndex opener, const RoundId& keep, size_t bytes);

  const Roster& roster_;
  std::map<RoundId, Entry> waiting_;
  std::map<NodeIndex, std::map<uint64_t, RoundId>> by_opener_;  // oldest first
  std::map<NodeIndex, size_t> query_bytes_;  // by the peer that opened the round
  std::map<NodeIndex, uint32_t> open_by_sponsor_;
  std::map<NodeIndex, size_t> bytes_by_sponsor_;
  std::map<NodeIndex, Allowance<kStoredAtOnce, kStoredPerMs>> stored_;
  int64_t now_ms_ = 0;
  uint64_t next_age_ = 0;
  size_t bytes_ = 0;
};

}  // namespace decentd
