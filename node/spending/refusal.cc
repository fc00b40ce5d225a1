#include "node/spending/refusal.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/spending/limits.h"

namespace decentd::spending {
namespace {

// As in node.yaml, without an exponent: "0.0005".
std::string ValueOfSetting(const LimitBalance& balance) {
  const int64_t per_unit = balance.in_dollars() ? 1'000'000 : 1;
  const std::string fraction = std::to_string(per_unit + balance.limit % per_unit).substr(1);
  const size_t last = fraction.find_last_not_of('0');
  if (last == fraction.npos) return std::to_string(balance.limit / per_unit);
  return Concat(balance.limit / per_unit, ".", fraction.substr(0, last + 1));
}

std::string BudgetInWords(const LimitBalance& balance) {
  using enum LimitBalance::Scope;
  std::string words = "its daily budget";
  if (balance.scope != kTotal) Append(words, " for questions of ", balance.payer);
  words += " (spending.";
  if (balance.scope == kPerMember) words += "per_member.";
  if (balance.scope == kByName) Append(words, "members.", balance.payer, ".");
  return Concat(words, balance.in_dollars() ? "max_cost_usd_per_day: " : "max_tokens_per_day: ",
                ValueOfSetting(balance), ")");
}

// A council's budget leaves the limits by name and in tokens as they are.
std::string RemedyInWords(const LimitBalance& balance, BudgetSource source) {
  if (!balance.in_dollars() || balance.scope == LimitBalance::Scope::kByName) {
    source = BudgetSource::kNodeYaml;
  }
  if (source == BudgetSource::kCompose) return "; its operator can raise DECENTD_BUDGET in .env";
  return Concat("; its operator can raise the limit in node.yaml",
                source == BudgetSource::kUp ? ", or with 'decentctl up --budget USD'" : "");
}

std::string SumInWords(const LimitBalance& balance, int64_t sum) {
  sum = std::max<int64_t>(0, sum);
  if (!balance.in_dollars()) return Concat(sum, " tokens");
  const double usd = static_cast<double>(sum) / kMicroUsdPerUsd;
  return absl::StrFormat("$%.*f", usd < 0.1 ? 4 : 2, usd);
}

const char* CauseInWords(Refusal::Cause cause) {
  if (cause == Refusal::Cause::kAboveLimit) return "; a whole day's budget is too small";
  if (cause == Refusal::Cause::kOpenRounds) return "; open rounds need the rest";
  return "; it renews at midnight UTC";
}

// Peers recognise a spent limit by the first word.
std::string RefusalInWords(const Refusal& refusal, bool with_sums, BudgetSource source) {
  const LimitBalance& balance = refusal.balance;
  std::string words = "over " + BudgetInWords(balance);
  if (with_sums && balance.limit > 0) {
    words = Concat("over budget: at least ", SumInWords(balance, refusal.needed.*balance.unit),
                   " needed, ", SumInWords(balance, balance.unspent()), " left of ",
                   BudgetInWords(balance));
    if (const int64_t estimated = refusal.estimated.*balance.unit; estimated > 0) {
      Append(words, ", ", SumInWords(balance, estimated),
             " estimated for all calls of the question");
    }
  }
  return Concat(words, balance.limit > 0 ? CauseInWords(refusal.cause()) : "",
                RemedyInWords(balance, source));
}

}  // namespace

Refusal::Cause Refusal::cause() const {
  if (needed.*balance.unit > balance.limit) return Cause::kAboveLimit;
  return needed.*balance.unit > balance.unspent() ? Cause::kSpent : Cause::kOpenRounds;
}

absl::Status StatusOf(const Refusal& refusal, BudgetSource source) {
  const std::string message = RefusalInWords(refusal, /*with_sums=*/true, source);
  const bool of_total = refusal.balance.scope == LimitBalance::Scope::kTotal;
  return of_total ? absl::OutOfRangeError(message) : absl::ResourceExhaustedError(message);
}

std::string SpentLimitInWords(const Refusal& refusal, BudgetSource source) {
  return RefusalInWords(refusal, /*with_sums=*/false, source);
}

absl::Status StatusOfSilence(const LimitBalance& balance, const Amount& held) {
  return absl::DeadlineExceededError(
      Concat("the model server does not reply, and its earlier requests hold ",
             SumInWords(balance, held.*balance.unit),
             " of today's budget; without their replies, this sum stays counted. The node sends "
             "only tiny requests until one gets a reply"));
}

absl::Status StatusOfTooMuchHeld(const LimitBalance& balance, const Amount& held,
                                 BudgetSource source) {
  return absl::ResourceExhaustedError(Concat(
      "the model's requests without a reply hold ", SumInWords(balance, held.*balance.unit), " of ",
      BudgetInWords(balance), ", so it pauses its calls", RemedyInWords(balance, source)));
}

std::string DelayInWords(const LimitBalance& balance, BudgetSource source) {
  return Concat(BudgetInWords(balance), " has delayed a call, because running calls held the rest",
                RemedyInWords(balance, source));
}

}  // namespace decentd::spending
