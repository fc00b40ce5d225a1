// The resources that this process uses. Thread-safe.
#pragma once

#include <optional>

namespace decentd {

// A value is missing if the system hides it, or if there is no limit.
struct ProcessUsage {
  std::optional<double> cpu_seconds, resident_bytes, virtual_bytes, threads, open_files, max_files;
};

ProcessUsage ReadProcessUsage();

}  // namespace decentd
