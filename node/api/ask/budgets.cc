#include "node/api/ask/budgets.h"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <condition_variable>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "node/proof/bill.h"
#include "node/report/json.h"
#include "node/json/reader.h"
#include "node/spending/limits.h"

namespace decentd {
namespace {

constexpr std::chrono::milliseconds kEnterBillsEvery{250};
// An estimate verifies the recent proofs, which would slow down a stream of short rounds.
constexpr absl::Duration kMinAgeOfEstimates = absl::Seconds(10);

// The rest of a budget. 0 = no limit.
std::optional<double> Rest(double limit, double spent) {
  if (limit == 0) return std::nullopt;
  return std::max(0.0, limit - spent);
}

spending::Amount LedgerAmount(double tokens, double usd) {
  constexpr double kMax = 1e15;  // a faulty member's reports enter the estimates
  return {0, std::llround(std::min(tokens, kMax)),
          std::llround(std::min(usd * spending::kMicroUsdPerUsd, kMax))};
}

spending::Amount LedgerAmount(const Cost& cost) {
  return LedgerAmount(cost.total_tokens.value_or(0), cost.usd.value_or(0));
}

double UsdOfAmount(const spending::Amount& amount) {
  return static_cast<double>(amount.micro_usd) / spending::kMicroUsdPerUsd;
}

std::string LedgerIdOf(const PublicKey& client) { return client == PublicKey{} ? "" : client.Hex(); }

spending::Amount SpentByKey(const spending::Rows& rows, const PublicKey& client) {
  const std::string id = LedgerIdOf(client);
  spending::Amount total;
  for (const spending::Row& row : rows) {
    if (row.account.id == id) total += row.spent();
  }
  return total;
}

// Providers also bill late and interrupted calls, and a client can cause both.
bool IsUnfinishedCall(const Propose* propose) {
  if (propose == nullptr || propose->cancellation() != nullptr) return true;
  const auto* abstain = std::get_if<Abstain>(&propose->payload);
  return abstain != nullptr && abstain->reason == AbstainReason::kModelTimedOut;
}

// The model calls of a round, as its proof shows them.
struct CallCounts {
  int64_t planned = 0, reported = 0, unfinished = 0;
};

CallCounts CountCallsIn(const CheckedBundle& bundle) {
  CallCounts calls;
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    bundle.roster.panel(phase).ForEach([&](NodeIndex member) {
      ++calls.planned;
      if (!WasAsked(bundle, phase, member)) return;
      const Propose* propose = ProposalOf(bundle, phase, member);
      if (propose != nullptr && (propose->usable() || ReportedUsage(*propose).prompt_tokens > 0U)) {
        ++calls.reported;
      } else if (IsUnfinishedCall(propose)) {
        ++calls.unfinished;
      }
    });
  }
  return calls;
}

// Without a proof, the estimate remains. Providers bill interrupted calls without a report, so it is
// also the minimum after a cancellation, and after deadlines that the models could not meet.
spending::Row CostOfEndedRound(const absl::StatusOr<Proofs::Bundle>& proof,
                               const std::function<spending::Amount()>& get_estimate) {
  if (!proof.ok()) return {.estimated = get_estimate()};
  const CheckedBundle& bundle = **proof;
  const Bill bill = BillOf(bundle);
  const CallCounts calls = CountCallsIn(bundle);
  spending::Row cost{.reported = {calls.reported, static_cast<int64_t>(bill.total_tokens()),
                                  static_cast<int64_t>(bill.cost_micro_usd)},
                     .estimated = {.calls = calls.unfinished}};
  const Outcome outcome = bundle.verdict.outcome;
  if (outcome == Outcome::kCancelled || (outcome != Outcome::kDecided && !bill.tokens_known)) {
    const spending::Amount estimate = get_estimate();
    cost.estimated.tokens = std::max<int64_t>(0, estimate.tokens - cost.reported.tokens);
    cost.estimated.micro_usd = std::max<int64_t>(0, estimate.micro_usd - cost.reported.micro_usd);
  } else if (calls.unfinished > 0) {
    const spending::Amount estimate = get_estimate();
    cost.estimated.tokens = estimate.tokens * calls.unfinished / calls.planned;
    if (!bill.cost_known) cost.estimated.micro_usd = estimate.micro_usd * calls.unfinished / calls.planned;
  }
  return cost;
}

absl::Status CheckKeyBudget(const ClientLimits& limits, const spending::Amount& spent) {
  if (limits.max_tokens_per_day != 0 && spent.tokens >= limits.max_tokens_per_day) {
    return absl::ResourceExhaustedError(absl::StrCat(
        "the API key has used its tokens for today (limit ", limits.max_tokens_per_day,
        ", max_tokens_per_day); ask again after midnight UTC"));
  }
  if (limits.max_cost_usd_per_day != 0 && UsdOfAmount(spent) >= limits.max_cost_usd_per_day) {
    return absl::ResourceExhaustedError(absl::StrCat(
        "the API key has spent its budget for today (limit ", limits.max_cost_usd_per_day,
        " USD, max_cost_usd_per_day); ask again after midnight UTC"));
  }
  return absl::OkStatus();
}

}  // namespace

bool HasBudget(const ClientLimits& limits) {
  return limits.max_tokens_per_day != 0 || limits.max_cost_usd_per_day != 0;
}

Budgets::Budgets(Store& store, spending::Ledger& ledger, std::string node, Proofs& proofs,
                 RunningCheck still_running, std::function<absl::Time()> now)
    : store_(store),
      ledger_(ledger),
      node_(std::move(node)),
      proofs_(proofs),
      still_running_(std::move(still_running)),
      now_(std::move(now)) {}

int64_t Budgets::Today() const { return absl::ToUnixMillis(now_()) / spending::kDayMs; }

CostLimits Budgets::Left(const PublicKey& client, const ClientLimits& limits) {
  if (!HasBudget(limits)) return {};
  const std::lock_guard lock(mutex_);
  ApplyDeferred();
  // Add rejects the question if the disk fails.
  Enter(client, Read(client)).IgnoreError();
  const spending::Amount spent =
      SpentByKey(ledger_.Read({spending::Book::kKeys, Today()}).value_or(spending::Rows()), client);
  return {Rest(limits.max_tokens_per_day, static_cast<double>(spent.tokens)),
          Rest(limits.max_cost_usd_per_day, UsdOfAmount(spent))};
}

absl::Status Budgets::Add(const PublicKey& client, const ClientLimits& limits, const RoundId& round,
                          const Cost& estimate) {
  const std::lock_guard lock(mutex_);
  ApplyDeferred();
  Account& account = Read(client);
  absl::Status status = Enter(client, account);
  if (!status.ok()) return absl::UnavailableError(status.message());
  if (account.contains(round)) return absl::OkStatus();
  Open open{LedgerAmount(estimate), Today(), limits.name};
  const spending::Page page{spending::Book::kKeys, open.day};
  absl::Status allowed;
  // One update, so that two nodes cannot both admit the last question.
  status = ledger_.Update(page, [&](spending::Rows& rows) {
    allowed = CheckKeyBudget(limits, SpentByKey(rows, client));
    spending::Row& row = RowOf(rows, node_, {LedgerIdOf(client), open.key_name});
    if (allowed.ok()) {
      row.estimated += open.estimate;
    } else {
      ++row.refused;
    }
  });
  if (!allowed.ok()) return allowed;
  if (!status.ok()) return absl::UnavailableError(status.message());
  account[round] = std::move(open);
  status = ledger_.Sync(page);
  if (status.ok()) status = Write(client, account);
  if (status.ok()) return status;
  account[round].state = Open::State::kRejected;
  return absl::UnavailableError(status.message());
}

absl::Status Budgets::EnterAll(absl::Duration min_age) {
  const std::lock_guard lock(mutex_);
  absl::Status status;
  if (!has_read_all_) {
    std::vector<PublicKey> clients;
    status = store_.Scan("", "", false, [&](std::string_view key, std::string_view) {
      if (const auto client = PublicKey::FromBytes(key)) clients.push_back(*client);
      return true;
    });
    for (const PublicKey& client : clients) Read(client);
    has_read_all_ = status.ok();
  }
  ApplyDeferred();
  for (auto& [client, account] : accounts_) status.Update(Enter(client, account, min_age));
  return status;
}

std::jthread Budgets::KeepEntering() {
  return std::jthread([this](const std::stop_token& stop) {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any stopped;
    for (bool last = false; !last;) {
      last = stopped.wait_for(lock, stop, kEnterBillsEvery, [&] { return stop.stop_requested(); });
      // The next question or `usage` reports a failing disk.
      EnterAll(last ? absl::ZeroDuration() : kMinAgeOfEstimates).IgnoreError();
    }
  });
}

void Budgets::Note(const PublicKey& client, const std::string& key_name, const RoundId& round,
                   std::function<Cost()> estimate) {
  Open open{.estimate = {},
            .day = Today(),
            .key_name = key_name,
            .durable = false,
            .pending_estimate = std::move(estimate),
            .noted = now_()};
  const std::lock_guard lock(deferred_mutex_);
  deferred_.emplace_back([=, this, open = std::move(open)] {
    Open& kept = Read(client).emplace(round, open).first->second;
    if (kept.state == Open::State::kRejected) kept.state = Open::State::kAsked;  // a retry
  });
}

void Budgets::Settle(const PublicKey& client, const RoundId& round, bool accepted) {
  const std::lock_guard lock(deferred_mutex_);
  deferred_.emplace_back([=, this] {
    Account& account = Read(client);
    const auto found = account.find(round);
    if (found == account.end() || found->second.state == Open::State::kAccepted) return;
    found->second.state = accepted ? Open::State::kAccepted : Open::State::kRejected;
  });
}

void Budgets::ApplyDeferred() {
  std::vector<std::function<void()>> deferred;
  {
    const std::lock_guard lock(deferred_mutex_);
    deferred.swap(deferred_);
  }
  for (const auto& work : deferred) work();
}

Budgets::Account& Budgets::Read(const PublicKey& client) {
  const auto [found, is_new] = accounts_.try_emplace(client);
  Account& account = found->second;
  if (!is_new) return account;
  const absl::StatusOr<std::string> stored = store_.Get(client.View());
  if (!stored.ok()) return account;
  const Json json = ParseJson<Json>(*stored);
  if (!json.is_object()) return account;
  const auto read = [&](const Json& of) {
    return Open{LedgerAmount(of.value("tokens", 0.0), of.value("usd", 0.0)),
                of.value("day", json.value("day", int64_t{0})), of.value("name", ""),
                Open::State::kAccepted, of.value("in_ledger", false)};
  };
  // Releases before 0.6 stored the day's sum here. It enters the ledger like a round without a proof.
  if (const Open sum = read(json); sum.estimate != spending::Amount()) account[RoundId{}] = sum;
  for (const Json& open : json.value("open", Json::array())) {
    if (const auto round = Digest::FromHex(open.value("round", ""))) account[{*round}] = read(open);
  }
  return account;
}

absl::Status Budgets::ChangeRow(const PublicKey& client, const Open& open,
                                const spending::Row& change) {
  const spending::Page page{spending::Book::kKeys, open.day};
  absl::Status status = ledger_.Update(page, [&](spending::Rows& rows) {
    spending::Row& row = RowOf(rows, node_, {LedgerIdOf(client), open.key_name});
    row.reported += change.reported;
    row.estimated += change.estimated;
  });
  if (status.ok() && open.durable) ledger_.Sync(page).IgnoreError();  // a repetition would count twice
  return status;
}

// A client can send one query to several nodes of this ledger. The models are paid only once.
bool Budgets::BillsHere(const PublicKey& client, const RoundId& round, const Open& open) {
  if (open.state == Open::State::kRejected) return false;
  if (round == RoundId{}) return true;  // this node's sum from an earlier release
  const std::string bill = Sha256(LedgerIdOf(client) + round.Hex()).Hex();
  return ledger_.ClaimBill({spending::Book::kKeys, open.day}, bill, node_);
}

// The store forgets a round first. Otherwise, a restart could withdraw its estimate twice.
absl::Status Budgets::Enter(const PublicKey& client, Account& account, absl::Duration min_age) {
  Account running, ended;
  bool store_changes = false;
  for (auto& [round, open] : account) {
    if (open.pending_estimate && now_() - open.noted >= min_age) {
      open.estimate = LedgerAmount(std::exchange(open.pending_estimate, nullptr)());
      open.in_ledger = false;
    }
    if (!open.in_ledger) {
      absl::Status status = ChangeRow(client, open, {.estimated = open.estimate});
      if (!status.ok()) return status;
      open.in_ledger = true;
      store_changes |= open.durable;
    }
    const bool runs = open.state == Open::State::kAsked ||
                      (open.state == Open::State::kAccepted && still_running_(round));
    (runs ? running : ended).emplace(round, open);
    store_changes |= !runs && open.durable;
  }
  if (store_changes) {
    if (absl::Status status = Write(client, running); !status.ok()) return status;
  }
  for (const auto& [round, open] : ended) {
    const auto estimate = [&of = open] {
      return of.pending_estimate ? LedgerAmount(of.pending_estimate()) : of.estimate;
    };
    spending::Row change;
    if (BillsHere(client, round, open)) change = CostOfEndedRound(proofs_.Read(round), estimate);
    change.estimated -= open.estimate;
    if (absl::Status status = ChangeRow(client, open, change); !status.ok()) return status;
    account.erase(round);
  }
  return absl::OkStatus();
}

absl::Status Budgets::Write(const PublicKey& client, const Account& account) {
  Json open = Json::array();
  for (const auto& [round, one] : account) {
    if (!one.durable) continue;
    open.push_back({{"round", round.Hex()},
                    {"day", one.day},
                    {"name", one.key_name},
                    {"in_ledger", one.in_ledger},
                    {"tokens", one.estimate.tokens},
                    {"usd", UsdOfAmount(one.estimate)}});
  }
  WriteBatch batch;
  batch.Put(std::string(client.View()), Dump({{"open", std::move(open)}}));
  return store_.WriteSynced(batch);
}

}  // namespace decentd
