#include "node/runtime/waiting.h"

#include <algorithm>

#include "node/core/certain_winner.h"

namespace decentd {

PhaseProgress ProgressOf(const Round& round, Phase phase) {
  const SetAgreement& set = round.set(phase);
  PhaseProgress progress{round.id(), phase, set.panel(), set.usable()};
  progress.wait_for_all = round.query()->wait_for_all;
  if (!set.entered() || set.closed() != Closed::kNone || !set.GateHolds()) return progress;
  progress.awaited = set.Missing();
  progress.others_gave_up = true;
  progress.awaited.ForEach(
      [&](NodeIndex one) { progress.others_gave_up &= set.OthersGaveUp(one); });
  // Clients that send answers want the scores of all judges.
  if (phase == Phase::kSheet && round.query()->candidates.empty()) {
    progress.is_winner_certain = [&] { return IsWinnerCertain(round); };
  }
  if (phase == Phase::kSheet && round.roster().parameters().majority) {
    progress.has_enough_sheets = [&] { return HasEnoughSheets(round.roster(), round.MakeInput()); };
  }
  return progress;
}

// One question waits no longer than the larger maximum of its phases, in both phases together.
WaitLimits Waiting::LimitsOf(double phase_ms, const Wait& answers) const {
  const RosterParameters& p = roster_.parameters();
  const double maximum_ms = std::max<double>(p.patience_min_ms, p.patience_factor * phase_ms);
  const double left_ms = std::max(answers.limits.maximum_ms, maximum_ms) - answers.waited_ms;
  return {phase_ms, maximum_ms, std::clamp(left_ms, 0.0, maximum_ms)};
}

void Waiting::Update(const PhaseProgress& progress, int64_t now_ms) {
  ends_.erase(progress.round);
  if (progress.wait_for_all || progress.awaited.Empty()) return;
  auto& waits = waits_[progress.round];
  Wait& wait = waits[static_cast<size_t>(progress.phase)];
  if (!wait.gate_ms) {
    wait.gate_ms = now_ms;
    wait.started_ms = wait.started_ms.value_or(now_ms);  // unknown after a restart
    wait.limits = LimitsOf(static_cast<double>(now_ms - *wait.started_ms), waits.front());
    const auto elapsed_ms = static_cast<double>(now_ms - std::exchange(recovered_ms_, now_ms));
    for (Member& member : members_) member.patience.Recover(elapsed_ms, wait.limits.maximum_ms);
    progress.awaited.ForEach([&](NodeIndex node) {
      wait.allowed_ms[node] = members_[node.value].patience.AllowedMs(progress.phase, wait.limits);
    });
  }
  const bool certain = std::exchange(wait.checked_awaited, progress.awaited) != progress.awaited &&
                       progress.is_winner_certain && progress.is_winner_certain();
  wait.certain_winner |= certain;
  const auto waited_ms = static_cast<double>(now_ms - *wait.gate_ms);
  double longest_ms = 0;
  for (auto& [node, ms] : wait.allowed_ms) {
    if (certain) ms = std::min(ms, members_[node.value].patience.MomentMs(waited_ms));
    if (progress.awaited.Has(node)) longest_ms = std::max(longest_ms, ms);
  }
  if (std::exchange(wait.checked_usable, progress.usable) != progress.usable) {
    wait.enough_sheets = !progress.has_enough_sheets || progress.has_enough_sheets();
  }
  if (progress.others_gave_up) {  // the most patient node must not delay the others
    ends_[progress.round] = {now_ms, progress.phase};
  } else if (wait.enough_sheets) {
    ends_[progress.round] = {*wait.gate_ms + static_cast<int64_t>(longest_ms), progress.phase};
  }
}

std::optional<int64_t> Waiting::NextEndMs() const {
  std::optional<int64_t> next;
  for (const auto& [round, end] : ends_) next = std::min(next.value_or(end.first), end.first);
  return next;
}

std::vector<std::pair<RoundId, Phase>> Waiting::TakeEnded(int64_t now_ms) {
  std::vector<std::pair<RoundId, Phase>> ended;
  for (const auto& [round, end] : ends_) {
    if (end.first <= now_ms) ended.emplace_back(round, end.second);
  }
  for (const auto& [round, phase] : ended) ends_.erase(round);
  return ended;
}

void Waiting::Forget(const RoundId& round) {
  waits_.erase(round);
  ends_.erase(round);
}

void Waiting::OnNotice(const PhaseProgress& progress, const Notice& notice, int64_t now_ms) {
  using Type = Notice::Type;
  const auto phase = static_cast<size_t>(progress.phase);
  Wait& wait = waits_[progress.round][phase];
  // Without a start, a phase changes no credit or estimate.
  if (notice.type == Type::kPhaseStarted && !progress.wait_for_all) wait.started_ms = now_ms;
  if (notice.type == Type::kPhaseClosed) OnEnded(progress, notice.closed, wait, now_ms);
  if (notice.type != Type::kAnswerCertified && notice.type != Type::kSheetCertified) return;
  if (!wait.started_ms) return;
  const int64_t gate_ms = wait.gate_ms.value_or(now_ms);
  Member& member = members_[notice.node->value];
  member.patience.OnDelivery(progress.phase, static_cast<double>(now_ms - gate_ms),
                             static_cast<double>(gate_ms - *wait.started_ms));
  member.statistics[phase].AddTime(static_cast<double>(now_ms - *wait.started_ms));
  wait.allowed_ms.erase(*notice.node);
}

void Waiting::OnEnded(const PhaseProgress& progress, Closed closed, Wait& wait, int64_t now_ms) {
  wait.waited_ms = static_cast<double>(now_ms - wait.gate_ms.value_or(now_ms));
  std::optional<double> cut_at_ms;
  if (wait.certain_winner) cut_at_ms = wait.limits.phase_ms + wait.waited_ms;
  progress.expected.ForEach([&](NodeIndex node) {
    auto& statistics = members_[node.value].statistics[static_cast<size_t>(progress.phase)];
    statistics.AddRound(progress.usable.Has(node), cut_at_ms);
  });
  if (closed != Closed::kSoft) return;
  for (const auto& [node, allowed_ms] : wait.allowed_ms) {
    members_[node.value].patience.OnMissed(progress.phase, wait.limits, allowed_ms, wait.waited_ms,
                                           wait.certain_winner);
  }
}

MemberPace Waiting::PaceOf(NodeIndex node) const {
  const auto& [patience, statistics] = members_[node.value];
  const auto& [answers, sheets] = statistics;
  const WaitLimits limits = LimitsOf(0, Wait());
  const double patience_ms = std::max(patience.AllowedMs(Phase::kAnswer, limits),
                                      patience.AllowedMs(Phase::kSheet, limits));
  return {roster_.node(node).name, answers.usual_ms(), sheets.usual_ms(),
          answers.missed(),        sheets.missed(),    patience_ms};
}

}  // namespace decentd
