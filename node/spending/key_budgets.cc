#include "node/spending/key_budgets.h"

#include <algorithm>
#include <cmath>
#include <set>
#include <vector>

#include "absl/strings/str_cat.h"
#include "crypto/digest.h"
#include "nlohmann/json.hpp"
#include "node/base/json/reader.h"
#include "node/core/check.h"
#include "node/spending/round_cost.h"

namespace decentd::spending {
namespace {

std::string LedgerIdOf(const PublicKey& client) {
  return client == PublicKey{} ? "" : client.Hex();
}

double UsdOfMicro(int64_t micro_usd) { return static_cast<double>(micro_usd) / kMicroUsdPerUsd; }

// Other nodes ignore the open rounds of a node that has been stopped for this time.
constexpr int64_t kPendingMs = 30'000;

Amount Larger(const Amount& a, const Amount& b) {
  return {0, std::max(a.tokens, b.tokens), std::max(a.micro_usd, b.micro_usd)};
}

Amount SpentByKey(const ApiKey& key, const Rows& rows) {
  Amount spent;
  for (const Row& row : rows) {
    if (row.account.id == LedgerIdOf(key.id)) spent += row.spent();
  }
  return spent;
}

Limit RestOfKey(const ApiKey& key, const Amount& spent) {
  Limit rest = key.limit;
  if (rest.tokens) rest.tokens = std::max<int64_t>(0, *rest.tokens - spent.tokens);
  if (rest.micro_usd) rest.micro_usd = std::max<int64_t>(0, *rest.micro_usd - spent.micro_usd);
  return rest;
}

// The open rounds of one key, at all nodes of the ledger.
struct OpenRounds {
  Amount forecasts{}, worst_cases{};
};

OpenRounds OpenRoundsIn(const Rows& rows, const ApiKey& key, int64_t now_unix_ms) {
  OpenRounds open;
  for (const Row& row : rows) {
    if (row.account.id != LedgerIdOf(key.id) || row.pending.until_unix_ms <= now_unix_ms) continue;
    open.forecasts += row.pending.running;
    open.worst_cases += row.pending.forecast;
  }
  return open;
}

bool Covers(const Limit& rest, const Amount& needed) {
  return needed.tokens <= rest.tokens.value_or(INT64_MAX) &&
         needed.micro_usd <= rest.micro_usd.value_or(INT64_MAX);
}

absl::Status CheckKeyBudget(const ApiKey& key, const Limit& rest) {
  constexpr char kRemedy[] =
      "); ask again after midnight UTC, or have it raised with 'decentctl access set'";
  if (rest.tokens == 0) {
    return absl::ResourceExhaustedError(
        absl::StrCat("the API key has used its tokens for today (limit ", *key.limit.tokens,
                     ", max_tokens_per_day", kRemedy));
  }
  if (rest.micro_usd == 0) {
    return absl::ResourceExhaustedError(
        absl::StrCat("the API key has spent its budget for today (limit ",
                     UsdOfMicro(*key.limit.micro_usd), " USD, max_cost_usd_per_day", kRemedy));
  }
  return absl::OkStatus();
}

absl::Status DiskError(const absl::Status& status) {
  return status.ok() ? status : absl::UnavailableError(status.message());
}

}  // namespace

void Budgets::CheckSum(const KeyAccount& account) {
  Amount sum;
  for (const auto& [id, round] : account.rounds) {
    Require(round.booked == Amount() || round.booked == round.forecast,
            "a forecast is booked whole");
    sum += round.booked;
  }
  Require(sum == account.booked, "a key has booked the sum of its open rounds");
}

Budgets::Rounds Budgets::RoundsOf(const PublicKey& client) {
  const std::lock_guard lock(mutex_);
  CheckSum(accounts_[client]);
  return accounts_[client].rounds;
}

void Budgets::Put(const PublicKey& client, const RoundId& id, const Round& round) {
  const std::lock_guard lock(mutex_);
  KeyAccount& account = accounts_[client];
  const auto [found, is_new] = account.rounds.try_emplace(id, round);
  if (!is_new) {
    Require(found->second.booked == Amount(), "a round is booked once");
    const State state = found->second.state;
    found->second = round;
    found->second.state = state;
  }
  account.booked += round.booked;
  CheckSum(account);
}

// False if the client has asked again meanwhile.
bool Budgets::Take(const PublicKey& client, const RoundId& id, State expected) {
  const std::lock_guard lock(mutex_);
  KeyAccount& account = accounts_[client];
  const Round& round = account.rounds.at(id);
  if (round.state != expected) return false;
  account.booked -= round.booked;
  account.rounds.erase(id);
  CheckSum(account);
  return true;
}

Limit Budgets::Left(const ApiKey& key) {
  if (!key.limit.any()) return {};
  const std::lock_guard turn(disk_turn_);
  Enter(key.id).IgnoreError();  // Add rejects the question if the disk fails
  return RestOfKey(key, SpentByKey(key, ledger_.Read({Book::kKeys, Today()}).value_or(Rows())));
}

absl::Status Budgets::Add(const ApiKey& key, const RoundId& id, const Amount& forecast,
                          const std::optional<Amount>& worst) {
  Round round{State::kAsked, Today(), key.name, forecast};
  if (!key.limit.any()) {
    const std::lock_guard lock(mutex_);
    Round& known = accounts_[key.id].rounds.try_emplace(id, round).first->second;
    if (known.state == State::kRejected) known.state = State::kAsked;
    return absl::OkStatus();
  }
  const std::lock_guard turn(disk_turn_);
  if (const absl::Status entered = Enter(key.id); !entered.ok()) return DiskError(entered);
  Rounds rounds = RoundsOf(key.id);
  if (rounds.contains(id)) return absl::OkStatus();
  if (worst) round.worst = Larger(*worst, forecast);
  Amount largest = round.worst;
  for (const auto& [other_id, other] : rounds) {
    if (other.day == round.day) largest = Larger(largest, other.worst);
  }
  const Page page{Book::kKeys, round.day};
  absl::Status allowed;
  // One update, so that two nodes cannot both admit the last question.
  absl::Status status = ledger_.Update(page, [&](Rows& rows) {
    const OpenRounds open = OpenRoundsIn(rows, key, options_.now_unix_ms());
    Amount spent = SpentByKey(key, rows), needed = open.worst_cases + round.worst;
    spent -= open.forecasts;
    needed -= largest;
    const Limit rest = RestOfKey(key, spent);
    allowed = CheckKeyBudget(key, rest);
    if (allowed.ok() && worst && !Covers(rest, needed)) {
      allowed = absl::AbortedError("open rounds reserve the budget");
    }
    Row& row = RowOf(rows, options_.node, {LedgerIdOf(key.id), key.name});
    if (absl::IsResourceExhausted(allowed)) ++row.refused;
    if (!allowed.ok()) return;
    row.estimated += forecast;
    rounds.emplace(id, round);
    WritePending(key.id, rounds, round.day, rows);
  });
  if (!allowed.ok()) return allowed;
  if (!status.ok()) return DiskError(status);
  round.booked = forecast;
  Put(key.id, id, round);
  pending_[key.id] = {};  // the next pass renews it
  status = ledger_.Sync(page);
  if (status.ok()) status = WriteOpenRounds(key.id);
  if (!status.ok()) Settle(key.id, id, /*accepted=*/false);
  return DiskError(status);
}

void Budgets::Settle(const PublicKey& client, const RoundId& round, bool accepted) {
  const std::lock_guard lock(mutex_);
  Rounds& rounds = accounts_[client].rounds;
  const auto found = rounds.find(round);
  if (found == rounds.end() || found->second.state == State::kAccepted) return;
  found->second.state = accepted ? State::kAccepted : State::kRejected;
}

absl::Status Budgets::EnterAll() {
  const std::lock_guard turn(disk_turn_);
  absl::Status status = Load();
  std::vector<PublicKey> clients;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [client, account] : accounts_) {
      if (!account.rounds.empty() || pending_.contains(client)) clients.push_back(client);
    }
  }
  for (const PublicKey& client : clients) status.Update(Enter(client));
  return status;
}

absl::Status Budgets::Load() {
  if (loaded_) return absl::OkStatus();
  std::map<PublicKey, nlohmann::json> stored;
  const absl::Status status =
      store_.Scan("", "", false, [&](std::string_view key, std::string_view value) {
        const std::optional<PublicKey> client = PublicKey::FromBytes(key);
        nlohmann::json json = ParseJson<nlohmann::json>(value);
        if (client && json.is_object()) stored[*client] = std::move(json);
        return true;
      });
  if (!status.ok()) return status;
  loaded_ = true;
  for (const auto& [client, json] : stored) {
    const int64_t day = json.value("day", int64_t{0});
    const auto read = [day](const nlohmann::json& of) {
      const auto amount = [&](const char* tokens, const char* usd) {
        return Amount{0, std::llround(of.value(tokens, 0.0)),
                      std::llround(of.value(usd, 0.0) * kMicroUsdPerUsd)};
      };
      const Amount forecast = amount("tokens", "usd");
      return Round{State::kAccepted,
                   of.value("day", day),
                   of.value("name", ""),
                   forecast,
                   of.value("in_ledger", false) ? forecast : Amount(),
                   amount("worst_tokens", "worst_usd")};
    };
    // A stored record can have the day's sum. It counts like a round without a proof.
    if (const Round sum = read(json); sum.forecast != Amount()) Put(client, RoundId{}, sum);
    for (const nlohmann::json& open : json.value("open", nlohmann::json::array())) {
      if (const auto id = Digest::FromHex(open.value("round", ""))) Put(client, {*id}, read(open));
      pending_[client] = {};  // the ledger can still have the sums of the last process
    }
  }
  return absl::OkStatus();
}

absl::Status Budgets::Enter(const PublicKey& client) {
  absl::Status status = Load();
  if (!status.ok()) return status;
  status = EnterRounds(client);
  status.Update(RenewPending(client));  // after the bills, so that an ended round always counts
  return status;
}

absl::Status Budgets::RenewPending(const PublicKey& client) {
  const auto written = pending_.find(client);
  if (written == pending_.end()) return absl::OkStatus();
  const Rounds rounds = RoundsOf(client);
  const int64_t now = options_.now_unix_ms(), day = now / kDayMs;
  Pending sum{.until_unix_ms = now + kPendingMs};
  for (const auto& [id, round] : rounds) sum.forecast += round.worst;
  const bool is_fresh = written->second.until_unix_ms - now > kPendingMs / 2;
  if (is_fresh && written->second.forecast == sum.forecast) return absl::OkStatus();
  const absl::Status status = ledger_.Update(
      {Book::kKeys, day}, [&](Rows& rows) { WritePending(client, rounds, day, rows); });
  if (!status.ok()) return status;
  written->second = sum;
  if (sum.forecast == Amount()) pending_.erase(written);
  return status;
}

void Budgets::WritePending(const PublicKey& client, const Rounds& rounds, int64_t day,
                           Rows& rows) const {
  for (Row& row : rows) {
    if (row.node == options_.node && row.account.id == LedgerIdOf(client)) row.pending = {};
  }
  for (const auto& [id, round] : rounds) {
    if (round.day != day || round.worst == Amount()) continue;
    Pending& pending = RowOf(rows, options_.node, {LedgerIdOf(client), round.key_name}).pending;
    pending.forecast += round.worst;
    pending.running += round.forecast;
    pending.until_unix_ms = options_.now_unix_ms() + kPendingMs;
  }
}

absl::Status Budgets::EnterRounds(const PublicKey& client) {
  absl::Status status;
  Rounds ended;
  std::set<int64_t> changed_days;
  for (const auto& [id, round] : RoundsOf(client)) {
    const bool runs = round.state == State::kAsked ||
                      (round.state == State::kAccepted && options_.is_running(id));
    if (!runs && Take(client, id, round.state)) {
      ended.emplace(id, round);
      changed_days.insert(round.day);
    } else if (round.booked != round.forecast && status.ok()) {
      status = BookForecast(client, id, round);
      changed_days.insert(round.day);
    }
  }
  if (changed_days.empty()) return status;
  // After a failed sync, a repetition of the change would count it twice.
  const auto sync = [&] {
    for (const int64_t day : changed_days) ledger_.Sync({Book::kKeys, day}).IgnoreError();
  };
  sync();
  status.Update(WriteOpenRounds(client));
  for (const auto& [id, round] : ended) {
    if (status.ok()) status = EnterBill(client, id, round);
    if (!status.ok()) Put(client, id, round);  // for the next pass
  }
  if (!ended.empty()) sync();
  return status;
}

absl::Status Budgets::BookForecast(const PublicKey& client, const RoundId& id, Round round) {
  const absl::Status status = ChangeRow(client, round, {.estimated = round.forecast});
  if (!status.ok()) return status;
  round.booked = round.forecast;
  Put(client, id, round);
  return absl::OkStatus();
}

absl::Status Budgets::EnterBill(const PublicKey& client, const RoundId& id, const Round& round) {
  // A client can send one query to several nodes of this ledger. The models are paid only once.
  const auto is_first_claim = [&] {
    const std::string bill = Sha256(LedgerIdOf(client) + id.Hex()).Hex();
    return id == RoundId{} || ledger_.ClaimBill({Book::kKeys, round.day}, bill, options_.node);
  };
  Row change;
  if (round.state == State::kAccepted && is_first_claim()) {
    change = CostOfEndedRound(options_.proof_of(id).get(), round.forecast);
  }
  change.estimated -= round.booked;
  return ChangeRow(client, round, change);
}

absl::Status Budgets::ChangeRow(const PublicKey& client, const Round& round, const Row& change) {
  return ledger_.Update({Book::kKeys, round.day}, [&](Rows& rows) {
    Row& row = RowOf(rows, options_.node, {LedgerIdOf(client), round.key_name});
    row.reported += change.reported;
    row.estimated += change.estimated;
  });
}

absl::Status Budgets::WriteOpenRounds(const PublicKey& client) {
  nlohmann::json open = nlohmann::json::array();
  for (const auto& [id, round] : RoundsOf(client)) {
    open.push_back({{"round", id.Hex()},
                    {"day", round.day},
                    {"name", round.key_name},
                    {"in_ledger", round.booked == round.forecast},
                    {"tokens", round.forecast.tokens},
                    {"usd", UsdOfMicro(round.forecast.micro_usd)},
                    {"worst_tokens", round.worst.tokens},
                    {"worst_usd", UsdOfMicro(round.worst.micro_usd)}});
  }
  WriteBatch batch;
  batch.Put(std::string(client.View()),
            nlohmann::json{{"open", std::move(open)}}.dump(
                -1, ' ', false, nlohmann::json::error_handler_t::replace));
  return store_.WriteSynced(batch);
}

}  // namespace decentd::spending
