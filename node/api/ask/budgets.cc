#include "node/api/ask/budgets.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/proof/bill.h"
#include "node/report/json.h"
#include "node/json/reader.h"

namespace decentd {
namespace {

// The rest of a budget. 0 = no limit.
std::optional<double> Rest(double limit, double spent) {
  if (limit == 0) return std::nullopt;
  return std::max(0.0, limit - spent);
}

}  // namespace

bool HasBudget(const ClientLimits& limits) {
  return limits.max_tokens_per_day != 0 || limits.max_cost_usd_per_day != 0;
}

Budgets::Budgets(Store& store, Proofs& proofs, RunningCheck still_running,
                 std::function<absl::Time()> now)
    : store_(store),
      proofs_(proofs),
      still_running_(std::move(still_running)),
      now_(std::move(now)) {}

CostLimits Budgets::Left(const PublicKey& client, const ClientLimits& limits) {
  const std::lock_guard lock(mutex_);
  const Spent spent = Total(Read(client), limits);
  return {Rest(limits.max_tokens_per_day, spent.tokens),
          Rest(limits.max_cost_usd_per_day, spent.usd)};
}

absl::Status Budgets::Add(const PublicKey& client, const ClientLimits& limits, const RoundId& round,
                          const Cost& estimate, bool asked) {
  const std::lock_guard lock(mutex_);
  Account& account = Read(client);
  if (account.open.contains(round)) return absl::OkStatus();
  const Spent spent = Total(account, limits);
  if (limits.max_tokens_per_day != 0 && spent.tokens >= limits.max_tokens_per_day) {
    return absl::ResourceExhaustedError(absl::StrCat(
        "the API key has used its tokens for today (limit ", limits.max_tokens_per_day,
        ", max_tokens_per_day); ask again after midnight UTC"));
  }
  if (limits.max_cost_usd_per_day != 0 && spent.usd >= limits.max_cost_usd_per_day) {
    return absl::ResourceExhaustedError(absl::StrCat(
        "the API key has spent its budget for today (limit ", limits.max_cost_usd_per_day,
        " USD, max_cost_usd_per_day); ask again after midnight UTC"));
  }
  account.open[round] = {{estimate.total_tokens.value_or(0), estimate.usd.value_or(0)}};
  account.open[round].asked = asked;
  return Write(client, account);
}

bool Budgets::HasAsked(const PublicKey& client, const RoundId& round) {
  const std::lock_guard lock(mutex_);
  const std::map<RoundId, Open>& open = Read(client).open;
  return open.contains(round) && open.at(round).asked;
}

void Budgets::Settle(const PublicKey& client, const RoundId& round, bool accepted) {
  const std::lock_guard lock(settled_mutex_);
  settled_.push_back({client, round, accepted});
}

void Budgets::ApplySettled() {
  std::vector<Settled> settled;
  {
    const std::lock_guard lock(settled_mutex_);
    settled.swap(settled_);
  }
  for (const auto& [client, round, accepted] : settled) {
    const auto account = accounts_.find(client);
    if (account == accounts_.end()) continue;
    const auto found = account->second.open.find(round);
    if (found == account->second.open.end()) continue;
    if (accepted) {
      found->second.accepted = true;
    } else if (!found->second.accepted) {
      account->second.open.erase(found);
    }
  }
}

Budgets::Account& Budgets::Read(const PublicKey& client) {
  ApplySettled();
  const auto [found, is_new] = accounts_.try_emplace(client);
  Account& account = found->second;
  if (!is_new) return account;
  const absl::StatusOr<std::string> stored = store_.Get(client.View());
  if (!stored.ok()) return account;
  const Json json = ParseJson<Json>(*stored);
  if (!json.is_object()) return account;
  account.day = json.value("day", int64_t{0});
  account.ended = {json.value("tokens", 0.0), json.value("usd", 0.0)};
  for (const Json& open : json.value("open", Json::array())) {
    const auto round = Digest::FromHex(open.value("round", ""));
    const Spent estimate{open.value("tokens", 0.0), open.value("usd", 0.0)};
    if (round) account.open[{*round}] = {estimate, true, open.value("asked", false)};
  }
  return account;
}

Budgets::Spent Budgets::Total(Account& account, const ClientLimits& limits) {
  Spent total;
  for (auto next = account.open.begin(); next != account.open.end();) {
    const auto at = next++;
    Spent cost = at->second.estimate;
    if (at->second.accepted && !still_running_(at->first)) {
      // Without a proof, the estimate remains.
      absl::StatusOr<Proofs::Bundle> proof;
      if (HasBudget(limits)) proof = proofs_.Read(at->first);
      if (proof.ok()) {
        const Bill bill = BillOf(**proof);
        // Providers bill interrupted calls without a report, so cancelling must not be free.
        if ((*proof)->verdict.outcome != Outcome::kCancelled) cost = {};
        cost = {std::max(cost.tokens, static_cast<double>(bill.total_tokens())),
                std::max(cost.usd, bill.usd().value_or(0))};
      }
      account.ended.tokens += cost.tokens;
      account.ended.usd += cost.usd;
      account.open.erase(at);
      continue;
    }
    total.tokens += cost.tokens;
    total.usd += cost.usd;
  }
  // After the loop, so that the last round of an earlier day does not count for today.
  const int64_t today = absl::ToUnixSeconds(now_()) / (24 * 60 * 60);
  if (account.day != today) account.ended = {};
  account.day = today;
  total.tokens += account.ended.tokens;
  total.usd += account.ended.usd;
  return total;
}

absl::Status Budgets::Write(const PublicKey& client, const Account& account) {
  Json open = Json::array();
  for (const auto& [round, one] : account.open) {
    open.push_back({{"round", round.Hex()},
                    {"asked", one.asked},
                    {"tokens", one.estimate.tokens},
                    {"usd", one.estimate.usd}});
  }
  WriteBatch batch;
  batch.Put(std::string(client.View()), Dump({{"day", account.day},
                                              {"tokens", account.ended.tokens},
                                              {"usd", account.ended.usd},
                                              {"open", std::move(open)}}));
  return store_.WriteSynced(batch);
}

}  // namespace decentd
