#include "node/api/ask/cost_estimator.h"

#include <algorithm>
#include <cmath>

#include "node/api/ask/guard_warnings.h"
#include "node/codec/peer_codec.h"
#include "node/council/rounds_with_costs.h"
#include "node/proof/bill.h"
#include "node/questions/asking/council_models.h"
#include "node/spending/limits.h"

namespace decentd {
namespace {

constexpr size_t kRounds = 20;

double TokensOfBytes(size_t bytes) { return kTokensPerByte * static_cast<double>(bytes); }

void AddKnown(std::optional<double>& sum, const std::optional<double>& more) {
  sum = sum && more ? std::optional(*sum + *more) : std::nullopt;
}

spending::Amount AmountOfCost(const Cost& cost) {
  constexpr double kMax = 1e15;  // a faulty member's reports enter the forecast
  return {0, std::llround(std::min(cost.total_tokens.value_or(0), kMax)),
          std::llround(std::min(cost.usd.value_or(0) * spending::kMicroUsdPerUsd, kMax))};
}

}  // namespace

CostEstimator::Round CostEstimator::ReadRound(const RoundId& id) {
  Round round{id};
  const absl::StatusOr<Proofs::Bundle> bundle = proofs_.Read(id);
  if (!bundle.ok()) return round;
  const CheckedBundle& proof = **bundle;
  const double question =
      TokensOfBytes(QuestionBytes(proof.query, EncodeBody(proof.query), &proof.roster));
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    proof.roster.panel(phase).ForEach([&](NodeIndex member) {
      if (const auto call = spending::PastCallOf(proof, phase, member, question)) {
        round.calls[static_cast<size_t>(phase)].emplace(proof.roster.node(member).name, *call);
      }
    });
  }
  return round;
}

void CostEstimator::ReadRecent() {
  read_at_ = std::chrono::steady_clock::now();
  const absl::StatusOr<std::vector<RoundSummary>> rounds =
      RoundsWithCosts(kRounds, council_.Status().rounds_open,
                      [&](size_t limit) { return council_.ListRounds(limit, std::nullopt); });
  if (!rounds.ok()) return;
  std::list<Round> recent;
  for (const RoundSummary& summary : *rounds) {
    const auto known = std::ranges::find(recent_, summary.id, &Round::id);
    if (known == recent_.end()) {
      recent.push_back(ReadRound(summary.id));
    } else {
      recent.splice(recent.end(), recent_, known);
    }
  }
  // Rounds that are cancelled, fail or omit a member must not displace all knowledge of its prices.
  for (Round& older : recent_) {
    for (const size_t phase : {0U, 1U}) {
      std::erase_if(older.calls[phase], [&](const auto& call) {
        return std::ranges::any_of(
            recent, [&](const Round& newer) { return newer.calls[phase].contains(call.first); });
      });
    }
    if (!older.calls[0].empty() || !older.calls[1].empty()) recent.push_back(std::move(older));
  }
  recent_ = std::move(recent);
}

std::vector<spending::MemberRecord> CostEstimator::PanelOf(const Roster& roster, Phase phase) const {
  std::vector<spending::MemberRecord> panel;
  roster.panel(phase).ForEach([&](NodeIndex index) {
    const RosterNode& member = roster.node(index);
    spending::MemberRecord& record = panel.emplace_back();
    record.list_prices = prices_of_(member, phase);
    for (const Round& round : recent_) {
      for (const size_t of : {0U, 1U}) {
        const auto call = round.calls[of].find(member.name);
        if (call != round.calls[of].end()) record.calls[of].push_back(call->second);
      }
    }
  });
  return panel;
}

std::optional<Phase> OnlyPaidPhase(const Query& query) {
  if (!query.candidates.empty()) return Phase::kSheet;
  const bool is_one_text = query.members.size() == 1 && query.judges_optional &&
                           !query.judge_harm && !query.parent && !AcceptsCalls(query.offer);
  return is_one_text ? std::optional(Phase::kAnswer) : std::nullopt;
}

std::vector<CostEstimate> CostEstimator::Forecast(const Roster& roster, size_t question_bytes,
                                                  std::optional<Phase> only,
                                                  const std::vector<uint32_t>& committees,
                                                  spending::Asked::Choice choice) const {
  const spending::Question question{TokensOfBytes(question_bytes),
                                    only == Phase::kSheet ? 0 : roster.panel_size(Phase::kAnswer)};
  std::vector<CostEstimate> estimates;
  estimates.reserve(committees.size());
  for (const uint32_t committee : committees) estimates.push_back({committee, {0.0, 0.0}});
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    if (only && phase != only) continue;
    const std::vector<spending::MemberRecord> panel = PanelOf(roster, phase);
    const auto add = [&](Cost& sum, const std::vector<spending::MemberRecord>& of, int members) {
      const Cost cost = spending::Forecast(of, phase, question, {members, choice});
      AddKnown(sum.total_tokens, cost.total_tokens);
      AddKnown(sum.usd, cost.usd);
    };
    for (CostEstimate& estimate : estimates) {
      const auto committee = static_cast<int>(estimate.committee);
      add(estimate.cost, panel, committee == 0 ? roster.panel_size(phase) : committee);
    }
    // Alone, so that an unmeasured member does not count like the most expensive one.
    CostEstimate& all = estimates.front();
    auto record = panel.begin();
    roster.panel(phase).ForEach([&](NodeIndex member) {
      all.includes_thinking &= spending::IsMeasured(*record);
      const auto own = all.members.emplace(roster.node(member).name, Cost{0.0, 0.0}).first;
      add(own->second, {*record++}, 1);
    });
  }
  return estimates;
}

std::vector<CostEstimate> CostEstimator::Estimate(const Roster& roster, size_t question_bytes,
                                                  std::optional<Phase> only) {
  std::vector<uint32_t> committees = {0};
  for (uint32_t size = LargestCommittee(roster); size > 0; --size) committees.push_back(size);
  const std::lock_guard lock(mutex_);
  ReadRecent();
  return Forecast(roster, question_bytes, only, committees, spending::Asked::Choice::kDearest);
}

std::map<std::string, Cost> CostEstimator::OfSolos(const Roster& roster, size_t question_bytes) {
  const std::lock_guard lock(mutex_);
  ReadRecent();
  const std::vector<spending::MemberRecord> panel = PanelOf(roster, Phase::kAnswer);
  // Each model is priced for an answer of the same length, so that the prices can be compared.
  std::vector<double> lengths;
  for (const Round& round : recent_) {
    for (const auto& [name, call] : round.calls[0]) lengths.push_back(call.texts.answer);
  }
  std::ranges::sort(lengths);
  spending::Question question{TokensOfBytes(question_bytes), 1};
  if (!lengths.empty()) question.answer_tokens = lengths[lengths.size() / 2];
  std::map<std::string, Cost> costs;
  auto record = panel.begin();
  roster.panel(Phase::kAnswer).ForEach([&](NodeIndex index) {
    costs[roster.node(index).name] = spending::Forecast({*record++}, Phase::kAnswer, question,
                                                        {1, spending::Asked::Choice::kDearest});
  });
  return costs;
}

spending::Amount CostEstimator::ToReserve(const Roster& roster, const Query& query,
                                          std::string_view body, std::chrono::seconds max_age) {
  const std::lock_guard lock(mutex_);
  if (!read_at_ || std::chrono::steady_clock::now() - *read_at_ >= max_age) ReadRecent();
  const Roster asked = roster.Chosen(query.members);
  // A client can cancel each round before a paid model has shown its prices.
  const Cost cost =
      Forecast(asked, QuestionBytes(query, body, &asked), OnlyPaidPhase(query),
               {query.committee}, spending::Asked::Choice::kPaid)
          .front()
          .cost;
  return AmountOfCost(cost);
}

spending::Amount CostEstimator::WorstCase(const Roster& roster, const Query& query,
                                          std::string_view body) {
  const Roster asked = roster.Chosen(query.members);
  const auto members_of = [&](Phase phase) {
    if (phase == Phase::kAnswer && !query.candidates.empty()) return 0;
    return query.committee == 0 ? asked.panel_size(phase) : static_cast<int>(query.committee);
  };
  const spending::Question question{TokensOfBytes(QuestionBytes(query, body, &asked)),
                                    members_of(Phase::kAnswer)};
  const std::lock_guard lock(mutex_);
  spending::Amount sum;
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    sum += AmountOfCost(spending::WorstCase(PanelOf(asked, phase), phase, question,
                                            {members_of(phase), spending::Asked::Choice::kPaid},
                                            query.sampling.max_tokens));
  }
  return sum;
}

std::optional<std::set<std::string>> CostEstimator::Unpriced(const Roster& roster) {
  const std::lock_guard lock(mutex_);
  ReadRecent();
  std::optional<std::set<std::string>> names;
  for (const RosterNode& node : roster.nodes()) {
    // Each phase has its own model, and the latest round can lack a phase.
    for (const size_t phase : {0U, 1U}) {
      const auto latest = std::ranges::find_if(
          recent_, [&](const Round& round) { return round.calls[phase].contains(node.name); });
      if (latest == recent_.end()) continue;
      if (!names) names.emplace();
      const bool has_cost = latest->calls[phase].at(node.name).micro_usd.has_value();
      if (!has_cost || IsPlanModel(node.model_family)) names->insert(node.name);
    }
  }
  return names;
}

}  // namespace decentd
