#include "node/daemon/metrics/process_usage.h"

#include <sys/resource.h>
#include <unistd.h>

#include <ctime>
#include <filesystem>
#include <fstream>
#include <system_error>

namespace decentd {
namespace {

std::optional<double> CountFolderEntries(const char* folder) {
  std::error_code error;
  double count = 0;
  for (std::filesystem::directory_iterator it(folder, error), end; !error && it != end;
       it.increment(error)) {
    ++count;
  }
  return error ? std::nullopt : std::optional(count);
}

}  // namespace

ProcessUsage ReadProcessUsage() {
  ProcessUsage usage;
  if (timespec used{}; clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used) == 0) {
    usage.cpu_seconds = static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e9;
  }
  if (double pages = 0, resident = 0; std::ifstream("/proc/self/statm") >> pages >> resident) {
    const auto page_bytes = static_cast<double>(sysconf(_SC_PAGESIZE));
    usage.virtual_bytes = pages * page_bytes;
    usage.resident_bytes = resident * page_bytes;
  }
  usage.threads = CountFolderEntries("/proc/self/task");
  usage.open_files = CountFolderEntries("/proc/self/fd");
  if (rlimit files{}; getrlimit(RLIMIT_NOFILE, &files) == 0 && files.rlim_cur != RLIM_INFINITY) {
    usage.max_files = static_cast<double>(files.rlim_cur);
  }
  return usage;
}

}  // namespace decentd
