// How the timing of a node depends on the size of its council. These are local policies: they
// affect cost and latency, but not what a node may sign.
#pragma once

#include <algorithm>
#include <cstdint>

namespace decentd {

// A small council sends everything immediately, because this is cheap. A large one collects it.
constexpr bool IsLargeCouncil(int nodes) { return nodes >= 8; }

// In a wave, each node sends one signed message to each other node. This is its duration if all
// nodes share one core: 64 ms for 16 nodes, and 256 ms for 32. Work that causes waves faster would
// pile up. The result is 0 for a small council.
constexpr int64_t WaveMs(int nodes) { return IsLargeCouncil(nodes) ? nodes * nodes / 4 : 0; }

// The intervals of repeated work suit up to 32 nodes. Beyond them, they grow with the wave, to four
// times at 64 nodes. Still longer ones would hide a failure for minutes.
constexpr int64_t StretchedMs(int64_t ms, int nodes) {
  constexpr int kPlainNodes = 32, kMaxStretchedNodes = 64;
  return ms * WaveMs(std::clamp(nodes, kPlainNodes, kMaxStretchedNodes)) / WaveMs(kPlainNodes);
}

}  // namespace decentd
