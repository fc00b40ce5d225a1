// The deliveries of one member in one phase, for status and metrics. No wait depends on them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

namespace decentd {

class DeliveryStatistics {
 public:
  void AddTime(double ms) { usual_ms_ = usual_ms_ ? *usual_ms_ + (ms - *usual_ms_) / 8 : ms; }
  // `cut_at_ms`: the duration of a phase that did not need slower members, which are not counted.
  // `replied`: also with an abstention.
  void AddRound(bool usable, bool replied, std::optional<double> cut_at_ms) {
    if (usable || replied) silent_rounds_ = 0;
    absences_ = usable ? 0 : std::min(absences_ + 1, kRecentRounds);
    overdue_ = !usable && (overdue_ || (cut_at_ms && usual_ms_ && *usual_ms_ < *cut_at_ms));
    // A model's times vary, so only a long absence shows that a fast member has stopped.
    if (!usable && cut_at_ms && (absences_ < kRecentRounds || !overdue_)) return;
    if (!usable && !replied) ++silent_rounds_;
    rounds_ = std::min(rounds_ + 1, kRecentRounds);
    missed_ = missed_.value_or(0) + ((usable ? 0 : 1) - missed_.value_or(0)) / rounds_;
  }

  std::optional<double> usual_ms() const { return usual_ms_; }  // since the start of the phase
  std::optional<double> missed() const { return missed_; }      // a share of the recent rounds
  uint64_t silent_rounds() const { return silent_rounds_; }     // since the last reply

 private:
  static constexpr int kRecentRounds = 20;
  int rounds_ = 0;
  uint64_t silent_rounds_ = 0;
  int absences_ = 0;      // since the last usable delivery
  bool overdue_ = false;  // one of these phases lasted longer than the member's usual time
  std::optional<double> usual_ms_, missed_;
};

}  // namespace decentd
