// A timer that counts the CPU time of the whole process, so it does not wake an idle one.
#pragma once

#include <chrono>
#include <ctime>
#include <optional>

namespace decentd {

// Only the constructing thread may use it. This thread blocks SIGVTALRM from then on.
class WorkTimer {
 public:
  explicit WorkTimer(std::chrono::nanoseconds interval);
  WorkTimer(const WorkTimer&) = delete;
  WorkTimer& operator=(const WorkTimer&) = delete;
  ~WorkTimer();

  // False if the system has refused the timer.
  bool running() const { return running_; }
  // For poll: readable after each interval, until TakeExpiry.
  int descriptor() const { return descriptor_; }
  // Whether an interval has ended since the previous call. Does not block.
  bool TakeExpiry() const;

 private:
  int descriptor_ = -1;
  std::optional<timer_t> timer_;
  bool running_ = false;
};

}  // namespace decentd
