// An honest node with the daemon's own RosterChanges. It only executes their steps on simulated
// seats. Its records, its roster file and its disk survive a crash.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/membership/roster_changes.h"
#include "tests/sim/changes/seat.h"
#include "tests/sim/disk.h"

namespace decentd::sim::changes {

class Machine final : public Seating {
 public:
  // The oracle's view of a machine's steps. Each is called before the step.
  struct Hooks {
    std::function<void(Machine&, const Roster& old, const Roster& next)> on_switch;
    std::function<void(Machine&, SimSeat& old)> on_handover_end;
    std::function<void(Machine&)> on_death;  // between two durable steps
  };

  Machine(Site& site, int number, Hooks hooks);

  void Join(const Roster& roster);  // writes its first roster file
  bool has_joined() const { return file_.has_value(); }
  void Start();
  void Crash();
  bool up() const { return changes_.has_value() && !dying_; }
  int number() const { return number_; }
  RosterChanges& changes() { return *changes_; }

  void Ask();  // under the present roster
  bool HasAdopted(const Roster& roster) const;
  bool Serves(const Roster& roster) const;
  SimSeat& SeatOf(const Roster& roster) const;
  const std::vector<std::unique_ptr<SimSeat>>& seats() const { return seats_; }

  // Seating
  Now Clock() const override;
  std::vector<SeatRecord> Records() const override { return records_; }
  std::vector<ServedRoster> View() const override;
  Roster present() const override { return Present(); }
  const Roster& Present() const;
  RosterStanding Standing() override { return {}; }  // simulated links claim no other roster
  absl::StatusOr<RosterStatus> Adopt(const Roster& roster) override;
  void Switch() override;
  absl::StatusOr<RosterStatus> Retire(bool now, bool anyway) override;
  absl::Status AbandonNewest() override;
  void RejectQuestions(absl::Status error) override { rejection_ = std::move(error); }
  void SendNotice(const Roster& roster, NodeIndex peer, const std::string& bytes) override;

 private:
  void Maintain(uint64_t boot);
  void Add(const Roster& roster);
  void End(SeatRecord& record);
  std::vector<SeatRecord*> Served();
  // Precedes each durable step. After false, no write succeeds until the restart.
  bool Survives();

  Site& site_;
  const int number_;
  const Hooks hooks_;
  Disk disk_;
  std::optional<Roster> file_;
  std::vector<SeatRecord> records_;
  std::vector<std::unique_ptr<SimSeat>> seats_;

  uint64_t boot_ = 0;
  bool dying_ = false, maintaining_ = false;
  uint32_t switched_epoch_ = 0;
  absl::Status rejection_;
  std::optional<NoticeBoard> notices_;
  std::optional<RosterChanges> changes_;
};

}  // namespace decentd::sim::changes
