// Counts and limits the requests to one node's models. Thread-safe, without threads of its own.
//
// 1. Before a round's first call, the replica reserves its answer and its sheet together.
// 2. Before each request, the backend calls Begin. The estimate moves from the reservation into the
//    spent amount, so a crash or a cancellation cannot lose it.
// 3. The provider's report replaces the estimate.
// 4. The rest of the reservation is free when the round and its calls have dropped it.
#pragma once

#include <array>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "node/spending/allowance.h"
#include "node/spending/meter.h"
#include "node/spending/tariff.h"

namespace decentd::spending {

// The node and the account of test calls. No member can have this name. Tests reserve nothing, so
// their processes can share one row, and a killed one leaves no reservation.
inline constexpr char kTests[] = "(tests)";

class Spending;

// One round's part of the budget. It must end before its Spending.
class Reservation final : public Meter {
 public:
  Reservation(Spending& spending, Payer payer);
  Reservation(const Reservation&) = delete;
  ~Reservation() override;

  absl::StatusOr<RequestEnded> Begin(Phase phase, int64_t prompt_tokens) override;
  // This sponsor pays for requests that the earlier ones cannot afford. Otherwise, a member could
  // sponsor another's question first, and then exhaust its own share.
  void AddPayer(Payer payer);

 private:
  friend class Spending;
  Spending& spending_;
  // Guarded by the mutex of spending_.
  std::vector<Payer> payers_;
  Amount held_;  // in the account of the first payer
};

// The calls that a round still needs from this node.
struct Claim {
  const Query& query;
  bool answer = false;
  int judged_answers = 0;  // 0: no sheet
};

class Spending {
 public:
  struct Options {
    std::string node{};
    Limits limits{};
    std::function<int64_t()> now_unix_ms{};
    std::array<Tariff, 2> tariffs{};  // by phase
    bool judges_separately = false;   // one request for each answer
    bool shares_ledger = false;       // with other nodes; only for reports
    std::function<void(const absl::Status&)> on_ledger_error = [](const absl::Status&) {};
  };

  // Frees the reservations of this node's previous process. `ledger` outlives this object.
  Spending(Ledger& ledger, Options options);

  // The errors are those of CheckAllowance, or UNAVAILABLE if the ledger fails under a limit.
  absl::StatusOr<std::shared_ptr<Reservation>> Reserve(const Payer& payer, const Claim& claim);
  // Only the total limits these calls. REQUIRES: the node is kTests.
  std::shared_ptr<Reservation> ForTests();
  void CountRefusal(const Account& account);

  void SetLimits(const Limits& limits);  // also for the further requests of open rounds
  Limits limits() const;
  absl::StatusOr<Rows> ReadToday() const { return ledger_.Read(Today()); }
  bool shares_ledger() const { return options_.shares_ledger; }
  Ledger& ledger() const { return ledger_; }
  const std::string& node() const { return options_.node; }

 private:
  friend class Reservation;
  // A request whose estimate is in the ledger.
  struct Charge {
    Page page;
    Account account;
    Phase phase;
    Amount estimate;
  };

  absl::StatusOr<RequestEnded> Begin(Reservation& round, Phase phase, int64_t prompt_tokens);
  void Settle(const Charge& charge, const Usage& usage);
  void Release(const Reservation& round);
  Page Today() const { return {Book::kMembers, options_.now_unix_ms() / kDayMs}; }
  bool Works(const absl::Status& of_ledger) const;

  // These functions require mutex_.
  Tariff& TariffOf(Phase phase) { return options_.tariffs[static_cast<size_t>(phase)]; }
  Amount CostOf(const Claim& claim, int64_t question_tokens, bool with_replies);
  absl::StatusOr<Account> ChoosePayer(const Reservation& round, const Rows& rows,
                                      const Amount& prompt) const;
  bool Update(const Page& page, const std::function<void(Rows&)>& change);
  void WriteReservations(Rows& rows) const;

  Ledger& ledger_;
  mutable std::mutex mutex_;
  Options options_;  // mutex_ guards the limits and the tariffs
  std::set<const Reservation*> holders_;
};

}  // namespace decentd::spending
