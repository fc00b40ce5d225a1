#include "node/api/routes/usage_reply.h"

#include "absl/time/clock.h"
#include "node/base/http/query.h"
#include "node/base/text/text.h"
#include "node/questions/report/json.h"
#include "node/spending/allowance.h"

namespace decentd {
namespace {

double LedgerUsd(int64_t micro_usd) {
  return static_cast<double>(micro_usd) / spending::kMicroUsdPerUsd;
}

Json LedgerAmountJson(const spending::Amount& amount) {
  return {{"calls", amount.calls},
          {"tokens", amount.tokens},
          {"cost_usd", LedgerUsd(amount.micro_usd)}};
}

Json LedgerRowsJson(const spending::Rows& rows) {
  Json list = Json::array();
  for (const spending::Row& row : rows) {
    Json json = {{"name", nullptr}, {"id", nullptr}};
    if (!row.account.name.empty()) json["name"] = row.account.name;
    if (!row.account.id.empty()) json["id"] = row.account.id.substr(0, 8);
    json.update(LedgerAmountJson(row.spent()));
    json["estimated"] = LedgerAmountJson(row.estimated);
    json["refused"] = row.refused;
    list.push_back(std::move(json));
  }
  return list;
}

Json DailyLimitJson(const spending::Limit& limit) {
  Json json = {{"max_cost_usd_per_day", nullptr}, {"max_tokens_per_day", nullptr}};
  if (limit.micro_usd) json["max_cost_usd_per_day"] = LedgerUsd(*limit.micro_usd);
  if (limit.tokens) json["max_tokens_per_day"] = *limit.tokens;
  return json;
}

}  // namespace

absl::StatusOr<std::string> LedgerJson(const spending::Spending& node, Budgets& budgets,
                                       int roster_nodes, const std::string& query) {
  using spending::Book, spending::kDayMs;
  spending::Ledger& ledger = node.ledger();
  const spending::Limits limits = node.limits();
  const int64_t now = absl::ToUnixMillis(absl::Now());
  int64_t since = now;
  for (const auto& [name, value] : QueryParameters(query)) {
    if (name == "since_unix_ms" && (!ParseNumber(value, since) || since < 0)) {
      return InvalidArgument("'since_unix_ms' must be an integer of at least 0");
    }
  }
  absl::Status status = budgets.EnterAll();
  const auto members = SumSince(ledger, Book::kMembers, since / kDayMs);
  const auto keys = SumSince(ledger, Book::kKeys, since / kDayMs);
  const auto today = ledger.Read({Book::kMembers, now / kDayMs});
  for (const auto* rows : {&members, &keys, &today}) status.Update(rows->status());
  if (!status.ok()) return absl::UnavailableError(status.message());
  spending::Amount spent_today;
  for (const spending::Row& row : *today) spent_today += row.spent();
  const spending::Payer other{.account = {.id = "any"}, .roster_nodes = roster_nodes};
  Json by_name = Json::array();
  for (const auto& [name, limit] : limits.members) {
    const spending::Payer member{{"any", name}, name == node.node(), roster_nodes};
    by_name.push_back({{"name", name}, {"limits", DailyLimitJson(ShareOf(limits, member))}});
  }
  const Json json = {{"object", "usage"},
                     {"since_unix_ms", since / kDayMs * kDayMs},
                     {"shared_ledger", node.shares_ledger()},
                     {"members", LedgerRowsJson(*members)},
                     {"keys", LedgerRowsJson(*keys)},
                     {"today", LedgerAmountJson(spent_today)},
                     {"limits", DailyLimitJson(limits.total)},
                     {"limits_per_member", DailyLimitJson(ShareOf(limits, other))},
                     {"limits_by_name", std::move(by_name)}};
  return Dump(json) + "\n";
}

}  // namespace decentd
