#include "node/transport/work_timer.h"

#include <sys/signalfd.h>
#include <unistd.h>

#include <csignal>

namespace decentd {

// timerfd_create does not support CPU clocks, so the expiry arrives as a signal for this thread.
WorkTimer::WorkTimer(std::chrono::nanoseconds interval) {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGVTALRM);
  if (pthread_sigmask(SIG_BLOCK, &signals, nullptr) != 0) return;
  descriptor_ = signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC);
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = SIGVTALRM;
  event._sigev_un._tid = gettid();  // older versions of glibc lack sigev_notify_thread_id
  timer_t timer{};
  if (descriptor_ < 0 || timer_create(CLOCK_PROCESS_CPUTIME_ID, &event, &timer) != 0) return;
  timer_ = timer;
  constexpr std::chrono::seconds kSecond{1};
  const timespec period{interval / kSecond, (interval % kSecond).count()};
  const itimerspec schedule{period, period};
  running_ = timer_settime(timer, 0, &schedule, nullptr) == 0;
}

WorkTimer::~WorkTimer() {
  if (timer_) timer_delete(*timer_);
  if (descriptor_ >= 0) close(descriptor_);
}

bool WorkTimer::TakeExpiry() const {
  signalfd_siginfo expiry{};
  return read(descriptor_, &expiry, sizeof expiry) > 0;
}

}  // namespace decentd
