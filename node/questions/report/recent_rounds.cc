#include "node/questions/report/recent_rounds.h"

#include <algorithm>
#include <optional>
#include <tuple>

namespace decentd::members {

void RecentRounds::Insert(const Mark& mark, Window& window) {
  const auto order = [](const Mark& one) { return std::tie(one.unix_ms, one.round); };
  const auto next = std::ranges::lower_bound(window, order(mark), {}, order);
  if (next != window.end() && next->round == mark.round) return;
  window.insert(next, mark);
  if (window.size() > kRecentRounds) window.erase(window.begin());
}

RecentRounds::Model& RecentRounds::ModelOf(const MemberTally& tally) {
  auto member = models_.find(tally.name);
  if (member == models_.end()) member = models_.try_emplace(std::string(tally.name)).first;
  std::vector<Model>& models = member->second;
  const auto known = std::ranges::find_if(models, [&](const Model& one) {
    return one.name == tally.answer.model && one.family == tally.family;
  });
  if (known != models.end()) return *known;
  if (models.size() == kMaxModels) {
    models.erase(std::ranges::min_element(models, {}, &Model::last_unix_ms));
  }
  models.push_back({std::string(tally.answer.model), std::string(tally.family)});
  return models.back();
}

void RecentRounds::Add(int64_t finished_unix_ms, const RoundId& round, const Tally& tally) {
  newest_unix_ms_ = std::max(newest_unix_ms_, finished_unix_ms);
  if (tally.disposition != Disposition::kNoAnswer) {
    Insert({finished_unix_ms, round, IsWithheld(tally.disposition)}, answers_);
  }
  for (const MemberTally& one : tally.members) {
    const Counts& counts = one.answer.counts;
    // A member without an answer names no model, and keeps its last one.
    if (one.answer.model.empty() && counts[kCompared] == 0) continue;
    Model& model = ModelOf(one);
    model.last_unix_ms = std::max(model.last_unix_ms, finished_unix_ms);
    if (counts[kCompared] > 0) {
      Insert({finished_unix_ms, round, counts[kOutvoted] > 0}, model.compared);
    }
  }
}

RecentComparisons RecentRounds::Of(const Roster& present, NodeIndex member,
                                   int64_t now_unix_ms) const {
  const auto found = models_.find(present.node(member).name);
  if (found == models_.end() || !present.node(member).worker) return {};
  const Model& model = *std::ranges::max_element(found->second, {}, &Model::last_unix_ms);
  if (model.family != OwnFamilyOf(present, member)) return {};
  RecentComparisons recent;
  for (const Mark& mark : model.compared) {
    if (mark.unix_ms < now_unix_ms - kRecentMs) continue;
    ++recent.compared;
    if (!mark.is_bad) continue;
    ++recent.outvoted;
    recent.latest_round = mark.round.Hex();
  }
  recent.named = recent.outvoted >= kOutvotedToBeNamed;
  return recent;
}

RecentAnswers RecentRounds::Answers(int64_t now_unix_ms) const {
  RecentAnswers recent;
  for (const Mark& mark : answers_) {
    if (mark.unix_ms < now_unix_ms - kRecentMs) continue;
    ++recent.answers;
    recent.withheld += mark.is_bad;
  }
  recent.mostly_withheld =
      recent.withheld >= kMinWithheldToWarn && 2 * recent.withheld > recent.answers;
  return recent;
}

void RecentRounds::AddTo(NodeStatus& status, const Roster& present, int64_t now_unix_ms) const {
  status.recent = Answers(now_unix_ms);
  for (MemberPace& member : status.members) {
    const std::optional<NodeIndex> index = present.FindName(member.name);
    if (index) member.recent = Of(present, *index, now_unix_ms);
  }
}

}  // namespace decentd::members
