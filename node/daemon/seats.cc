#include "node/daemon/seats.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/config/earlier_rosters.h"
#include "node/runtime/database/binding.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/used_roster.h"

namespace decentd {
namespace {

// A new roster inherits the highest watermark and the reason not to vote, because both refer to the
// node's key, not to one roster.
absl::StatusOr<WriteBatch> Inherited(Store& store, const SeatRecord& record) {
  const auto keyspaces = seat_table::Keyspaces(store);
  if (!keyspaces.ok()) return keyspaces.status();
  const auto after_loss = WatermarkAfterLoss(store, record.roster.parameters().longest_lifetime_ms);
  if (!after_loss.ok()) return after_loss.status();
  WriteBatch inherited;
  for (const std::string_view key : {keys::kWatermark, keys::kHalted}) {
    std::string max;  // watermarks are big-endian
    if (key == keys::kWatermark && *after_loss > 0) max = keys::BigEndian(*after_loss);
    for (const std::string& keyspace : *keyspaces) {
      const absl::StatusOr<std::string> value = Keyspace(store, keyspace).Get(key);
      if (value.ok()) max = std::max(max, *value);
    }
    if (!max.empty()) inherited.Put(std::string(key), max);
  }
  return Keyspace(store, record.keyspace).InWhole(inherited);
}

// Unless the new roster names another model for this node, its clients can still expect a former one.
void InheritReceivers(Store& store, const PublicKey& self, const SeatRecord& before,
                      const SeatRecord& next, WriteBatch& writes) {
  const std::optional<NodeIndex> was = before.roster.FindKey(self), is = next.roster.FindKey(self);
  if (!was || !is || before.roster.node(*was).model_family != next.roster.node(*is).model_family) return;
  const absl::StatusOr<std::string> stored = Keyspace(store, before.keyspace).Get(keys::kReceivers);
  if (!stored.ok()) return;
  for (const std::string& keyspace : {next.keyspace, seat_table::TwinKeyspaceOf(next.keyspace)}) {
    writes.Put(keyspace + std::string(keys::kReceivers), *stored);
  }
}

// The open rounds of a replaced roster need the present addresses of its members too.
Roster WithAddressesOf(const Roster& file, const Roster& stored) {
  std::vector<RosterNode> nodes = stored.nodes();
  for (RosterNode& node : nodes) {
    if (const auto member = file.FindKey(node.key)) node.addresses = file.node(*member).addresses;
  }
  return Roster(stored.epoch(), std::move(nodes), stored.parameters());
}

SeatRecord InState(SeatRecord record, SeatRecord::State state) {
  record.state = state;
  record.since_unix_ms = Driver::Clock().unix_ms;
  return record;
}

}  // namespace

Seats::Shelf::Shelf(Store& whole, const std::string& keyspace, Roster of_rounds, Driver* running)
    : roster(std::move(of_rounds)),
      store(whole, keyspace),
      driver(running),
      kept(driver != nullptr ? nullptr : std::make_unique<Board>(store)) {
  const auto count = [this](std::string_view, std::string_view) {
    ++kept_rounds;
    return true;
  };
  // After an error, the count is too low. Reads of the rounds report the error.
  if (kept) store.Scan(keys::kByTime, PrefixEnd(keys::kByTime), false, count).IgnoreError();
}

std::optional<NodeIndex> Seats::SelfIn(const SeatEnvironment& environment, const Roster& roster) {
  const std::optional<NodeIndex> by_key = roster.FindKey(environment.identity.public_key());
  return by_key ? by_key : roster.FindName(environment.config.name);
}

Seats::Adopted::Adopted(const SeatEnvironment& environment, SeatRecord of_table,
                        std::shared_ptr<Seat> taken, std::shared_ptr<Twin> running)
    : record(std::move(of_table)), seat(std::move(taken)), twin(std::move(running)) {
  shelves.emplace_back(environment.store, record.keyspace, record.roster,
                       seat ? &seat->council() : nullptr);
  if (const auto self = SelfIn(environment, record.roster)) {
    shelves.emplace_back(environment.store, seat_table::TwinKeyspaceOf(record.keyspace),
                         record.roster.Twin(*self), twin ? &twin->driver() : nullptr);
  }
}

absl::StatusOr<std::unique_ptr<Seats>> Seats::Open(const SeatEnvironment& environment,
                                                   const Roster& configured) {
  std::unique_ptr<Seats> seats(new Seats(environment));
  absl::StatusOr<std::vector<SeatRecord>> stored = seat_table::Read(environment.store);
  if (!stored.ok()) return stored.status();
  // Operators often correct a roster without a new epoch before the first round.
  if (stored->size() == 1 && stored->back().roster.cluster_id() != configured.cluster_id() &&
      stored->back().roster.epoch() >= configured.epoch()) {
    const absl::StatusOr<bool> used = HasUsedRoster(environment.store);
    if (!used.ok()) return used.status();
    if (!*used) {
      environment.logger->info("{} replaces {}, which had no rounds on this node",
                               Named(configured), Named(stored->back().roster));
      WriteBatch writes;
      seat_table::Remove(stored->back(), &writes);
      if (absl::Status status = environment.store.WriteSynced(writes); !status.ok()) return status;
      stored->pop_back();
    }
  }
  for (SeatRecord& record : *stored) {
    // The file can have newer addresses.
    const bool is_replaced = record.live() && record.roster.epoch() < configured.epoch();
    if (is_replaced || record.roster.cluster_id() == configured.cluster_id()) {
      record.roster = WithAddressesOf(configured, record.roster);
      if (absl::Status status = seats->Save(record); !status.ok()) return status;
    }
    absl::StatusOr<AdoptedPtr> taken =
        seats->TakeStored(record, RemovedAtStart(*stored, record, configured));
    if (!taken.ok()) return taken.status();
    seats->Add(*std::move(taken));
  }
  if (absl::Status status = seats->OpenConfigured(configured); !status.ok()) return status;
  seats->SpreadHalts();
  return seats;
}

Seats::~Seats() { Stop(); }

absl::Status Seats::OpenConfigured(const Roster& configured) {
  const auto same = std::ranges::find_if(adopted_, [&](const AdoptedPtr& one) {
    return one->record.roster.cluster_id() == configured.cluster_id();
  });
  if (same != adopted_.end()) {
    // The file was not writable during the change, or an earlier release has left it.
    if ((*same)->record.state != SeatRecord::State::kActive) AdvanceFile(configured, present());
    return absl::OkStatus();
  }
  // The operator cannot retire a roster while the node is stopped, so the older one makes room.
  // It is still active in a backup that was made during a change.
  if (const std::vector<AdoptedPtr> live = served();
      !live.empty() && live.back()->record.roster.epoch() < configured.epoch() &&
      configured.FindKey(environment_.identity.public_key())) {
    if (absl::Status status = RetireBefore(configured.epoch()); !status.ok()) return status;
  }
  if (absl::Status status = CheckAdoptable(configured); !status.ok()) return status;
  // The operator has replaced the file, so the previous rosters close.
  return TakeNew(configured, served()).status();
}

absl::Status Seats::CheckAdoptable(const Roster& roster) const {
  if (!roster.FindKey(environment_.identity.public_key())) {
    return absl::FailedPreconditionError(
        absl::StrCat("the key in ", environment_.config.identity_key, " is not in ", Named(roster),
                     "; add this node's card to the roster (decentctl card, decentctl roster add). "
                     "To remove the node from the council, stop it when the other nodes have "
                     "retired its roster"));
  }
  return CheckRoomFor(Records(), roster);
}

absl::StatusOr<Seats::AdoptedPtr> Seats::TakeStored(const SeatRecord& record,
                                                    const std::optional<NodeSet>& removed) {
  absl::StatusOr<std::shared_ptr<Twin>> twin = Twin::StartIfNeeded(environment_, record);
  if (!twin.ok()) return twin.status();
  if (!record.live()) return std::make_shared<Adopted>(environment_, record, nullptr, *twin);
  auto found_by = std::make_shared<std::atomic<const Seat*>>(nullptr);
  absl::StatusOr<std::unique_ptr<Seat>> seat =
      Seat::Take(environment_, record, [this, found_by](const std::string& reason) {
        OnHalt(found_by->load(), reason);
      }, removed);
  if (!seat.ok()) return seat.status();
  std::shared_ptr<Seat> taken = *std::move(seat);
  *found_by = taken.get();
  return std::make_shared<Adopted>(environment_, record, std::move(taken), *twin);
}

absl::StatusOr<Seats::AdoptedPtr> Seats::TakeNew(const Roster& roster,
                                                 const std::vector<AdoptedPtr>& replaced) {
  const SeatRecord record{roster, NextKeyspace(), SeatRecord::State::kActive, Driver::Clock().unix_ms};
  absl::StatusOr<WriteBatch> writes = Inherited(environment_.store, record);
  if (!writes.ok()) return writes.status();
  seat_table::Put(record, &*writes);
  for (const AdoptedPtr& one : replaced) {
    seat_table::Put(InState(one->record, SeatRecord::State::kClosing), &*writes);
    InheritReceivers(environment_.store, environment_.identity.public_key(), one->record, record,
                     *writes);
  }
  if (absl::Status status = environment_.store.WriteSynced(*writes); !status.ok()) return status;
  absl::StatusOr<AdoptedPtr> taken = TakeStored(record);
  if (!taken.ok()) {
    // The node has not signed anything for the new roster yet.
    WriteBatch undo;
    seat_table::Remove(record, &undo);
    for (const AdoptedPtr& one : replaced) seat_table::Put(one->record, &undo);
    if (absl::Status status = environment_.store.WriteSynced(undo); !status.ok()) return status;
    return taken.status();
  }
  Add(*taken);
  for (const AdoptedPtr& one : replaced) {
    Replace(one, InState(one->record, SeatRecord::State::kClosing));
    environment_.logger->info("{} replaces {}; open rounds of the old roster continue",
                              Named(roster), Named(one->record.roster));
  }
  return taken;
}

void Seats::Add(AdoptedPtr adopted) {
  std::lock_guard lock(mutex_);
  adopted_.push_back(std::move(adopted));
  std::ranges::stable_sort(adopted_, {}, [](const auto& one) { return one->record.roster.epoch(); });
}

// After a repair, the table can have gaps.
std::string Seats::NextKeyspace() const {
  const std::vector<SeatRecord> records = Records();
  size_t number = records.size();
  const auto is_taken = [&](const SeatRecord& one) { return one.keyspace >= seat_table::KeyspaceOf(number); };
  while (std::ranges::any_of(records, is_taken)) ++number;
  return seat_table::KeyspaceOf(number);
}

absl::Status Seats::Save(const SeatRecord& record) {
  WriteBatch writes;
  seat_table::Put(record, &writes);
  return environment_.store.WriteSynced(writes);
}

absl::StatusOr<Seats::AdoptedPtr> Seats::SetState(const AdoptedPtr& of, SeatRecord::State state) {
  SeatRecord record = InState(of->record, state);
  absl::Status saved = Save(record);
  // A retired roster's seat has ended, even if the write failed.
  if (!saved.ok() && record.live()) return saved;
  AdoptedPtr changed = Replace(of, std::move(record));
  if (!saved.ok()) return saved;
  return changed;
}

Seats::AdoptedPtr Seats::Replace(const AdoptedPtr& of, SeatRecord record) {
  const bool live = record.live();
  return Exchange(of, std::make_shared<Adopted>(environment_, std::move(record),
                                                live ? of->seat : nullptr, of->twin));
}

Seats::AdoptedPtr Seats::Exchange(const AdoptedPtr& of, AdoptedPtr changed) {
  std::lock_guard lock(mutex_);
  std::ranges::replace(adopted_, of, changed);
  return changed;
}

absl::StatusOr<RosterStatus> Seats::Adopt(const Roster& roster) {
  std::lock_guard changing(changing_);
  for (const AdoptedPtr& one : served()) {
    if (one->record.roster.cluster_id() != roster.cluster_id()) continue;
    SeatRecord record = one->record;
    record.roster = roster;
    if (absl::Status status = Save(record); !status.ok()) return status;
    const AdoptedPtr moved = Replace(one, std::move(record));
    moved->seat->SetAddresses(roster);
    environment_.logger->info("{} has new addresses", Named(roster));
    return StatusNow(*moved);
  }
  if (absl::Status status = CheckAdoptable(roster); !status.ok()) return status;
  absl::StatusOr<AdoptedPtr> taken = TakeNew(roster, {});
  if (!taken.ok()) return taken.status();
  environment_.logger->info("adopted {} with {} nodes; the previous roster stays active",
                            Named(roster), roster.n());
  return StatusNow(**taken);
}

absl::StatusOr<RosterStatus> Seats::Retire(bool now, bool anyway) {
  std::lock_guard changing(changing_);
  const std::vector<AdoptedPtr> served_now = served();
  if (served_now.size() < 2) {
    return absl::FailedPreconditionError(
        absl::StrCat("cannot retire the only roster of this node",
                     served_now.empty() ? "" : ", " + Named(served_now[0]->record.roster),
                     "; adopt the next one first (decentctl roster adopt). To remove the node from "
                     "the council, stop it"));
  }
  AdoptedPtr oldest = served_now.front();
  if (!anyway) {
    const NodeStatus next = served_now.back()->seat->council().Status();
    const int needed = next.n - next.f;
    if (next.reachable < needed) {
      return absl::FailedPreconditionError(absl::StrCat(
          "only ", next.reachable, " of ", next.n, " nodes serve ",
          Named(served_now.back()->record.roster), ", but rounds need ", needed,
          "; wait for more nodes (decentctl roster status), or use --anyway"));
    }
  }
  // First the file, so that local clients never have a roster that the node rejects.
  AdvanceFile(oldest->record.roster, served_now.back()->record.roster);
  if (oldest->record.state == SeatRecord::State::kActive) {
    absl::StatusOr<AdoptedPtr> closing = SetState(oldest, SeatRecord::State::kClosing);
    if (!closing.ok()) return closing.status();
    oldest = *closing;
    oldest->seat->council().Switch(
        RemovedMembers(oldest->record.roster, served_now.back()->record.roster));
    environment_.logger->info("{} is closing and accepts no new questions",
                              Named(oldest->record.roster));
  }
  if (now) {
    if (absl::Status status = End(oldest, "this node has retired the round's roster");
        !status.ok()) {
      return status;
    }
    for (const AdoptedPtr& one : all()) {
      if (one->record.keyspace == oldest->record.keyspace) oldest = one;
    }
  }
  return StatusNow(*oldest);
}

void Seats::Switch() {
  std::lock_guard changing(changing_);
  const std::vector<AdoptedPtr> both = served();
  if (both.size() < 2) return;
  both[0]->seat->council().Switch(RemovedMembers(both[0]->record.roster, both[1]->record.roster));
  AdvanceFile(both[0]->record.roster, both[1]->record.roster);
  switched_epoch_ = both[1]->record.roster.epoch();
  environment_.logger->info("new questions use {}", Named(both[1]->record.roster));
}

absl::Status Seats::RetireBefore(uint32_t epoch) {
  std::lock_guard changing(changing_);
  for (const AdoptedPtr& one : served()) {
    if (one->record.roster.epoch() >= epoch || one == served().back()) continue;
    const absl::Status ended = End(one, "this node has retired the round's roster");
    if (!ended.ok()) return ended;
  }
  return absl::OkStatus();
}

absl::Status Seats::AbandonNewest() {
  std::lock_guard changing(changing_);
  const std::vector<AdoptedPtr> both = served();
  if (both.size() < 2) return absl::OkStatus();
  return End(both[1], "this node has abandoned the round's roster");
}

std::vector<Seats::Served> Seats::Serving() const {
  std::vector<Served> serving;
  for (const AdoptedPtr& one : served()) serving.push_back({one->record.roster, one->seat});
  return serving;
}

std::vector<SeatRecord> Seats::Records() const {
  std::vector<SeatRecord> records;
  for (const AdoptedPtr& one : all()) records.push_back(one->record);
  return records;
}

std::vector<ServedRoster> Seats::View() const {
  std::vector<ServedRoster> view;
  for (const AdoptedPtr& one : served()) {
    view.push_back({one->record.roster, one->record.state == SeatRecord::State::kClosing,
                    one->seat->council().Status()});
  }
  return view;
}

void Seats::SendNotice(const Roster& roster, NodeIndex peer, const std::string& bytes) {
  for (const AdoptedPtr& one : served()) {
    if (one->record.roster.cluster_id() == roster.cluster_id()) one->seat->SendNotice(peer, bytes);
  }
}

// The database decides which rosters the node serves, so a read-only file does not stop a change.
void Seats::AdvanceFile(const Roster& old, const Roster& next) const {
  const std::string& file = environment_.config.roster;
  if (absl::Status status = AdvanceRosterFile(file, old, next); !status.ok()) {
    environment_.logger->warn("cannot put {} into {}: {}; replace the file yourself", Named(next),
                              file, std::string(status.message()));
  }
}

std::vector<Seats::AdoptedPtr> Seats::all() const {
  std::lock_guard lock(mutex_);
  return adopted_;
}

std::vector<Seats::AdoptedPtr> Seats::served() const {
  std::vector<AdoptedPtr> served = all();
  std::erase_if(served, [](const AdoptedPtr& one) { return one->seat == nullptr; });
  return served;
}

std::vector<Seats::ShelfPtr> Seats::shelves() const {
  std::vector<ShelfPtr> shelves;
  for (const AdoptedPtr& one : all()) {
    for (Shelf& shelf : one->shelves) shelves.emplace_back(one, &shelf);
  }
  return shelves;
}

OwnNodes Seats::own_nodes() const {
  return {environment_.identity.public_key(), environment_.config.own_peers};
}

Seats::AdoptedPtr Seats::Present() const {
  const std::vector<AdoptedPtr> served_now = served();
  const auto present = std::ranges::find_if(served_now, [this](const AdoptedPtr& one) {
    return MayBePresent(one->record, switched_epoch_);
  });
  return present != served_now.end() ? *present : served_now.back();
}

Roster Seats::present() const { return Present()->record.roster; }

}  // namespace decentd
