// Why a daily limit allows no call, and the words for the asker. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "node/spending/ledger.h"

namespace decentd::spending {

// One daily limit that applies to a payer, with its use today.
struct LimitBalance {
  enum class Scope : uint8_t { kTotal, kPerMember, kByName };
  Scope scope = Scope::kTotal;
  std::string payer{};
  int64_t Amount::*unit = &Amount::micro_usd;  // of the numbers below
  int64_t limit = 0;
  int64_t spent = 0;  // without the running calls
  int64_t running = 0, forecast = 0;
  int64_t unreported = 0;  // the part of `spent` that is only an estimate
  int64_t queued = 0;      // for the replies to admitted calls that have not begun

  int64_t unspent() const { return limit - spent; }
  bool in_dollars() const { return unit == &Amount::micro_usd; }
};

struct Refusal {
  enum class Cause : uint8_t {
    kAboveLimit,  // a new day would not help
    kSpent,
    kOpenRounds,  // their sheets need the rest
  };
  LimitBalance balance{};
  Amount needed{};     // by the fewest members, with short replies
  Amount estimated{};  // for all members, with usual replies; zero within a round

  Cause cause() const;
};

// Where the operator sets a daily budget in dollars. Messages name this place.
enum class BudgetSource : uint8_t { kNodeYaml, kUp, kCompose };

// For the asker. OUT_OF_RANGE beyond the total, and RESOURCE_EXHAUSTED beyond the payer's share.
absl::Status StatusOf(const Refusal& refusal, BudgetSource source);
// Without the sums, so that the text stays the same for the rest of the day.
std::string SpentLimitInWords(const Refusal& refusal, BudgetSource source);
// `held`: as in CircuitBreaker. The first status is DEADLINE_EXCEEDED.
absl::Status StatusOfSilence(const LimitBalance& balance, const Amount& held);
absl::Status StatusOfTooMuchHeld(const LimitBalance& balance, const Amount& held,
                                 BudgetSource source);
std::string DelayInWords(const LimitBalance& balance, BudgetSource source);

}  // namespace decentd::spending
