// The sums of calls, tokens and money, by day (UTC) and by account. All daily limits read them.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace decentd::spending {

inline constexpr int64_t kDayMs = int64_t{24} * 60 * 60 * 1000;

struct Amount {
  int64_t calls = 0, tokens = 0, micro_usd = 0;

  Amount& operator+=(const Amount& other);
  Amount& operator-=(const Amount& other);
  friend Amount operator+(Amount a, const Amount& b) { return a += b; }
  friend bool operator==(const Amount&, const Amount&) = default;
};

// Micro-dollars for one token, which are also dollars for a million.
struct Rates {
  double prompt = 0, completion = 0;

  // The result counts no call.
  Amount Of(int64_t prompt_tokens, int64_t completion_tokens) const;
  friend bool operator==(const Rates&, const Rates&) = default;
};
using ModelRates = std::array<Rates, 2>;  // of a node's models, by phase
using RatesByNode = std::map<std::string, ModelRates>;

// Lines of text without tabs, the oldest first.
using Notes = std::vector<std::string>;

// The books overlap, so their sum has no meaning.
enum class Book : uint8_t {
  kMembers,  // the requests to a node's own models, by sponsor
  kKeys,     // the calls of all members for a node's clients, by API key
};

// A member's public key or an API key's digest, in hexadecimal. Empty for no sponsor, or no key.
struct Account {
  std::string id{}, name{};
  friend auto operator<=>(const Account&, const Account&) = default;
};

// The amounts that a node's process holds. They expire after some seconds, because the process can
// have died.
struct Pending {
  Amount forecast{};  // for the sheets of open rounds
  Amount running{};   // the part of the row's estimates that reports will replace
  int64_t until_unix_ms = 0;
  friend bool operator==(const Pending&, const Pending&) = default;
};

struct Row {
  std::string node{};  // the only one that changes this row
  Account account{};
  Amount reported{};
  Amount estimated{};   // of calls that are running, or have ended without a report
  int64_t refused = 0;  // calls or questions beyond a limit
  Pending pending{};

  Amount spent() const { return reported + estimated; }
  friend bool operator==(const Row&, const Row&) = default;
};
using Rows = std::vector<Row>;

// The rows of one book and one day.
struct Page {
  Book book = Book::kMembers;
  int64_t day = 0;  // since 1970
  friend auto operator<=>(const Page&, const Page&) = default;
};

// Thread-safe.
class Ledger {
 public:
  virtual ~Ledger() = default;

  // Runs `change` while all other users of the page wait. It may change and append rows. The result
  // survives the end of the process. An error can occur before or after `change` has run.
  virtual absl::Status Update(const Page& page, const std::function<void(Rows&)>& change) = 0;
  // Makes the earlier updates survive a power cut.
  virtual absl::Status Sync(const Page& page) = 0;
  virtual absl::StatusOr<Rows> Read(const Page& page) = 0;
  virtual absl::StatusOr<std::vector<int64_t>> Days(Book book) = 0;  // ascending

  // Through these functions, the nodes that share a ledger inform each other. No bound depends on
  // them: a note is lost after an error, or after a thousand later ones.
  virtual void AddNotes(const Page&, const std::string& /*subject*/, const Notes&) {}
  virtual Notes ReadNotes(const Page&, const std::string& /*subject*/) { return {}; }
  virtual void WriteRates(const std::string& /*node*/, const ModelRates&) {}
  virtual RatesByNode ReadRates() { return {}; }

  // Whether `node` is the first that claims this bill, which several nodes could enter. In doubt,
  // it is.
  bool ClaimBill(const Page& page, const std::string& bill, const std::string& node);
};

// Appends the row if it is missing, which invalidates references to the others.
Row& RowOf(Rows& rows, const std::string& node, const Account& account);

// One row for each account, over all nodes and all days from `first_day` on. It has the account's
// latest name, and no reservations. The most expensive one comes first.
absl::StatusOr<Rows> SumSince(Ledger& ledger, Book book, int64_t first_day);

// Copies the rows that `to` lacks or has in an earlier state, durably and without reservations. A
// repetition changes nothing. After an error, it still copies the other pages.
absl::Status MergeLedger(Ledger& from, Ledger& to);

// For a node that has no folder yet, and for the simulator.
class MemoryLedger final : public Ledger {
 public:
  absl::Status Update(const Page& page, const std::function<void(Rows&)>& change) override;
  absl::Status Sync(const Page&) override { return absl::OkStatus(); }
  absl::StatusOr<Rows> Read(const Page& page) override;
  absl::StatusOr<std::vector<int64_t>> Days(Book book) override;

 private:
  std::mutex mutex_;
  std::map<Page, Rows> pages_;
};

}  // namespace decentd::spending
