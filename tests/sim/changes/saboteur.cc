#include "tests/sim/changes/saboteur.h"

#include "node/config/roster_line.h"
#include "node/membership/notice.h"

namespace decentd::sim::changes {

void Saboteur::Learn(const Roster& roster) {
  rosters_.push_back(roster);
  if (!IndexIn(roster, machine_)) return;
  seats_.push_back(std::make_unique<SimSeat>(site_, machine_, roster));
  if (site_.random.Chance(700)) seats_.back()->Start(nullptr, std::nullopt);
}

void Saboteur::Settle(const Roster& last, bool runs) {
  settled_ = true;
  asks_ = !IndexIn(last, machine_);
  for (const auto& seat : seats_) {
    seat->Crash();
    const bool is_last = seat->roster().cluster_id() == last.cluster_id();
    if (asks_ || (runs && is_last)) seat->Start(nullptr, std::nullopt);
  }
}

void Saboteur::Act() {
  site_.scheduler.In(site_.random.Between(500, 6'000), [this] { Act(); });
  if (seats_.empty()) return;
  SimSeat& seat = *seats_[site_.random.Below(seats_.size())];
  if (asks_ && seat.up() && site_.random.Chance(250)) seat.Ask(/*submits=*/true);
  if (!settled_) Misbehave(seat);
}

void Saboteur::Misbehave(SimSeat& seat) {
  if (!seat.up()) {
    if (site_.random.Chance(400)) seat.Start(nullptr, std::nullopt);
    return;
  }
  const int kind = site_.random.Index(10);
  if (kind == 0) return seat.Crash();
  if (kind > 2) return SendAnyNotice(seat);
  const int peer = site_.random.Index(site_.script.machines);
  seat.arena().Block(machine_, peer, true);
  site_.scheduler.At(site_.random.Between(site_.scheduler.now_ms(), site_.script.healed_ms),
                     [this, &seat, peer] { seat.arena().Block(machine_, peer, false); });
}

void Saboteur::SendAnyNotice(SimSeat& seat) {
  const bool switched = site_.random.Chance(400);
  const Roster& any = rosters_[site_.random.Below(rosters_.size())];
  sequence_ += site_.random.Below(2);  // also two notices with one sequence
  const std::string notice =
      SignNotice(KeyOf(machine_), switched ? NoticeKind::kSwitched : NoticeKind::kApproval,
                 seat.roster().cluster_id(), sequence_, switched ? "" : EncodeRosterLine(any));
  seat.SendNotice(Index(site_.random.Index(seat.roster().n())), notice);
}

}  // namespace decentd::sim::changes
