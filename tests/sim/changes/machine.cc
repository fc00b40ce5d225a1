#include "tests/sim/changes/machine.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/check.h"

namespace decentd::sim::changes {
namespace {

constexpr int64_t kMaintainEveryMs = 1'000;

spdlog::logger& SilentLogger() {
  thread_local spdlog::logger logger("");
  logger.set_level(spdlog::level::off);
  return logger;
}

absl::Status Died() { return absl::UnavailableError("the machine has died"); }

}  // namespace

Machine::Machine(Site& site, int number, Hooks hooks)
    : site_(site), number_(number), hooks_(std::move(hooks)), disk_(Random(site.random.Next())) {}

void Machine::Join(const Roster& roster) {
  file_ = roster;
  Add(roster);
}

void Machine::Start() {
  site_.Trace(number_, "starts");
  dying_ = false;
  switched_epoch_ = 0;
  rejection_ = absl::OkStatus();
  disk_.set_state(Disk::State::kGood);
  notices_.emplace();
  for (const SeatRecord& record : records_) {
    SimSeat& seat = SeatOf(record.roster);
    seat.RestartTwin();
    if (record.live()) seat.Start(&*notices_, RemovedAtStart(records_, record, *file_));
  }
  const Roster configured = *file_;
  changes_.emplace(ChangingNode{KeyOf(number_), "", disk_, *notices_, *this, SilentLogger()},
                   configured);
  site_.scheduler.In(site_.random.Between(0, kMaintainEveryMs),
                     [this, boot = ++boot_] { Maintain(boot); });
}

void Machine::Crash() {
  if (!changes_) return;
  site_.Trace(number_, "stops");
  for (const auto& seat : seats_) seat->Crash();
  changes_.reset();
}

void Machine::Maintain(uint64_t boot) {
  if (!up() || boot != boot_) return;
  site_.scheduler.In(kMaintainEveryMs, [this, boot] { Maintain(boot); });
  SeatRecord& oldest = *Served().front();
  if (oldest.state == SeatRecord::State::kClosing &&
      IsPastClosingEnd(oldest, SeatOf(oldest.roster).Status(), Clock())) {
    site_.Reach(number_, "a closing roster outlives its rounds");
    End(oldest);
  }
  maintaining_ = true;
  changes_->Maintain();
  maintaining_ = false;
}

bool Machine::Survives() {
  const bool may_die = site_.script.fragile.contains(number_) && changes_ &&
                       site_.scheduler.now_ms() < site_.script.healed_ms;
  if (!dying_ && may_die && site_.random.Chance(250)) {
    site_.Reach(number_, "a node dies between two steps");
    dying_ = true;
    disk_.set_state(Disk::State::kFull);
    hooks_.on_death(*this);
  }
  return !dying_;
}

void Machine::Ask() {
  SimSeat& seat = SeatOf(Present());
  if (!rejection_.ok()) site_.Reach(number_, "a node that is left behind refuses a question");
  seat.Ask(/*submits=*/rejection_.ok());
  if (site_.random.Chance(200)) seat.AskLocally();
}

Now Machine::Clock() const {
  return {site_.scheduler.now_ms(), kEpochMs + site_.scheduler.now_ms()};
}

bool Machine::HasAdopted(const Roster& roster) const {
  return std::ranges::any_of(records_, [&](const SeatRecord& one) {
    return one.roster.cluster_id() == roster.cluster_id();
  });
}

bool Machine::Serves(const Roster& roster) const {
  return HasAdopted(roster) && SeatOf(roster).up();
}

SimSeat& Machine::SeatOf(const Roster& roster) const {
  const auto found = std::ranges::find(seats_, roster.cluster_id(),
                                       [](const auto& one) { return one->roster().cluster_id(); });
  Require(found != seats_.end(), "the machine has adopted the roster");
  return **found;
}

std::vector<SeatRecord*> Machine::Served() {
  std::vector<SeatRecord*> served;
  for (SeatRecord& record : records_) {
    if (record.live()) served.push_back(&record);
  }
  return served;
}

std::vector<ServedRoster> Machine::View() const {
  std::vector<ServedRoster> view;
  for (const SeatRecord& one : records_) {
    if (!one.live()) continue;
    view.push_back(
        {one.roster, one.state == SeatRecord::State::kClosing, SeatOf(one.roster).Status()});
  }
  return view;
}

const Roster& Machine::Present() const {
  const auto present = std::ranges::find_if(
      records_, [this](const SeatRecord& one) { return MayBePresent(one, switched_epoch_); });
  Require(present != records_.end(), "a node has a present roster");
  return present->roster;
}

void Machine::Add(const Roster& roster) {
  records_.push_back({roster, "", SeatRecord::State::kActive, Clock().unix_ms});
  seats_.push_back(std::make_unique<SimSeat>(site_, number_, roster));
}

absl::StatusOr<RosterStatus> Machine::Adopt(const Roster& roster) {
  if (absl::Status room = CheckRoomFor(records_, roster); !room.ok()) return room;
  if (!Survives()) return Died();
  site_.Trace(number_, "adopts " + Named(roster));
  Add(roster);
  seats_.back()->Start(&*notices_, std::nullopt);
  return RosterStatus{};
}

void Machine::Switch() {
  const std::vector<SeatRecord*> both = Served();
  if (both.size() < 2 || !Survives()) return;
  const Roster &old = both[0]->roster, &next = both[1]->roster;
  if (file_->cluster_id() != next.cluster_id()) hooks_.on_switch(*this, old, next);
  site_.Trace(number_, "switches to " + Named(next));
  SeatOf(old).node().Push({input::Switched{RemovedMembers(old, next)}});
  file_ = next;
  switched_epoch_ = next.epoch();
}

absl::StatusOr<RosterStatus> Machine::Retire(bool now, bool /*anyway*/) {
  const std::vector<SeatRecord*> both = Served();
  Require(both.size() == 2, "a node retires only the older of two rosters");
  if (!Survives()) return Died();
  SeatRecord& old = *both[0];
  file_ = both[1]->roster;
  if (old.state == SeatRecord::State::kActive) {
    if (!Survives()) return Died();
    site_.Trace(number_, "closes " + Named(old.roster));
    old.state = SeatRecord::State::kClosing;
    old.since_unix_ms = Clock().unix_ms;
    SeatOf(old.roster).node().Push({input::Switched{RemovedMembers(old.roster, *file_)}});
  }
  if (!now) return RosterStatus{};
  if (!Survives()) return Died();
  if (maintaining_) hooks_.on_handover_end(*this, SeatOf(old.roster));
  End(old);
  return RosterStatus{};
}

absl::Status Machine::AbandonNewest() {
  if (!Survives()) return Died();
  site_.Reach(number_, "an approval replaces an earlier one");
  End(*Served().back());
  return absl::OkStatus();
}

void Machine::End(SeatRecord& record) {
  site_.Trace(number_, "retires " + Named(record.roster));
  SimSeat& seat = SeatOf(record.roster);
  if (seat.UnfinishedLocalRounds() > 0) site_.Reach(number_, "a local round outlives its roster");
  seat.End();
  record.state = SeatRecord::State::kRetired;
}

void Machine::SendNotice(const Roster& roster, NodeIndex peer, const std::string& bytes) {
  if (!dying_ && Serves(roster)) SeatOf(roster).SendNotice(peer, bytes);
}

}  // namespace decentd::sim::changes
