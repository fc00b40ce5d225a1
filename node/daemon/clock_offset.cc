#include "node/daemon/clock_offset.h"

#include <algorithm>
#include <functional>

namespace decentd {

std::optional<double> ClockOffset(std::vector<double> offsets, size_t f) {
  if (offsets.size() <= f) return std::nullopt;
  std::ranges::sort(offsets);
  if (offsets.size() > 2 * f) return offsets[offsets.size() / 2];
  // At least one of the f + 1 highest offsets is honest, and at least one of the f + 1 lowest.
  const double min = offsets[offsets.size() - 1 - f], max = offsets[f];
  return std::clamp(0.0, min, max);
}

std::optional<int64_t> ConfirmedTime(std::vector<int64_t> clocks, size_t f) {
  if (clocks.empty()) return std::nullopt;
  std::ranges::sort(clocks, std::greater());
  return clocks[std::min(std::max(f, clocks.size() / 2), clocks.size() - 1)];
}

}  // namespace decentd
