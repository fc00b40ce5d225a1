#include "node/spending/allowance.h"

#include <algorithm>
#include <cmath>

#include "node/core/check.h"
#include "node/text/text.h"

namespace decentd::spending {
namespace {

constexpr int64_t kUnsponsoredPartsOfShare = 4;

// An answer's first limit lets many calls run at once, and a cancelled one costs little. Its
// minimum suffices for most answers. No model accepts much more than its maximum.
constexpr int64_t kFirstPartsOfAllowance = 64;
constexpr int64_t kMinFirstTokens = 8'192, kMaxFirstTokens = 128'000;
// The cut replies before a whole one then cost about as much as the whole one, at most.
constexpr int64_t kGrowthAfterCut = 8;
// If the sheets of so many rounds block a new one, the node is ahead of the others, and waits for
// them. With fewer, each node could wait for a round that the others cannot afford to begin.
constexpr int64_t kRoundsWorthAWait = 8;

// One of the two things that a limit counts.
struct Measure {
  std::optional<int64_t> Limit::*limit;
  int64_t Amount::*amount;
  const char* setting;
  int64_t per_unit;  // of the setting
};
constexpr Measure kMeasures[] = {
    {&Limit::micro_usd, &Amount::micro_usd, "max_cost_usd_per_day", 1'000'000},
    {&Limit::tokens, &Amount::tokens, "max_tokens_per_day", 1}};

// Without an exponent, as in "0.0005".
std::string InUnits(int64_t value, int64_t per_unit) {
  const std::string fraction = std::to_string(per_unit + value % per_unit).substr(1);
  const size_t last = fraction.find_last_not_of('0');
  if (last == fraction.npos) return std::to_string(value / per_unit);
  return Concat(value / per_unit, ".", fraction.substr(0, last + 1));
}

// A new roster can give a member another name or another key.
bool IsSameMember(const Account& a, const Account& b) { return a.id == b.id || a.name == b.name; }

Limit NamedLimit(const Limits& limits, const Payer& payer) {
  const auto named = limits.members.find(payer.account.name);
  return named == limits.members.end() ? Limit() : named->second;
}

void AddToPot(const Row& row, int64_t now_unix_ms, Pot& pot) {
  const Pending pending = now_unix_ms < row.pending.until_unix_ms ? row.pending : Pending();
  const int64_t running = std::min(pending.running.*pot.measure, row.estimated.*pot.measure);
  pot.spent += row.spent().*pot.measure - running;
  pot.running += running;
  pot.reserved += pending.reserved.*pot.measure;
}

// The longest reply that `room` pays together with its prompt. Negative if the prompt costs more.
int64_t PayableTokens(const Pot& pot, const Need& need, int64_t room) {
  room -= need.rates.Of(need.request.prompt_tokens, 0).*pot.measure;
  if (room < 0) return -1;
  const double rate = pot.measure == &Amount::tokens ? 1 : need.rates.completion;
  const auto money = static_cast<double>(room);
  return money >= rate * INT32_MAX ? INT32_MAX : static_cast<int64_t>(money / rate);
}

absl::Status BeyondPot(const Pot& pot, std::string_view cause) {
  const std::string message =
      Concat("over its daily budget", pot.payer ? " for questions of " + *pot.payer : "", " (",
             pot.setting, ")", pot.limit > 0 ? Concat("; ", cause) : "");
  return pot.payer ? absl::ResourceExhaustedError(message) : absl::OutOfRangeError(message);
}

constexpr char kRenewsAtMidnight[] = "it renews at midnight UTC";

// The money that a request must leave to sheets. Sheets go first, so they leave none.
struct Kept {
  int64_t now = 0;
  int64_t after_wait = 0;  // if the request waits for the rounds before it
};

Kept KeptForSheets(const Pot& pot, const Need& need, int64_t min_tokens) {
  if (need.request.phase == Phase::kSheet) return {};
  const int64_t own = need.sheet.*pot.measure;
  const int64_t round = own + need.rates.Of(need.request.prompt_tokens, min_tokens).*pot.measure;
  const bool waits = !need.begun && pot.reserved / kRoundsWorthAWait >= round;
  return {own + pot.reserved, waits ? own : own + pot.reserved};
}

}  // namespace

Limit ShareOf(const Limits& limits, const Payer& payer) {
  Limit share = NamedLimit(limits, payer);
  if (payer.is_self) return share;
  for (const Measure& measure : kMeasures) {
    std::optional<int64_t>& own = share.*measure.limit;
    const std::optional<int64_t> total = limits.total.*measure.limit;
    if (!own) own = limits.per_member.*measure.limit;
    if (!own && total) own = *total / payer.roster_nodes;
    if (own && payer.account.id.empty()) *own /= kUnsponsoredPartsOfShare;
  }
  return share;
}

Allowance::Allowance(const Limits& limits, const Rows& today, const Payer& payer,
                     int64_t now_unix_ms) {
  const auto add = [&](const Measure& measure, std::optional<int64_t> limit,
                       const std::optional<std::string>& of, const std::string& section) {
    if (!limit) return;
    Pot pot{measure.amount, *limit, of,
            Concat(section, measure.setting, ": ", InUnits(*limit, measure.per_unit))};
    for (const Row& row : today) {
      if (!of || IsSameMember(row.account, payer.account)) AddToPot(row, now_unix_ms, pot);
    }
    pots_.push_back(std::move(pot));
  };
  for (const Measure& measure : kMeasures) {
    add(measure, limits.total.*measure.limit, std::nullopt, "spending.");
  }
  const Limit share = ShareOf(limits, payer), named = NamedLimit(limits, payer);
  const std::string who = payer.account.id.empty() ? "no sponsor" : payer.account.name;
  for (const Measure& measure : kMeasures) {
    add(measure, share.*measure.limit, who,
        named.*measure.limit ? Concat("spending.members.", who, ".") : "spending.per_member.");
  }
}

bool Allowance::Counts(const Amount& amount) const {
  return std::ranges::any_of(pots_, [&](const Pot& pot) { return amount.*pot.measure > 0; });
}

Amount Allowance::WithinPart(Amount amount, int parts) const {
  for (const Pot& pot : pots_) {
    amount.*pot.measure = std::min(amount.*pot.measure, pot.limit / parts);
  }
  return amount;
}

absl::Status Allowance::Check(const Amount& wanted) const {
  for (const Pot& pot : pots_) {
    const int64_t amount = wanted.*pot.measure;
    if (amount > 0 && amount > pot.unspent()) return BeyondPot(pot, kRenewsAtMidnight);
  }
  return absl::OkStatus();
}

int64_t Allowance::WantedTokens(const Need& need) const {
  const ReplyRange& range = *need.request.reply;
  if (range.cut_at > 0) return kGrowthAfterCut * range.cut_at;
  if (need.request.phase == Phase::kSheet) return range.max;  // judges choose their limits
  int64_t tokens = kMaxFirstTokens;
  for (const Pot& pot : pots_) {
    if (need.rates.Of(1, 1).*pot.measure == 0) continue;
    tokens = std::min(tokens, PayableTokens(pot, need, pot.unspent() / kFirstPartsOfAllowance));
  }
  return std::max(tokens, range.thoughts + kMinFirstTokens);
}

absl::StatusOr<std::optional<int64_t>> Allowance::Grant(const Need& need) const {
  Require(need.request.reply.has_value(), "a covered request has a range of token limits");
  const ReplyRange& range = *need.request.reply;
  const int64_t min_tokens = std::min(range.max, std::max(range.min, range.cut_at + 1));
  int64_t tokens = std::clamp(WantedTokens(need), min_tokens, range.max);
  int64_t payable_now = tokens;
  for (const Pot& pot : pots_) {
    if (need.rates.Of(1, 1).*pot.measure == 0) continue;
    const auto payable = [&](int64_t kept) {
      return PayableTokens(pot, need, pot.unspent() - kept);
    };
    const Kept kept = KeptForSheets(pot, need, min_tokens);
    if (payable(need.sheet.*pot.measure) < min_tokens) return BeyondPot(pot, kRenewsAtMidnight);
    tokens = std::min(tokens, payable(kept.after_wait));
    if (tokens < min_tokens) return BeyondPot(pot, "open rounds need the rest");
    payable_now = std::min(payable_now, payable(kept.now + pot.running));
  }
  if (payable_now < tokens) return std::optional<int64_t>();
  return std::optional(tokens);
}

}  // namespace decentd::spending
