// A node's whole part in the history (HISTORY.md): it extends its log, witnesses the peers'
// logs, and replies to auditors. Like the replica, it has no thread and no clock, so that the
// simulator can run it. It meets the rounds only in the store, and never delays them. Not
// thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/proof/history/bulletin_relay.h"
#include "node/proof/history/log.h"
#include "node/proof/history/stock.h"
#include "node/proof/history/witness.h"
#include "node/runtime/database/leaves.h"
#include "node/runtime/now.h"

namespace decentd {

class Historian {
 public:
  struct Served {
    const Roster* roster;
    NodeSet linked;
    history::BulletinRelay::Send send;
  };
  struct Standing {
    history::Checkpoint checkpoint;
    uint64_t pruned = 0, witnessed_size = 0;
    std::set<PublicKey> rewritten{}, reset{};  // of the peers' logs
  };

  // The store and the identity outlive the historian.
  static absl::StatusOr<Historian> Open(Store& store, const Ed25519Identity& self,
                                        const history::StatedRetention& retention, Now now);

  void OnBulletin(const Digest& cluster_id, history::Bulletin bulletin);
  void OnLink(const Digest& cluster_id, NodeIndex peer);
  // Call it after the two above and after Serve, every second, and immediately while busy(). After
  // an error, the next call repeats the work.
  absl::Status Step(const std::vector<Served>& served, Now now);
  bool busy() const { return busy_; }

  // The body of GET /v1/history/WHAT?QUERY. INVALID_ARGUMENT for a wrong query.
  absl::StatusOr<std::string> Serve(std::string_view what, std::string_view query, Now now);
  Standing standing() const;

 private:
  Historian(Store& store, const Ed25519Identity& self, const history::StatedRetention& retention,
            history::Log log, history::Witness witness);
  absl::Status Extend(Now now);
  absl::Status Publish(const Served& served, history::BulletinRelay& relay, Now now);
  absl::Status AdvanceSequence(Now now);
  history::Book KnownNotes() const;
  absl::StatusOr<std::string> ServeRange(std::string_view what, uint64_t from, uint64_t size) const;

  Store* store_;
  const Ed25519Identity* self_;
  history::StatedRetention retention_;
  history::Log log_;
  history::Witness witness_;
  LeafCollector collector_;
  std::map<Digest, history::BulletinRelay> relays_;  // by cluster_id
  std::map<Digest, NodeSet> linked_;                 // of the served rosters, at the last step
  std::optional<history::Note> witnessed_;  // the largest witnessed checkpoint of the own log
  int64_t extended_minute_ = -1;
  int64_t sequence_ = 0, reserved_sequence_ = 0;  // of the own bulletins; the second is durable
  bool busy_ = false, changed_ = true;
};

}  // namespace decentd
