#include "node/api/ask/cost_estimator.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <variant>

#include "node/council/council_models.h"
#include "node/proof/bill.h"
#include "node/codec/peer_codec.h"
#include "node/core/candidates.h"
#include "node/spending/limits.h"
#include "node/spending/tariff.h"

namespace decentd {
namespace {

constexpr size_t kRounds = 20;
// Model services charge about this many times as much for a generated token as for a prompt's
// token.
constexpr double kCompletionPrice = 5;

// The sum of the `count` largest values of `members` members. Members without a value count like
// the largest one. Nothing if no value is known.
std::optional<double> LargestSum(std::vector<double> known, size_t members, size_t count) {
  if (known.empty()) return std::nullopt;
  std::ranges::sort(known, std::greater());
  const size_t unknown = members - std::min(members, known.size());
  double sum = 0;
  for (size_t i = 0; i < std::min(members, count); ++i) {
    sum += i < unknown ? known.front() : known[i - unknown];
  }
  return sum;
}

std::optional<double> Median(std::vector<double>& values) {
  if (values.empty()) return std::nullopt;
  const auto middle = values.begin() + static_cast<std::ptrdiff_t>(values.size() / 2);
  std::ranges::nth_element(values, middle);
  return *middle;
}

void Add(std::optional<double>& sum, const std::optional<double>& more) {
  sum = sum && more ? std::optional(*sum + *more) : std::nullopt;
}

}  // namespace

CostEstimator::Round CostEstimator::ReadRound(const RoundId& id) {
  Round round;
  round.id = id;
  const absl::StatusOr<Proofs::Bundle> bundle = proofs_.Read(id);
  if (!bundle.ok()) return round;
  const Query& query = (*bundle)->query;
  round.question_bytes = static_cast<double>(QuestionBytes(query, EncodeBody(query)));
  const auto add = [&](NodeIndex author, const Propose& propose, const Usage& reported) {
    const Usage usage = Plausible(reported);
    Call call{static_cast<double>(usage.prompt_tokens.value_or(0)),
              static_cast<double>(usage.completion_tokens.value_or(0)), std::nullopt,
              usage.prompt_tokens && usage.completion_tokens};
    if (usage.cost_micro_usd) call.usd = static_cast<double>(*usage.cost_micro_usd) / 1e6;
    round.calls[static_cast<int>(propose.phase)].emplace((*bundle)->roster.node(author).name, call);
  };
  for (const auto& [author, propose] : (*bundle)->answers) {
    const auto* answer = std::get_if<Answer>(&propose.payload);
    if (answer != nullptr && !IsCandidate(author)) add(author, propose, answer->usage);
  }
  for (const auto& [author, propose] : (*bundle)->sheets) {
    if (const auto* sheet = std::get_if<Sheet>(&propose.payload))
      add(author, propose, sheet->usage);
  }
  return round;
}

void CostEstimator::ReadRecent() {
  // Open rounds come first in the list.
  const absl::StatusOr<std::vector<RoundSummary>> rounds =
      council_.ListRounds(kRounds + council_.Status().rounds_open, std::nullopt);
  if (!rounds.ok()) return;
  std::list<Round> recent;
  for (const RoundSummary& summary : *rounds) {
    if (summary.state == RoundSummary::State::kRunning) continue;
    const auto known = std::ranges::find(recent_, summary.id, &Round::id);
    if (known == recent_.end()) {
      recent.push_back(ReadRound(summary.id));
    } else {
      recent.splice(recent.end(), recent_, known);
    }
  }
  // Rounds that are cancelled, fail or omit a member must not displace all knowledge of its prices.
  for (Round& older : recent_) {
    for (const int phase : {0, 1}) {
      std::erase_if(older.calls[phase], [&](const auto& call) {
        return std::ranges::any_of(
            recent, [&](const Round& newer) { return newer.calls[phase].contains(call.first); });
      });
    }
    if (!older.calls[0].empty() || !older.calls[1].empty()) recent.push_back(std::move(older));
  }
  recent_ = std::move(recent);
}

// The median, because one wrong report must not change the estimate.
std::optional<CostEstimator::Need> CostEstimator::NeedOf(const std::string& member, Phase phase,
                                                         double question_bytes) const {
  std::vector<double> tokens, usd;
  for (const Round& round : recent_) {
    const auto& of_phase = round.calls[static_cast<int>(phase)];
    const auto found = of_phase.find(member);
    if (found == of_phase.end()) continue;
    const Call& call = found->second;
    if (!call.counted) {
      if (call.usd) usd.push_back(*call.usd);
      continue;
    }
    const double prompt =
        std::max(kTokensPerByte * question_bytes,
                 call.prompt + kTokensPerByte * (question_bytes - round.question_bytes));
    tokens.push_back(prompt + call.completion);
    if (!call.usd) continue;
    const double weight = std::max(1.0, call.prompt + kCompletionPrice * call.completion);
    usd.push_back(*call.usd / weight * (prompt + kCompletionPrice * call.completion));
  }
  const bool called = std::ranges::any_of(recent_, [&](const Round& round) {
    return round.calls[static_cast<int>(phase)].contains(member);
  });
  return called ? std::optional(Need{Median(tokens), Median(usd)}) : std::nullopt;
}

std::optional<std::set<std::string>> CostEstimator::Unpriced(const Roster& roster) {
  const std::lock_guard lock(mutex_);
  ReadRecent();
  std::optional<std::set<std::string>> names;
  for (const RosterNode& node : roster.nodes()) {
    // Each phase has its own model, and the latest round can lack a phase.
    for (const int phase : {0, 1}) {
      const auto latest = std::ranges::find_if(
          recent_, [&](const Round& round) { return round.calls[phase].contains(node.name); });
      if (latest == recent_.end()) continue;
      if (!names) names.emplace();
      if (!latest->calls[phase].at(node.name).usd || IsPlanModel(node.model_family)) names->insert(node.name);
    }
  }
  return names;
}

std::vector<CostEstimate> CostEstimator::Estimate(const Roster& roster, size_t question_bytes,
                                                  bool only_judge) {
  const std::lock_guard lock(mutex_);
  ReadRecent();
  std::vector<CostEstimate> estimates(1);
  for (uint32_t size = LargestCommittee(roster); size > 0; --size) estimates.push_back({size, {}});
  for (CostEstimate& estimate : estimates) estimate.cost = {0, 0};
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    if (only_judge && phase == Phase::kAnswer) continue;
    std::vector<double> tokens, usd;
    bool unpriced = false;
    // Recent rounds can all lack a phase. The calls of the other phase read the same question.
    for (const Phase known : {phase, phase == Phase::kSheet ? Phase::kAnswer : Phase::kSheet}) {
      roster.panel(known).ForEach([&](NodeIndex member) {
        const std::optional<Need> need =
            NeedOf(roster.node(member).name, known, static_cast<double>(question_bytes));
        if (need && need->tokens) tokens.push_back(*need->tokens);
        if (need && need->usd) usd.push_back(*need->usd);
        unpriced |= need && !need->usd;
      });
      if (!tokens.empty() || !usd.empty()) break;
    }
    // Free models are no measure for a model without prices.
    if (unpriced && std::ranges::count(usd, 0.0) == std::ssize(usd)) usd.clear();
    const auto members = static_cast<size_t>(roster.panel_size(phase));
    for (auto& [committee, cost] : estimates) {
      const size_t count = committee == 0 ? members : committee;
      Add(cost.total_tokens, LargestSum(tokens, members, count));
      Add(cost.usd, LargestSum(usd, members, count));
    }
  }
  return estimates;
}

Cost CostEstimator::ToReserve(const Roster& roster, const Query& query, std::string_view body) {
  const Roster chosen = roster.Chosen(query.members);
  const size_t bytes = QuestionBytes(query, body);
  const bool only_judge = !query.candidates.empty();
  Cost cost = LargestWithin(Estimate(chosen, bytes, only_judge), query.committee, {}).cost;
  const Phase first = only_judge ? Phase::kSheet : Phase::kAnswer;
  const double prompt = kTokensPerByte * static_cast<double>(bytes);
  if (!cost.total_tokens) cost.total_tokens = prompt * chosen.panel_size(first);
  if (cost.usd > 0.0) return cost;
  // A client can cancel each round between the answers of a free model and of a paid one.
  const std::lock_guard lock(mutex_);
  int unknown = 0;
  chosen.panel(first).ForEach([&](NodeIndex member) {
    const std::string& name = chosen.node(member).name;
    unknown += !NeedOf(name, Phase::kAnswer, 0) && !NeedOf(name, Phase::kSheet, 0);
  });
  cost.usd = prompt * unknown * spending::kAssumedRates.prompt / spending::kMicroUsdPerUsd;
  return cost;
}

}  // namespace decentd
