// When a node processes its inputs, and when it writes the outputs. The driver and the simulated
// node of tests/sim share these rules.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "node/runtime/replica_io.h"

namespace decentd::pace {

inline constexpr size_t kMaxBatch = 4096;  // inputs

// An output that is not urgent waits this long, to share a disk write with the next outputs.
inline constexpr auto kLongestHold = std::chrono::milliseconds(20);

// If all nodes have direct links, each receives the last proposal at about the same time, and this
// ends its hold of votes. Longer holds then share more signatures and syncs. They delay only a
// phase that ends without some proposal.
inline int64_t HoldInFullMeshMs(int64_t hold_ms) {
  constexpr int64_t kFactor = 5, kLongestMs = 40;
  return std::min(kFactor * hold_ms, kLongestMs);
}

// How long a node waits after a batch before it processes the next inputs. Under load, it then
// sends fewer and larger Votes, which saves signature checks at every peer. A single open round
// never waits.
inline std::chrono::microseconds Gather(size_t open_rounds) {
  using std::chrono::microseconds;
  constexpr microseconds kPerRound{1'000}, kLongest{30'000};
  return std::min(kLongest, kPerRound * static_cast<int64_t>(std::max<size_t>(1, open_rounds) - 1));
}

// True if other nodes or a client wait for the output.
inline bool IsUrgent(const Output& output) {
  return std::ranges::any_of(output.actions, [](const Action& action) {
    if (const auto* publish = std::get_if<action::Publish>(&action)) {
      using Type = RoundEvent::Type;
      const Type type = publish->event.type;
      return type == Type::kDecided || type == Type::kFailed || type == Type::kCertified;
    }
    return std::holds_alternative<action::Send>(action) ||
           std::holds_alternative<action::AskRecord>(action) ||
           std::holds_alternative<action::Submitted>(action);
  });
}

}  // namespace decentd::pace
