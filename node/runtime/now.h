// The time as an argument: a replica reads no clock, so that the simulator can set the time.
#pragma once

#include <algorithm>
#include <cstdint>

namespace decentd {

struct Now {
  int64_t monotonic_ms = 0;  // for intervals
  int64_t unix_ms = 0;       // time of day
  // The peers' clocks have reached this time. 0 while too few of them have reported.
  int64_t confirmed_unix_ms = INT64_MAX;

  // A wrong clock can be corrected, but a deletion cannot.
  int64_t ForDeletions() const { return std::min(unix_ms, confirmed_unix_ms); }
};

}  // namespace decentd
