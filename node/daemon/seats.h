// Presents all adopted rosters of a node as one council. The seat of a query's roster runs its
// round. Rounds of retired rosters are read from the store. The list of adopted rosters is stored
// too.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/questions/asking/own_nodes.h"
#include "node/council/council.h"
#include "node/council/peer_info.h"
#include "node/api/ask/query_check.h"
#include "node/daemon/seat.h"
#include "node/runtime/board.h"

namespace decentd {

// "roster 5a0cde73b900 (epoch 2)".
std::string Named(const Roster& roster);

// Thread-safe.
class Seats final : public Council {
 public:
  // Starts the seats in the store. If `configured` is a different roster, adopts it and closes the
  // previous one. FAILED_PRECONDITION, with the next step, if it is not newer or does not contain
  // this node. `environment` outlives the seats.
  static absl::StatusOr<std::unique_ptr<Seats>> Open(const SeatEnvironment& environment,
                                                     const Roster& configured);
  ~Seats() override;

  // Serves the roster permanently, in addition to the present one. For an adopted roster, only
  // updates its addresses. FAILED_PRECONDITION if the roster cannot be adopted.
  absl::StatusOr<RosterStatus> Adopt(const Roster& roster);
  // Replaces the roster file, and stops accepting questions for the oldest served roster. With `now`,
  // abandons its open rounds immediately. Else it ends when no node can have an open round for it.
  // FAILED_PRECONDITION if no newer roster is served, or if too few nodes serve the newer one and
  // `anyway` is false.
  absl::StatusOr<RosterStatus> Retire(bool now, bool anyway);
  // Makes the newer of two rosters the present one, and puts it into the roster file. The older one
  // still accepts questions.
  void Switch();
  // Retires the newer of two rosters, and abandons its open rounds.
  absl::Status AbandonNewest();
  // Submit returns this error, until it is OK again.
  void RejectQuestions(absl::Status error);
  // Ends closing rosters and deletes old rounds. Call it every few seconds.
  void Maintain();
  // Deletes the rounds that exceed the retention, and waits for the disk. Returns the number of
  // those that stay, because their queries have not expired. UNAVAILABLE without the peers' time.
  absl::StatusOr<uint64_t> ApplyRetention();
  // Stops all seats until the next start. Idempotent.
  void Stop();

  // Stores the rounds that the node lacks, within its retention. An unknown roster is added as a
  // retired one. REQUIRES: the caller trusts the roster, and the proofs are of its council.
  absl::Status Import(const Roster& roster, std::vector<CheckedBundle> proofs);
  // As ArchiveExchange::Send. A removed member receives none, also while its roster is closing.
  bool SendArchiveNotice(const PublicKey& member, const std::string& notice) const;

  struct Served {
    Roster roster;  // with its newest addresses
    std::shared_ptr<Seat> seat;
    bool closing = false;
  };
  std::vector<Served> Serving() const;  // oldest first

  // The oldest active roster, or the one of Switch. New questions use it by default.
  Roster present() const;
  const Signer& identity() const { return environment_.identity; }
  OwnNodes own_nodes() const;
  // Also applies OwnNodes::Check.
  absl::StatusOr<Verified<Query>> Check(const Envelope& envelope) const;
  std::vector<PeerInfo> Peers() const;
  // The difference between the peers' clocks and this node's clock, see clock_offset.h.
  std::optional<double> ClockOffsetMs() const;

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
  };
  // An adopted roster. Immutable, so a change of its state creates a new object. A reference keeps
  // the seat in memory, but the seat can stop.
  struct Adopted {
    Adopted(const SeatEnvironment& environment, SeatRecord of_table, std::shared_ptr<Seat> taken);
    Shelf& council() { return shelves.front(); }
    const SeatRecord record;
    const std::shared_ptr<Seat> seat;  // null if retired
    std::list<Shelf> shelves;          // the council's, and the twin's if the roster has this node
  };
  using AdoptedPtr = std::shared_ptr<Adopted>;
  using ShelfPtr = std::shared_ptr<Shelf>;  // keeps its Adopted in memory

  explicit Seats(const SeatEnvironment& environment) : environment_(environment) {}

  absl::Status OpenConfigured(const Roster& configured);
  absl::Status CheckAdoptable(const Roster& roster) const;
  // Closes the rosters `replaced` in the same write.
  absl::StatusOr<AdoptedPtr> TakeNew(const Roster& roster, const std::vector<AdoptedPtr>& replaced);
  absl::StatusOr<AdoptedPtr> TakeStored(const SeatRecord& record,
                                        const std::optional<NodeSet>& removed = std::nullopt);
  absl::StatusOr<AdoptedPtr> FindOrAddRetired(const Roster& roster);
  absl::Status Save(const SeatRecord& record);
  void Add(AdoptedPtr adopted);
  // Changes the stored state, then the state in memory.
  absl::StatusOr<AdoptedPtr> SetState(const AdoptedPtr& of, SeatRecord::State state);
  // Changes the state in memory. Removes the seat if the roster is retired.
  AdoptedPtr Replace(const AdoptedPtr& of, SeatRecord record);
  absl::Status End(const AdoptedPtr& closing, const std::string& reason);
  void AdvanceFile(const Roster& old, const Roster& next) const;
  absl::Status ImportInto(const ShelfPtr& shelf, std::vector<CheckedBundle> proofs,
                          std::unique_lock<std::mutex> changing);
  void RetainKept(Shelf& kept, int64_t now_unix_ms);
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
  int64_t next_retain_ms_ = 0;     // monotonic
};

}  // namespace decentd
