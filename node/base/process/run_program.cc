#include "node/base/process/run_program.h"

#include <poll.h>

#include <csignal>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "node/base/process/child_process.h"
#include "node/base/text/text.h"

namespace decentd {

absl::StatusOr<ProgramResult> RunProgram(const std::vector<std::string>& argv, std::string input,
                                         const ProgramLimits& limits) {
  constexpr int kPollMs = 100;
  // A program that closes its input early must not end this process.
  sigset_t broken_pipe, before;
  sigemptyset(&broken_pipe);
  sigaddset(&broken_pipe, SIGPIPE);
  pthread_sigmask(SIG_BLOCK, &broken_pipe, &before);
  const absl::Cleanup unblock = [&] {
    const timespec no_wait{};
    sigtimedwait(&broken_pipe, nullptr, &no_wait);
    pthread_sigmask(SIG_SETMASK, &before, nullptr);
  };

  const auto started = ChildProcess::Start(argv, std::move(input), limits.output_bytes);
  if (!started.ok()) return started.status();
  ChildProcess& child = **started;
  if (limits.memory_bytes != 0) {
    // The limit of processor time also ends a program whose parent was killed.
    const absl::Status limited = child.Limit(limits.memory_bytes, 2 * limits.time);
    if (!limited.ok()) return limited;
  }
  const auto deadline = std::chrono::system_clock::now() + limits.time;
  while (!child.ended()) {
    if (limits.cancelled && limits.cancelled()) return absl::CancelledError("cancelled");
    if (std::chrono::system_clock::now() > deadline) {
      return absl::DeadlineExceededError(Concat("no result within ", limits.time.count(), " s"));
    }
    std::vector<pollfd> polls;
    child.AddPolls(polls);
    poll(polls.data(), polls.size(), kPollMs);
    child.Advance();
    if (child.too_long()) {
      return absl::ResourceExhaustedError(
          Concat("more than ", limits.output_bytes, " bytes of output"));
    }
  }
  return ProgramResult{child.output(), child.error_text(), child.Failure()};
}

}  // namespace decentd
