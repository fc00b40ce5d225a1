// Counts and limits the requests to one node's models (ADR 25). Thread-safe.
//
// 1. Before a round's first call, the replica checks that a short answer and a sheet fit.
// 2. Before each request, the backend calls Begin. The ledger then holds its highest cost: the
//    prompt and the token limit. The round's first answer also enters the forecast of its sheet.
// 3. The provider's report replaces the reserved cost. Without a report, this cost remains.
//
// The thread that votes must not wait for a file. Its functions therefore read a copy of today's
// rows, and leave their writes to Flush. The copy can be old, but the bound depends only on Begin.
#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/spending/circuit_breaker.h"
#include "node/spending/meter.h"
#include "node/spending/round_plan.h"
#include "node/spending/tariff.h"

namespace decentd::spending {

// The node and the account of test calls. No member can have this name. Tests reserve no sheet, so
// their processes can share one row.
inline constexpr char kTests[] = "(tests)";

class FlushThread;
class Spending;

// The calls that a round still needs from this node, and from the other members.
struct RoundCalls {
  const Query& query;
  bool answer = false;
  int judged_answers = 0;  // 0: no sheet
  RoundId round{};
  std::vector<RoundMember> others{};  // that are present
  int spare_members = 0;              // the round can succeed without so many
};

// One round's part of the budget. It must end before its Spending. Only Begin waits for the disk.
class RoundBudget final : public Meter {
 public:
  RoundBudget(Spending& spending, Payer payer, RoundShape shape);
  RoundBudget(const RoundBudget&) = delete;
  ~RoundBudget() override;

  absl::StatusOr<std::unique_ptr<ReservedCost>> Begin(const Request& request) override;
  bool is_awaited() const override;
  bool cancelled() const override { return cancelled_; }
  int64_t PictureTokens(Phase phase, const Image& picture) const override;
  void Cancel() { cancelled_ = true; }
  // This sponsor pays for requests that the earlier ones cannot afford. Otherwise, a member could
  // sponsor another's question first, and then exhaust its own share.
  void AddPayer(Payer payer);

 private:
  friend class Spending;
  Spending& spending_;
  const RoundShape shape_;
  std::atomic<bool> cancelled_ = false;
  // Guarded by the mutex of spending_.
  std::vector<Payer> payers_;
  std::optional<Account> holder_;  // the payer of the first request
  Amount held_;                    // for the sheet, in the holder's account
  Amount dispute_;                 // as in PricedRequest
  std::optional<int64_t> waits_since_ms_;
};

class Spending {
 public:
  struct Options {
    std::string node{};
    Limits limits{};
    std::function<int64_t()> now_unix_ms{};
    std::array<Tariff, 2> tariffs{};      // by phase
    std::array<std::string, 2> models{};  // their names, by phase
    bool judges_separately = false;       // one request for each answer
    bool shares_ledger = false;           // with other nodes
    bool has_flush_thread = false;        // a thread calls Flush; otherwise, the owner does
    BudgetSource budget_source = BudgetSource::kNodeYaml;
    std::function<void(const absl::Status&)> on_ledger_error = [](const absl::Status&) {};
  };

  // The running calls of this node's previous process count as spent. `ledger` outlives this
  // object.
  Spending(Ledger& ledger, Options options);
  ~Spending();

  // These functions never wait for the disk.

  // The errors are those of a Refusal.
  absl::StatusOr<std::shared_ptr<RoundBudget>> Reserve(const Payer& payer, const RoundCalls& calls);
  // Only the total limits these calls. REQUIRES: the node is kTests.
  std::shared_ptr<RoundBudget> ForTests();
  void CountRefusal(const Account& account);
  // The first limit that leaves no room for a short round, in words. A share counts only if it has
  // refused a call today, because the operator can have set it to 0. Empty without such a limit.
  std::string SpentLimit(const std::vector<Payer>& payers) const;
  // How a limit has cut or delayed a call of the latest round, in words. Otherwise empty.
  std::string Notice() const;
  void SetLimits(const Limits& limits);  // also for the further requests of open rounds
  Limits limits() const;
  // Of the node's settings, for a short prompt.
  std::optional<Rates> PricesOf(Phase phase) const;
  bool shares_ledger() const { return options_.shares_ledger; }
  Ledger& ledger() const { return ledger_; }
  const std::string& node() const { return options_.node; }

  // These functions can wait.

  // Writes the outstanding changes, and renews the copy of today's rows. Due about once in a
  // second.
  void Flush();
  absl::StatusOr<Rows> ReadToday() const { return ledger_.Read(Today()); }

 private:
  friend class RoundBudget;
  class OpenRequest;
  using RowKey = std::pair<Page, Account>;
  // The result of Begin, before the ledger has it durably.
  struct Decision;

  absl::StatusOr<std::unique_ptr<ReservedCost>> Begin(RoundBudget& round, const Request& request);
  void Release(const RoundBudget& round);
  void WriteChanges(const Page& page);
  void ExchangeRates();
  bool Works(const absl::Status& of_ledger) const;
  Page Today() const { return {Book::kMembers, options_.now_unix_ms() / kDayMs}; }
  const std::string& ModelOf(Phase phase) const {
    return options_.models[static_cast<size_t>(phase)];
  }
  void WakeFlushThread();

  // These functions require mutex_.
  const Tariff& TariffOf(Phase phase) const { return options_.tariffs[static_cast<size_t>(phase)]; }
  Allowance KnownAllowance(const Payer& payer) const;
  ModelRates OwnRates(int64_t prompt_tokens) const;
  RoundPlanner PlannerFor(const RoundShape& round, const Payer& payer, const Allowance& allowance,
                          int64_t prompt_tokens) const;
  std::optional<Refusal> CheckOwnPart(const RoundShape& round, const Payer& payer,
                                      const Request& answer, bool answers) const;
  Amount OpenDisputesOf(const Account& payer) const;
  CircuitBreaker& BreakerOf(Phase phase, const Account& payer) {
    return breakers_[{ModelOf(phase), payer}];
  }
  // Also learns which of this node's calls are awaited.
  QueuedCost SumOfQueued(const QueuedCalls::ByNodeAndRound& calls);
  Decision Decide(RoundBudget& round, const Request& request, const Notes& notes,
                  const QueuedCost& queued, const Page& page, Rows& rows);
  Decision DecideFor(const Payer& payer, RoundBudget& round, const Request& request,
                     const Notes& notes, const Allowance& allowance, const Page& page, Rows& rows);
  // Without `start`, no limit counts the request.
  std::unique_ptr<OpenRequest> Open(RoundBudget& round, const Request& request, const RowKey& key,
                                    const Allowance& allowance, const Start* start, Rows& rows);
  // Null if the allowance has no room for it.
  std::unique_ptr<OpenRequest> OpenProbe(const Request& instead_of, const RowKey& key,
                                         const Allowance& allowance, Rows& rows);
  std::unique_ptr<OpenRequest> Enter(std::unique_ptr<OpenRequest> open, Rows& rows);
  void OnStart(RoundBudget& round, const Request& request, const Account& payer,
               const Start& start);
  void OnWait(RoundBudget& round, const Wait& wait);
  void SetNotice(std::string notice);
  // Each update of the ledger begins and ends with these two.
  void ApplyChanges(const Page& page, Rows& rows);
  void FinishUpdate(const Page& page, Rows& rows);
  void WritePending(const Page& page, const RoundBudget* without, Rows& rows) const;

  Ledger& ledger_;
  mutable std::mutex mutex_;  // never held while the ledger waits
  Options options_;           // mutex_ guards the limits and the tariffs
  std::set<const RoundBudget*> holders_;
  std::set<const OpenRequest*> running_;  // those that bind
  std::map<RowKey, Row> unwritten_;       // changes
  // Both have ids as in RoundShape.
  std::set<std::string> awaited_rounds_;
  std::vector<std::string> ended_rounds_;  // that can still be among the QueuedCalls
  std::map<std::pair<std::string, Account>, CircuitBreaker> breakers_;  // by model and payer
  std::map<Account, ReplyHistory> histories_;                           // by payer
  RatesByNode sharing_nodes_;
  std::string notice_;
  int64_t notice_until_ms_ = 0;
  std::pair<Page, Rows> known_;                // the latest rows that were read
  std::unique_ptr<FlushThread> flush_thread_;  // last, because its thread uses the other members
};

}  // namespace decentd::spending
