#include "node/runtime/patience.h"

#include <algorithm>
#include <cmath>

namespace decentd {
namespace {

// In units of the maximum wait: what a new member may cost, what a delivery returns, and how long
// it takes until a silent member is waited for again. Silent members thus cost 5 % of the time at
// most.
constexpr double kFullCredit = 2;
constexpr double kCreditOfDelivery = 0.25;
constexpr double kRecovery = 20;

// An estimate can become too exact for a member that is sometimes late.
constexpr double kMinWaitMs = 1'000;
constexpr double kMinShareOfPhase = 0.25;

// If the winner is certain, score sheets that arrive together with the last necessary one still
// count.
constexpr double kMomentMs = 1'000;

constexpr double kRecentRounds = 20;  // for the shares of missed rounds

}  // namespace

void Patience::Estimate::Add(double late_ms, double phase_ms) {
  if (!known) {
    known = true;
    mean = late_ms;
    deviation = std::max(late_ms, phase_ms) / 2;
    return;
  }
  deviation += (std::abs(mean - late_ms) - deviation) / 4;
  mean += (late_ms - mean) / 8;
}

double Patience::Estimate::ExpectedMs() const { return mean + 4 * deviation; }

Patience::Patience(const Roster& roster)
    : roster_(roster),
      members_(static_cast<size_t>(roster.n()), Member{Pace{kFullCredit}, Pace{kFullCredit}}) {}

double Patience::MaximumMs(double phase_ms) const {
  const RosterParameters& p = roster_.parameters();
  return std::max<double>(p.patience_min_ms, p.patience_factor * phase_ms);
}

MemberPace Patience::PaceOf(NodeIndex node) const {
  const auto& [answer, sheet] = members_[node.value];
  const auto missed = [](const Pace& pace) {
    return pace.counted == 0 ? std::nullopt : std::optional(pace.missed);
  };
  Wait now;
  now.gate_ms = 0;
  now.maximum_ms = MaximumMs(0);
  return {roster_.node(node).name,
          answer.usual_ms,
          sheet.usual_ms,
          missed(answer),
          missed(sheet),
          std::max(AllowedMs(RoundId{}, Phase::kAnswer, now, node),
                   AllowedMs(RoundId{}, Phase::kSheet, now, node))};
}

void Patience::Recover(double maximum_ms, int64_t now_ms) {
  const double earned = static_cast<double>(now_ms - recovered_ms_) / (kRecovery * maximum_ms);
  recovered_ms_ = now_ms;
  for (Member& member : members_) {
    for (Pace& pace : member) pace.credit = std::min(kFullCredit, pace.credit + earned);
  }
}

void Patience::OnStarted(const RoundId& round, Phase phase, int64_t now_ms) {
  waits_[{round, phase}].started_ms = now_ms;
}

void Patience::OnDelivery(const RoundId& round, Phase phase, NodeIndex node, int64_t now_ms) {
  const auto found = waits_.find({round, phase});
  if (found == waits_.end()) return;
  Wait& wait = found->second;
  const int64_t gate_ms = wait.gate_ms.value_or(now_ms);
  const auto late_ms = static_cast<double>(now_ms - gate_ms);
  if (!wait.ended_ms) wait.delivered.Add(node);
  Pace& pace = members_[node.value][static_cast<size_t>(phase)];
  pace.late.Add(late_ms, static_cast<double>(gate_ms - wait.started_ms));
  const auto needed_ms = static_cast<double>(now_ms - wait.started_ms);
  pace.usual_ms = pace.usual_ms ? *pace.usual_ms + (needed_ms - *pace.usual_ms) / 8 : needed_ms;
  // Only in this phase: answers do not pay for scores that never arrive.
  pace.credit = std::min(kFullCredit, pace.credit + kCreditOfDelivery);
}

// One question waits no longer than the larger maximum of its phases, in both phases together.
double Patience::LeftMs(const RoundId& round, Phase phase, const Wait& wait) const {
  const auto found = waits_.find({round, Phase::kAnswer});
  if (phase == Phase::kAnswer || found == waits_.end() || !found->second.ended_ms) {
    return wait.maximum_ms;
  }
  const Wait& answer = found->second;
  const auto waited_ms = static_cast<double>(*answer.ended_ms - *answer.gate_ms);
  return std::clamp(std::max(answer.maximum_ms, wait.maximum_ms) - waited_ms, 0.0, wait.maximum_ms);
}

double Patience::AllowedMs(const RoundId& round, Phase phase, const Wait& wait,
                           NodeIndex node) const {
  const Pace& pace = members_[node.value][static_cast<size_t>(phase)];
  const double credit_ms = pace.credit * wait.maximum_ms;
  // The time for easy questions does not predict the time for a hard one.
  const double left_ms = LeftMs(round, phase, wait);
  if (credit_ms >= left_ms) return left_ms;
  // With its usual time, a member can earn its credit again soon after an outage.
  const double phase_ms = static_cast<double>(*wait.gate_ms - wait.started_ms);
  const double usual_ms =
      std::max({pace.late.ExpectedMs(), kMinWaitMs, kMinShareOfPhase * phase_ms});
  return pace.late.known && credit_ms >= usual_ms ? usual_ms : 0;
}

int64_t Patience::EndMs(const RoundId& round, Phase phase, const NodeSet& missing, int64_t now_ms) {
  // After a restart, the start of the phase is unknown.
  const auto [found, is_new] = waits_.try_emplace({round, phase});
  Wait& wait = found->second;
  if (is_new) wait.started_ms = now_ms;
  if (!wait.gate_ms) {
    wait.gate_ms = now_ms;
    wait.maximum_ms = MaximumMs(static_cast<double>(now_ms - wait.started_ms));
    Recover(wait.maximum_ms, now_ms);
    missing.ForEach(
        [&](NodeIndex node) { wait.allowed[node] = AllowedMs(round, phase, wait, node); });
  }
  double longest_ms = 0;
  missing.ForEach([&](NodeIndex node) {
    const auto allowed = wait.allowed.find(node);
    if (allowed != wait.allowed.end()) longest_ms = std::max(longest_ms, allowed->second);
  });
  return *wait.gate_ms + static_cast<int64_t>(longest_ms);
}

void Patience::OnWinnerCertain(const RoundId& round, int64_t now_ms) {
  Wait& wait = waits_.at({round, Phase::kSheet});
  wait.certain_winner = true;
  const double moment_ms = static_cast<double>(now_ms - *wait.gate_ms) + kMomentMs;
  for (auto& [node, allowed_ms] : wait.allowed) {
    const double usual_ms = members_[node.value][static_cast<size_t>(Phase::kSheet)].late.mean;
    allowed_ms = usual_ms <= moment_ms ? std::min(allowed_ms, moment_ms) : 0;
  }
}

void Patience::OnEnded(const RoundId& round, Phase phase, bool in_vain, int64_t now_ms) {
  const auto found = waits_.find({round, phase});
  if (found == waits_.end() || !found->second.gate_ms) return;
  Wait& wait = found->second;
  wait.ended_ms = now_ms;
  for (const auto& [node, allowed_ms] : wait.allowed) {
    if (wait.delivered.Has(node)) continue;
    const auto waited_ms = static_cast<double>(now_ms - *wait.gate_ms);
    // The rest of the time, this node waited for other members.
    const double in_vain_ms = std::min(waited_ms, allowed_ms);
    if (!in_vain || in_vain_ms == 0) continue;
    Member& member = members_[node.value];
    for (Pace& pace : member) {
      pace.credit = std::max(0.0, pace.credit - in_vain_ms / wait.maximum_ms);
    }
    // A member that is new or silent has no second moment, even if other nodes ended the first one.
    if (wait.certain_winner) {
      double& mean = member[static_cast<size_t>(phase)].late.mean;
      mean = std::max(mean, 2 * kMomentMs);
    }
    if (waited_ms < std::floor(allowed_ms) || allowed_ms >= LeftMs(round, phase, wait)) continue;
    // The usual time was too short. At least twice as long next time, as after a lost packet.
    Estimate& late = member[static_cast<size_t>(phase)].late;
    late.deviation = std::min(wait.maximum_ms, std::max(2 * late.deviation, in_vain_ms / 2));
  }
}

void Patience::Count(const RoundId& round, Phase phase, const NodeSet& expected,
                     const NodeSet& usable, int64_t now_ms) {
  const auto found = waits_.find({round, phase});
  const bool certain = found != waits_.end() && found->second.certain_winner;
  expected.ForEach([&](NodeIndex node) {
    Pace& pace = members_[node.value][static_cast<size_t>(phase)];
    const double missed = usable.Has(node) ? 0 : 1;
    // Nobody waited for slower members.
    if (missed > 0 && certain &&
        pace.usual_ms.value_or(1e18) >= static_cast<double>(now_ms - found->second.started_ms)) {
      return;
    }
    pace.counted = std::min(pace.counted + 1, kRecentRounds);
    pace.missed += (missed - pace.missed) / pace.counted;
  });
}

void Patience::Forget(const RoundId& round) {
  waits_.erase({round, Phase::kAnswer});
  waits_.erase({round, Phase::kSheet});
}

}  // namespace decentd
