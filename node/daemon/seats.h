// Presents all adopted rosters of a node as one council. The seat of a query's roster runs its
// round. Rounds of retired rosters are read from the store. The list of adopted rosters is stored
// too.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/questions/asking/own_nodes.h"
#include "node/council/council.h"
#include "node/council/deletion.h"
#include "node/council/peer_info.h"
#include "node/api/ask/query_check.h"
#include "node/daemon/seat.h"
#include "node/daemon/twin.h"
#include "node/membership/seating.h"
#include "node/runtime/board.h"

namespace decentd {

// Thread-safe.
class Seats final : public Council, public Seating {
 public:
  // Starts the seats in the store. If `configured` is a different roster, adopts it and closes the
  // previous one. FAILED_PRECONDITION, with the next step, if it is not newer or does not contain
  // this node. `environment` outlives the seats.
  static absl::StatusOr<std::unique_ptr<Seats>> Open(const SeatEnvironment& environment,
                                                     const Roster& configured);
  ~Seats() override;

  // A backup or a repair can bring back a roster that the node has left, with its removed members.
  // Retires those before this epoch, but never the newest one.
  absl::Status RetireBefore(uint32_t epoch);
  // Ends closing rosters and deletes old rounds. Call it every few seconds.
  void Maintain();
  // Deletes the rounds that exceed the retention, and waits for the disk. Returns the number of
  // those that stay, because their queries have not expired. Without the peers' time, it deletes only
  // local rounds, and returns UNAVAILABLE.
  absl::StatusOr<uint64_t> ApplyRetention();
  // Stops all seats until the next start. Idempotent.
  void Stop();

  // Stores the rounds that the node lacks, within its retention. An unknown roster is added as a
  // retired one. REQUIRES: the caller trusts the roster, and the proofs are either all of its
  // council, or all local rounds of SelfIn.
  absl::Status Import(const Roster& roster, std::vector<CheckedBundle> proofs);
  // Writes the tombstones, and waits for the disk. Skips the rounds of an unknown roster.
  absl::Status Delete(const std::vector<RoundToDelete>& rounds);
  // Whether this node has the round open, and other operators rely on its votes.
  bool MustEndFirst(const RoundToDelete& round) const;
  // As ArchiveExchange::Send. A removed member receives none, also while its roster is closing.
  bool SendArchiveNotice(const PublicKey& member, const std::string& notice) const;

  struct Served {
    Roster roster;  // with its newest addresses
    std::shared_ptr<Seat> seat;
  };
  std::vector<Served> Serving() const;  // oldest first

  // This node's place in a roster: that of its key, or of its name before it got a new key.
  std::optional<NodeIndex> SelfIn(const Roster& roster) const { return SelfIn(environment_, roster); }
  const Signer& identity() const { return environment_.identity; }
  OwnNodes own_nodes() const;
  // Also applies OwnNodes::Check.
  absl::StatusOr<Verified<Query>> Check(const Envelope& envelope) const;
  std::vector<PeerInfo> Peers() const;
  // The difference between the peers' clocks and this node's clock, see clock_offset.h.
  std::optional<double> ClockOffsetMs() const;

  // Seating
  Now Clock() const override { return Driver::Clock(); }
  std::vector<SeatRecord> Records() const override;
  std::vector<ServedRoster> View() const override;
  Roster present() const override;
  RosterStanding Standing() override { return RosterStandingOf(Status(), Peers()); }
  absl::StatusOr<RosterStatus> Adopt(const Roster& roster) override;
  void Switch() override;
  absl::StatusOr<RosterStatus> Retire(bool now, bool anyway) override;
  absl::Status AbandonNewest() override;
  void RejectQuestions(absl::Status error) override;
  void SendNotice(const Roster& roster, NodeIndex peer, const std::string& bytes) override;

  // Council
  void Submit(Verified<Query> query, std::function<void(absl::StatusOr<RoundId>)> done) override;
  void Cancel(const Digest& cluster_id, const RoundId& round, const std::string& signature,
              const std::function<void(absl::StatusOr<RoundId>)>& done) override;
  absl::StatusOr<std::unique_ptr<Subscription>> Watch(
      const RoundId& round, uint64_t after_seq,
      std::function<void(const RoundEvent&)> on_event) override;
  absl::StatusOr<RoundSummary> GetRound(const RoundId& round) override;
  void HoldCall(const RoundId& round) override;
  absl::StatusOr<std::vector<RoundSummary>> ListRounds(size_t limit,
                                                       std::optional<RoundId> after) override;
  absl::StatusOr<std::string> GetBundle(const RoundId& round) override;
  NodeStatus Status() override;
  absl::StatusOr<std::vector<StoredEvidence>> ListEvidence() override;
  absl::StatusOr<std::vector<StoredEvidence>> EvidenceOf(const RoundId& round) override;

 private:
  // The rounds of a seat or of its twin.
  struct Shelf {
    Shelf(Store& whole, const std::string& keyspace, Roster of_rounds, Driver* running);
    const Roster roster;
    Keyspace store;
    Driver* const driver;                   // null if retired
    const std::unique_ptr<Board> kept;      // the events of a retired roster's rounds, else null
    std::atomic<uint64_t> kept_rounds = 0;  // of a retired roster
    int64_t next_retain_ms = 0;             // the same; monotonic, guarded by changing_
  };
  // An adopted roster. Immutable, so a change of its state creates a new object. A reference keeps
  // the seat in memory, but the seat can stop.
  struct Adopted {
    Adopted(const SeatEnvironment& environment, SeatRecord of_table, std::shared_ptr<Seat> taken,
            std::shared_ptr<Twin> running);
    Shelf& council() { return shelves.front(); }
    NodeStatus Status() const;  // includes the twin's rounds. REQUIRES: it has a seat.
    const SeatRecord record;
    const std::shared_ptr<Seat> seat;  // null if retired
    const std::shared_ptr<Twin> twin;  // outlives the seat until its open rounds have ended
    std::list<Shelf> shelves;          // the council's, and the twin's if the roster has this node
  };
  using AdoptedPtr = std::shared_ptr<Adopted>;
  using ShelfPtr = std::shared_ptr<Shelf>;  // keeps its Adopted in memory

  explicit Seats(const SeatEnvironment& environment) : environment_(environment) {}

  static std::optional<NodeIndex> SelfIn(const SeatEnvironment& environment, const Roster& roster);
  absl::Status OpenConfigured(const Roster& configured);
  absl::Status CheckAdoptable(const Roster& roster) const;
  // Closes the rosters `replaced` in the same write.
  absl::StatusOr<AdoptedPtr> TakeNew(const Roster& roster, const std::vector<AdoptedPtr>& replaced);
  absl::StatusOr<AdoptedPtr> TakeStored(const SeatRecord& record,
                                        const std::optional<NodeSet>& removed = std::nullopt);
  absl::StatusOr<AdoptedPtr> FindOrAddRetired(const Roster& roster);
  std::string NextKeyspace() const;
  absl::Status Save(const SeatRecord& record);
  void Add(AdoptedPtr adopted);
  // Changes the stored state, then the state in memory.
  absl::StatusOr<AdoptedPtr> SetState(const AdoptedPtr& of, SeatRecord::State state);
  // Changes the state in memory. Removes the seat if the roster is retired.
  AdoptedPtr Replace(const AdoptedPtr& of, SeatRecord record);
  AdoptedPtr Exchange(const AdoptedPtr& of, AdoptedPtr changed);
  absl::Status End(const AdoptedPtr& closing, const std::string& reason);
  void AdvanceFile(const Roster& old, const Roster& next) const;
  absl::Status ImportInto(const ShelfPtr& shelf, std::vector<CheckedBundle> proofs,
                          std::unique_lock<std::mutex> changing);
  absl::Status DeleteFrom(Shelf& shelf, const std::map<RoundId, int64_t>& expiries);
  void EndIdleTwin(const AdoptedPtr& retired);
  Now TimeFor(const Shelf& shelf) const;  // REQUIRES: changing_ is held
  void RetainKept(Shelf& kept, Now now);
  void OnHalt(const Seat* found_by, const std::string& reason);
  void SpreadHalts();

  absl::StatusOr<std::vector<StoredEvidence>> FromAll(
      const std::function<absl::StatusOr<std::vector<StoredEvidence>>(const Store&)>& read) const;
  std::vector<AdoptedPtr> all() const;
  std::vector<AdoptedPtr> served() const;
  std::vector<ShelfPtr> shelves() const;
  AdoptedPtr Present() const;
  // `seat`: the status of its seat, or null.
  RosterStatus StatusOf(const Adopted& adopted, const NodeStatus* seat) const;
  RosterStatus StatusNow(const Adopted& adopted) const;

  const SeatEnvironment& environment_;
  std::mutex changing_;  // held during a change of the rosters
  mutable std::mutex mutex_;
  std::vector<AdoptedPtr> adopted_;  // in the order of seat_table::Read
  absl::Status rejection_;
  std::atomic<uint32_t> switched_epoch_ = 0;
  int64_t confirmed_unix_ms_ = 0;  // as in Now
};

}  // namespace decentd
