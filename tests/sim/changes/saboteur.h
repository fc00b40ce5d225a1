// A faulty member. It serves each roster that has its key, but only at times and for some peers. It
// signs any notice, shows each peer another one, and keeps asking after its removal.
#pragma once

#include <memory>
#include <vector>

#include "tests/sim/changes/seat.h"

namespace decentd::sim::changes {

class Saboteur {
 public:
  Saboteur(Site& site, int machine) : site_(site), machine_(machine) { Act(); }

  void Learn(const Roster& roster);
  // From now on, it serves this roster faithfully if `runs`, and is silent otherwise. If the roster
  // has removed it, it keeps asking in the earlier ones.
  void Settle(const Roster& last, bool runs);

 private:
  void Act();
  void Misbehave(SimSeat& seat);
  void SendAnyNotice(SimSeat& seat);

  Site& site_;
  const int machine_;
  std::vector<Roster> rosters_;
  std::vector<std::unique_ptr<SimSeat>> seats_;
  bool settled_ = false, asks_ = true;
  uint64_t sequence_ = 0;
};

}  // namespace decentd::sim::changes
