// How long a round collects its votes before it signs them (SPEC.md, section 6). One Votes about
// several members saves a frame, a signature check and a write at each peer.
#include <algorithm>
#include <variant>

#include "node/core/council_size.h"
#include "node/core/round.h"

namespace decentd {
namespace {

constexpr int64_t kMaxAwaitedHoldMs = 3;  // for votes that other nodes wait for
constexpr int64_t kMaxHoldMs = 20;

// Only in large councils.
constexpr int64_t kMaxWaveHoldMs = 500;  // half of the shortest patience
// Votes and score sheets grow with the council. Above this size, that lengthens their waves.
constexpr int kNodesOfPlainWave = 16;
constexpr int64_t kMaxIdleHoldMs = 3'000;
constexpr int64_t kIdleHoldsInHardDeadline = 30;

// Without faults, no node waits for an ENTER, a DECIDED, or an author's echo of its own slot.
bool IsAwaited(const Vote& vote, NodeIndex self) {
  if (const auto* echo = std::get_if<vote::Echo>(&vote)) return echo->slot.author != self;
  return !std::holds_alternative<vote::Enter>(vote) && !std::holds_alternative<vote::Decided>(vote);
}

// Members can finish at the same time, and the phase needs the last one anyway.
int64_t BriefHoldMs(const Vote& vote, const SetAgreement& set, NodeIndex self) {
  if (!IsAwaited(vote, self)) return kMaxHoldMs;
  if (std::holds_alternative<vote::Echo>(vote)) return set.judged_all() ? 0 : kMaxAwaitedHoldMs;
  return set.certified_judged() ? 0 : kMaxAwaitedHoldMs;
}

// Whether the vote also occurs if all slots count.
bool IsRoutine(const Vote& vote) {
  constexpr ValueMask kOnlyOne = 2;
  if (const auto* aux = std::get_if<vote::Aux>(&vote)) {
    return aux->round == 1 && aux->values == kOnlyOne;
  }
  if (const auto* decided = std::get_if<vote::Decided>(&vote)) return decided->value;
  return std::holds_alternative<vote::Echo>(vote) || std::holds_alternative<vote::Enter>(vote);
}

// A slot can have its certificate before this node has its proposal.
bool AllDelivered(const SetAgreement& set) { return set.judged_all() || set.Missing().Empty(); }

// Whether the phase needs a further model before this routine vote can have an effect.
bool IsIdle(const Vote& vote, Phase phase, const SetAgreement& set) {
  if (AllDelivered(set) || std::holds_alternative<vote::Enter>(vote)) return false;
  if (const auto* decided = std::get_if<vote::Decided>(&vote)) return decided->slot.phase == phase;
  if (!set.GateMayHold()) return true;
  // Now a late echo can exclude its author, and each decided sheet can make the winner certain.
  return std::holds_alternative<vote::Aux>(vote) && phase == Phase::kAnswer && set.GateHolds();
}

}  // namespace

int64_t Round::MaxHoldMs() const {
  const Phase phase = answers_.ended() ? Phase::kSheet : Phase::kAnswer;
  const SetAgreement& present = set(phase);
  const bool collects = IsLargeCouncil(roster_.voters()) && !cancellation_ && !present.closing();
  const int64_t idle_ms = std::min(kMaxIdleHoldMs, present.hard_ms() / kIdleHoldsInHardDeadline);
  const int n = roster_.n();
  const int64_t full_wave_ms = WaveMs(n) * std::max(n, kNodesOfPlainWave) / kNodesOfPlainWave;
  const int64_t wave_ms = std::min({full_wave_ms, kMaxWaveHoldMs, idle_ms});
  const auto hold_ms = [&](const Vote& vote) {
    const int64_t brief_ms = BriefHoldMs(vote, present, self_);
    const bool complete = brief_ms == 0 && AllDelivered(present);
    if (!collects || complete || !IsRoutine(vote)) return brief_ms;
    return std::max(brief_ms, IsIdle(vote, phase, present) ? idle_ms : wave_ms);
  };
  int64_t shortest_ms = kMaxIdleHoldMs;
  for (const Vote& vote : pending_) shortest_ms = std::min(shortest_ms, hold_ms(vote));
  return shortest_ms;
}

}  // namespace decentd
