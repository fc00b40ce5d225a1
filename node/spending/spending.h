// Counts and limits the requests to one node's models (ADR 25). Thread-safe.
//
// 1. Before a round's first call, the replica checks that a short answer and a sheet fit.
// 2. Before each request, the backend calls Begin. The ledger then holds a cover: the prompt and
//    the request's token limit. The round's first answer also reserves the forecast of its sheet.
// 3. The provider's report replaces the cover. After a crash or a cancellation, the cover remains.
//
// The thread that votes must not wait for a file. Its functions therefore read a copy of today's
// rows, and leave their writes to Flush. The copy can be old, but the bound depends only on Begin.
#pragma once

#include <array>
#include <atomic>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/spending/allowance.h"
#include "node/spending/meter.h"
#include "node/spending/tariff.h"

namespace decentd::spending {

// The node and the account of test calls. No member can have this name. Tests reserve no sheet, so
// their processes can share one row.
inline constexpr char kTests[] = "(tests)";

class Clerk;
class Spending;

// The calls that a round still needs from this node.
struct Claim {
  const Query& query;
  bool answer = false;
  int judged_answers = 0;  // 0: no sheet
};

// The requests for one score sheet, as far as the question shows them.
struct SheetShape {
  int requests = 0;
  int answers = 0;           // in each request, that models have yet to write
  int64_t known_tokens = 0;  // in each request: the question, and the client's candidates
};

// One round's part of the budget. It must end before its Spending. Only Begin waits for the disk.
class Reservation final : public Meter {
 public:
  Reservation(Spending& spending, Payer payer, SheetShape sheet);
  Reservation(const Reservation&) = delete;
  ~Reservation() override;

  absl::StatusOr<std::unique_ptr<Cover>> Begin(const Request& request) override;
  bool cancelled() const override { return cancelled_; }
  void Cancel() { cancelled_ = true; }
  // This sponsor pays for requests that the earlier ones cannot afford. Otherwise, a member could
  // sponsor another's question first, and then exhaust its own share.
  void AddPayer(Payer payer);

 private:
  friend class Spending;
  Spending& spending_;
  const SheetShape sheet_;
  std::atomic<bool> cancelled_ = false;
  // Guarded by the mutex of spending_.
  std::vector<Payer> payers_;
  std::optional<Account> holder_;  // the payer of the first answer
  Amount held_;                    // for the sheet, in the holder's account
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
    bool has_clerk = false;           // a thread calls Flush; otherwise, the owner does
    std::function<void(const absl::Status&)> on_ledger_error = [](const absl::Status&) {};
  };

  // The running calls of this node's previous process count as spent. `ledger` outlives this
  // object.
  Spending(Ledger& ledger, Options options);
  ~Spending();

  // These functions never wait for the disk.

  // The errors are those of Allowance::Check.
  absl::StatusOr<std::shared_ptr<Reservation>> Reserve(const Payer& payer, const Claim& claim);
  // Only the total limits these calls. REQUIRES: the node is kTests.
  std::shared_ptr<Reservation> ForTests();
  void CountRefusal(const Account& account);
  // The first limit that leaves no room for a short round, in words. A share counts only if it has
  // refused a call today, because the operator can have set it to 0. Empty without such a limit.
  std::string SpentLimit(const std::vector<Payer>& payers) const;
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
  friend class Reservation;
  class Charge;
  using RowKey = std::pair<Page, Account>;
  // The tokens of one request for a sheet, beyond SheetShape::known_tokens.
  struct SheetTokens {
    int64_t prompt = 0, reply = 0;
  };

  absl::StatusOr<std::unique_ptr<Cover>> Begin(Reservation& round, const Request& request);
  void Settle(const Charge& charge, const Usage& usage, int64_t reply_tokens);
  void Release(const Reservation& round);
  // `change` runs under mutex_, after the outstanding changes of the page.
  bool Update(const Page& page, const std::function<void(Rows&)>& change);
  bool Works(const absl::Status& of_ledger) const;
  Page Today() const { return {Book::kMembers, options_.now_unix_ms() / kDayMs}; }
  absl::Status WithRemedy(const absl::Status& refusal) const;
  void WakeClerk();

  // These functions require mutex_.
  const Tariff& TariffOf(Phase phase) const { return options_.tariffs[static_cast<size_t>(phase)]; }
  Allowance KnownAllowance(const Payer& payer) const;
  Amount SheetForecast(const SheetShape& shape, const Payer& payer,
                       const Allowance& allowance) const;
  absl::StatusOr<std::unique_ptr<Charge>> Choose(Reservation& round, const Request& request,
                                                 const Page& page, Rows& rows);
  absl::StatusOr<std::unique_ptr<Charge>> ChargeTo(const Payer& payer, Reservation& round,
                                                   const Request& request, const Page& page,
                                                   Rows& rows);
  void WritePending(const Page& page, const Reservation* without, Rows& rows) const;

  Ledger& ledger_;
  mutable std::mutex mutex_;  // never held while the ledger waits
  Options options_;           // mutex_ guards the limits and the tariffs
  std::set<const Reservation*> holders_;
  std::map<RowKey, Amount> running_;  // the covers that bind
  std::map<RowKey, Row> unwritten_;   // changes; `pending.running` has the covers that have ended
  std::map<Account, std::deque<SheetTokens>> recent_sheets_;  // by payer, the newest last
  std::pair<Page, Rows> known_;                               // the latest rows that were read
  std::unique_ptr<Clerk> clerk_;  // last, because its thread uses the other members
};

}  // namespace decentd::spending
