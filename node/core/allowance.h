// A number of bytes that may be used at once, and that returns at a constant rate. Times are
// monotonic, in ms. A value.
#pragma once

#include <algorithm>
#include <cstdint>

namespace decentd {

// Work may begin while anything is left, and is charged afterwards. Work of any size is therefore
// delayed, but never excluded.
template <int64_t kAtOnce, int64_t kPerMs>
class Allowance {
 public:
  bool HasMoreThan(int64_t bytes, int64_t now_ms) const { return UsedAt(now_ms) + bytes < kAtOnce; }
  bool HasAny(int64_t now_ms) const { return HasMoreThan(0, now_ms); }

  void Use(uint64_t bytes, int64_t now_ms) {
    used_ = UsedAt(now_ms) + static_cast<int64_t>(bytes);
    at_ms_ = std::max(at_ms_, now_ms);
  }
  void Return(uint64_t bytes) { used_ -= std::min(used_, static_cast<int64_t>(bytes)); }

 private:
  int64_t UsedAt(int64_t now_ms) const {
    const int64_t passed = std::clamp<int64_t>(now_ms - at_ms_, 0, used_ / kPerMs + 1);
    return std::max<int64_t>(0, used_ - passed * kPerMs);
  }

  int64_t used_ = 0;
  int64_t at_ms_ = 0;
};

}  // namespace decentd
