#include "node/daemon/thread_limit.h"

#include <cstdlib>
#include <exception>
#include <iostream>
#include <latch>
#include <system_error>
#include <thread>
#include <vector>

#include "node/base/text/text.h"

namespace decentd {
namespace {

// Each node needs more. gRPC adds threads on a machine with many cores.
constexpr size_t kMinNodeThreads = 24;
constexpr char kThreadLimitRemedy[] =
    "raise the limit of threads (ulimit -u, TasksMax= of a systemd unit, or pids_limit of a "
    "container) or of virtual memory (ulimit -v)";

bool IsFailedThreadStart(const std::exception_ptr& thrown) {
  try {
    if (thrown) std::rethrow_exception(thrown);
  } catch (const std::system_error& error) {
    return error.code() == std::errc::resource_unavailable_try_again;
  } catch (...) {
    return false;
  }
  return false;
}

}  // namespace

absl::Status CheckThreadLimit() {
  std::latch finish(1);
  std::vector<std::jthread> threads;
  absl::Status status;
  try {
    while (threads.size() < kMinNodeThreads) threads.emplace_back([&finish] { finish.wait(); });
  } catch (const std::system_error&) {
    status = absl::ResourceExhaustedError(Concat("this process can start only ", threads.size(),
                                                 " threads, but a node needs more than ",
                                                 kMinNodeThreads, "; ", kThreadLimitRemedy));
  }
  finish.count_down();
  return status;
}

void ExplainMissingThreads() {
  static const std::terminate_handler kPrevious = std::get_terminate();
  std::set_terminate([] {
    if (!IsFailedThreadStart(std::current_exception())) kPrevious();
    std::cerr << "decentd: error: cannot start a thread; " << kThreadLimitRemedy << "\n";
    std::_Exit(1);  // the journal makes this as safe as a crash
  });
}

}  // namespace decentd
