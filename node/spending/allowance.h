// Decides which token limit a request can have within a node's daily limits (SPEC.md, section 3).
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/spending/ledger.h"
#include "node/spending/limits.h"
#include "node/spending/meter.h"
#include "node/spending/tariff.h"

namespace decentd::spending {

// A sponsor of a round. Rounds without a sponsor share the empty account.
struct Payer {
  Account account{};
  bool is_self = false;  // per_member does not limit the node's own clients
  int roster_nodes = 1;
};

// The payer's own limit, which applies beside the total.
Limit ShareOf(const Limits& limits, const Payer& payer);

// A request with its prices.
struct Need {
  Request request;
  Rates rates;
  Amount sheet{};      // of an answer: must remain for the round's score sheet
  bool begun = false;  // the round has already reserved its sheet once
};

// One limit that applies to a payer, in tokens or in dollars, with its use today.
struct Pot {
  int64_t Amount::*measure;
  int64_t limit;
  std::optional<std::string> payer;  // whose share it is; no value for the total
  std::string setting;
  int64_t spent = 0;  // without the running calls
  int64_t running = 0, reserved = 0;

  int64_t unspent() const { return limit - spent; }
};

// The remaining budget of one payer.
class Allowance {
 public:
  Allowance(const Limits& limits, const Rows& today, const Payer& payer, int64_t now_unix_ms);

  // Whether a limit counts the amount. A free model needs no dollars.
  bool Counts(const Amount& amount) const;
  // The amount, but at most this part of each limit.
  Amount WithinPart(Amount amount, int parts) const;

  // The errors of both functions are OUT_OF_RANGE beyond the total, and RESOURCE_EXHAUSTED beyond
  // the payer's share.

  // Ignores running calls and reservations, because their money can return.
  absl::Status Check(const Amount& wanted) const;
  // The token limit of a request that can start, or no value if it has to wait. REQUIRES: the
  // request has a range, and the rows omit the reservation of its own round.
  absl::StatusOr<std::optional<int64_t>> Grant(const Need& need) const;

 private:
  int64_t WantedTokens(const Need& need) const;

  std::vector<Pot> pots_;  // the total first
};

}  // namespace decentd::spending
