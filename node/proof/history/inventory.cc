#include "node/proof/history/inventory.h"

#include <algorithm>
#include <iterator>

#include "node/core/limits.h"
#include "node/proof/history/page.h"

namespace decentd::history {
namespace {

constexpr int64_t kAuditorClockMarginMs = 60'000;

// A round that had a proof cannot become an abandoned one.
bool OwesProof(const Stock& stock, uint64_t leaf, int64_t state) {
  return leaf < stock.size ? stock.HadProof(leaf) : state != Page::kUncertified;
}

uint64_t MayLackLeaves(const Stock& stock, uint64_t size) {
  const uint64_t limit = stock.retention.leaves;
  const uint64_t kept = std::min({size, kMaxAuditedLeaves, limit == 0 ? size : limit});
  return std::max(stock.skipped, size - kept);
}

}  // namespace

Inventory::Inventory(const AuditOptions& options, const Origin& origin, bool pruned)
    : options_(options), pruned_(pruned) {
  std::ranges::copy_if(options.stocks, std::back_inserter(saved_),
                       [&](const Stock& stock) { return stock.origin == origin; });
}

void Inventory::Add(uint64_t index, const Leaf& leaf, int64_t state, Trace& trace) {
  // The proofs of pruned leaves can still be stored.
  if (pruned_ && shelves_.empty()) {
    const auto lifetime = options_.rosters.front().parameters().longest_lifetime_ms;
    pruned_until_ms_ = std::min(leaf.unix_ms, INT64_MAX / 2) + static_cast<int64_t>(lifetime);
  }
  const Shelf empty{.hidden_until_ms = pruned_until_ms_, .measured = !pruned_ || state <= 0};
  Shelf& shelf = shelves_.try_emplace(leaf.cluster_id, empty).first->second;
  // Retention skips unexpired rounds, so earlier proofs can have displaced this one.
  const uint64_t before = leaf.expiry_unix_ms < shelf.hidden_until_ms ? index : shelf.held;
  ++shelf.rounds;
  bool matters = state > 0;
  shelf.held += matters ? 1 : 0;
  for (const Stock& stock : saved_) {
    matters |= OwesProof(stock, index, state);
    if (state > 0 || !IsTooOld(stock.retention, leaf.unix_ms)) continue;
    shelf.hidden_until_ms = std::max(shelf.hidden_until_ms, leaf.expiry_unix_ms);
  }
  if (matters) items_.push_back({index, leaf.unix_ms, state, shelf.rounds, before, &shelf, &trace});
}

void Inventory::AddUnlisted(const Digest& cluster_id, int64_t unix_ms) {
  if (pruned_) shelves_[cluster_id].unlisted_ms.push_back(unix_ms);
}

bool Inventory::IsTooOld(const StatedRetention& retention, int64_t unix_ms) const {
  const int64_t now = options_.unix_ms() + kAuditorClockMarginMs;
  return retention.age_ms != 0 &&
         static_cast<uint64_t>(now - std::clamp<int64_t>(unix_ms, 0, now)) > retention.age_ms;
}

bool Inventory::Explains(const StatedRetention& retention, const Item& item,
                         uint64_t growth) const {
  const Shelf& shelf = *item.shelf;
  // A missed round is logged late, so pruned leaves can belong to newer proofs.
  auto hidden = static_cast<uint64_t>(shelf.unlisted_ms.end() -
                                      std::ranges::upper_bound(shelf.unlisted_ms, item.unix_ms));
  // The other logs can be too short to show all of these.
  if (hidden > 0 && retention.leaves != 0 && retention.leaves <= retention.rounds) {
    hidden = item.index;
  }
  const uint64_t others = item.held_before + hidden + (shelf.rounds - item.position) + growth;
  // The size of a deleted proof is unknown, and a node also counts summaries and open questions.
  const uint64_t largest = limits::MaxBundleBytes(options_.rosters.front().n());
  const uint64_t bytes = 2 * (shelf.bytes + (1 + hidden) * largest);
  return IsTooOld(retention, item.unix_ms) ||
         (retention.rounds != 0 && others >= retention.rounds) ||
         (retention.bytes != 0 && (!shelf.measured || bytes > retention.bytes));
}

std::vector<Stock> Inventory::Conclude(NodeIndex member, AuditedLog& log,
                                       const std::function<uint64_t()>& growth) {
  if (!saved_.empty()) log.saved_retention = saved_.back().retention;
  const uint64_t grown = saved_.empty() ? 0 : growth();
  for (const Stock& stock : saved_) {
    const uint64_t explained = std::min(log.skipped, MayLackLeaves(stock, log.head.size + grown));
    log.lost_leaves = std::max(log.lost_leaves, log.skipped - explained);
  }
  for (auto& [cluster_id, shelf] : shelves_) std::ranges::sort(shelf.unlisted_ms);
  const auto is_held = [](const Item& item) { return item.state > 0 && !item.trace->gone; };
  for (const Item& item : items_) {
    if (!is_held(item)) continue;
    item.shelf->bytes += item.trace->bytes.value_or(0);
    item.shelf->measured &= item.trace->bytes.has_value();
  }
  Stock next{log.head.origin, log.head.size, log.skipped};
  for (const Item& item : items_) {
    // A faulty node can invent leaves, so only a confirmed round counts, now or at the save.
    const auto misses = [&](const Stock& stock) {
      return OwesProof(stock, item.index, item.state) &&
             (item.trace->confirmed || item.index < stock.size) &&
             !Explains(stock.retention, item, grown);
    };
    const bool is_deleted = item.trace->gone && item.trace->deleters.Has(member);
    const bool owed =
        !(is_deleted && options_.accepts_deleted) && std::ranges::any_of(saved_, misses);
    (is_deleted ? item.trace->deleted_since_saved : item.trace->lost) |= owed && item.trace->gone;
    // The debt stays while peers have the proof. Otherwise, nodes could delete it in turn.
    if (owed || (is_held(item) && item.trace->confirmed)) next.AddProof(item.index);
  }
  if (!log.retention) return saved_;
  next.retention = *log.retention;
  return {next};
}

}  // namespace decentd::history
