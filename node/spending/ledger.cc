#include "node/spending/ledger.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace decentd::spending {
namespace {

// Orders the states of one row. If an estimate shrinks without a report, the higher one counts.
auto ProgressOfRow(const Row& row) {
  return std::tuple(row.reported.calls, row.reported.tokens, row.estimated.calls,
                    row.estimated.tokens, row.estimated.micro_usd, row.refused);
}

absl::Status MergePage(Ledger& from, Ledger& to, const Page& page) {
  const absl::StatusOr<Rows> source = from.Read(page);
  if (!source.ok() || source->empty()) return source.status();
  bool changed = false;
  const absl::Status status = to.Update(page, [&](Rows& rows) {
    for (Row copy : *source) {
      Row& row = RowOf(rows, copy.node, copy.account);
      if (ProgressOfRow(copy) <= ProgressOfRow(row)) continue;
      copy.pending = row.pending;
      row = std::move(copy);
      changed = true;
    }
  });
  return status.ok() && changed ? to.Sync(page) : status;
}

}  // namespace

Amount& Amount::operator+=(const Amount& other) {
  calls += other.calls;
  tokens += other.tokens;
  micro_usd += other.micro_usd;
  return *this;
}

Amount& Amount::operator-=(const Amount& other) {
  return *this += {-other.calls, -other.tokens, -other.micro_usd};
}

bool Ledger::ClaimBill(const Page& page, const std::string& bill, const std::string& node) {
  AddNotes(page, bill, {node});
  const Notes claims = ReadNotes(page, bill);
  return claims.empty() || claims.front() == node;
}

Row& RowOf(Rows& rows, const std::string& node, const Account& account) {
  for (Row& row : rows) {
    if (row.node == node && row.account == account) return row;
  }
  return rows.emplace_back(Row{node, account});
}

absl::StatusOr<Rows> SumSince(Ledger& ledger, Book book, int64_t first_day) {
  const absl::StatusOr<std::vector<int64_t>> days = ledger.Days(book);
  if (!days.ok()) return days.status();
  std::map<std::string, Row> by_id;
  for (const int64_t day : *days) {
    if (day < first_day) continue;
    const absl::StatusOr<Rows> rows = ledger.Read({book, day});
    if (!rows.ok()) return rows.status();
    for (const Row& row : *rows) {
      Row& sum = by_id[row.account.id];
      if (!row.account.name.empty() || sum.account.name.empty()) sum.account = row.account;
      sum.reported += row.reported;
      sum.estimated += row.estimated;
      sum.refused += row.refused;
    }
  }
  Rows sums;
  for (auto& [id, sum] : by_id) sums.push_back(std::move(sum));
  std::ranges::stable_sort(sums, std::greater(), [](const Row& row) {
    return std::pair(row.spent().micro_usd, row.spent().tokens);
  });
  return sums;
}

absl::Status MergeLedger(Ledger& from, Ledger& to) {
  absl::Status status;
  for (const Book book : {Book::kMembers, Book::kKeys}) {
    const absl::StatusOr<std::vector<int64_t>> days = from.Days(book);
    if (!days.ok()) return days.status();
    for (const int64_t day : *days) status.Update(MergePage(from, to, {book, day}));
  }
  return status;
}

absl::Status MemoryLedger::Update(const Page& page, const std::function<void(Rows&)>& change) {
  const std::lock_guard lock(mutex_);
  change(pages_[page]);
  return absl::OkStatus();
}

absl::StatusOr<Rows> MemoryLedger::Read(const Page& page) {
  const std::lock_guard lock(mutex_);
  return pages_[page];
}

absl::StatusOr<std::vector<int64_t>> MemoryLedger::Days(Book book) {
  const std::lock_guard lock(mutex_);
  std::vector<int64_t> days;
  for (const auto& [page, rows] : pages_) {
    if (page.book == book) days.push_back(page.day);
  }
  return days;
}

}  // namespace decentd::spending
