// This node's membership in one roster, with its own replica, links and keyspace. A node has one
// seat, or two while the roster changes. They share the key, models, port and disk, but no rounds
// (docs/internals/adr/0010-roster-change.md).
#pragma once

#include <spdlog/logger.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "crypto/tls_identity.h"
#include "node/council/drafts.h"
#include "node/council/peer_info.h"
#include "node/codec/verifier.h"
#include "node/config/node_config.h"
#include "node/daemon/archive_exchange.h"
#include "node/daemon/daemon.h"
#include "node/daemon/draft_relay.h"
#include "node/daemon/history_keeper.h"
#include "node/membership/notice_board.h"
#include "node/base/live_setting.h"
#include "node/llm/models.h"
#include "node/daemon/metrics/metrics.h"
#include "node/runtime/driver.h"
#include "node/runtime/database/seat_table.h"
#include "node/transport/grpc_links.h"
#include "storage/keyspace.h"
#include "storage/store.h"

namespace decentd {

// Shared by all seats of a node. Outlives them.
struct SeatEnvironment {
  const NodeConfig& config;
  const Signer& identity;
  TlsIdentity tls;
  uint64_t boot;
  std::string version;
  PeerServer& server;
  Store& store;  // of all seats
  Models& models;
  Metrics& metrics;
  std::shared_ptr<spdlog::logger> logger;
  WrapLinks wrap_links;
  WrapReceiver wrap_receiver;
  NoticeBoard* notices = nullptr;  // null: the links ignore notices
  HistoryKeeper* history = nullptr;  // set if `notices` is
  std::shared_ptr<DraftBoard> drafts = std::make_shared<DraftBoard>();
  spending::Spending* spending = nullptr;
  ArchiveExchange* archives = nullptr;  // null: its notices count as faults
  LiveSetting<uint32_t> max_open_rounds = config.limits.max_open_rounds;
};

Retention RetentionOf(const NodeConfig& config, const Roster& roster);
// For a seat and for its twin.
Replica::Options ReplicaOptionsOf(const SeatEnvironment& environment, const Roster& roster,
                                  NodeIndex self);
Driver::Log LogOf(const SeatEnvironment& environment);

// Thread-safe.
class Seat {
 public:
  // Recovers the state from the keyspace and starts. `on_halt` is called on the seat's thread if
  // this node must not vote any more. FAILED_PRECONDITION if the node's key is not in the roster.
  // `removed`: as in Replica::Options.
  static absl::StatusOr<std::unique_ptr<Seat>> Take(
      const SeatEnvironment& environment, const SeatRecord& record,
      std::function<void(const std::string& reason)> on_halt,
      const std::optional<NodeSet>& removed = std::nullopt);
  ~Seat();  // calls Stop

  const Roster& roster() const { return roster_; }
  const Verifier& verifier() const { return verifier_; }
  Driver& council() { return driver_; }
  std::vector<PeerInfo> Peers();
  // The time that the peers' clocks have reached, see clock_offset.h.
  std::optional<int64_t> TimeOfPeers();
  // Uses the addresses of `moved`. REQUIRES: it has the same cluster_id.
  void SetAddresses(const Roster& moved);
  // Returns false if the peer has no link or a full queue.
  bool SendNotice(NodeIndex peer, const std::string& bytes);

  // Stops until the next start. Open rounds stay in the journal. Idempotent.
  void Stop();
  // Stops permanently and abandons open rounds. Watchers receive the reason.
  void End(const std::string& reason);

 private:
  Seat(const SeatEnvironment& environment, const SeatRecord& record, NodeIndex self);
  void StartRelay();

  const Roster roster_;
  const NodeIndex self_;
  Keyspace store_;
  const Verifier verifier_;
  const std::shared_ptr<DraftBoard> drafts_;
  const std::shared_ptr<DraftRelay> relay_;
  Driver driver_;
  std::unique_ptr<LinkReceiver> receiver_;  // of wrap_receiver, or null
  std::unique_ptr<GrpcLinks> links_;
  std::atomic<bool> has_links_ = false;  // links_ is set, for the threads of the links
  std::unique_ptr<Links> wrapped_;
};

}  // namespace decentd
