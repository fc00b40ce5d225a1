#include "node/proof/history/union.h"

#include <algorithm>
#include <iterator>

#include "node/proof/history/leaf.h"
#include "node/proof/verify.h"

namespace decentd::history {
namespace {

// In a row. Then the audit stops asking this node, which could invent millions of leaves.
constexpr int kMaxUselessRequests = 64;

}  // namespace

void Union::Add(NodeIndex member, size_t source, const Origin& origin, const Page& page) {
  sources_[member] = source;
  Inventory& inventory =
      inventories_.try_emplace(member, options_, origin, page.before.size > 0).first->second;
  for (size_t i = 0; i < page.entries.size(); ++i) {
    const Page::Entry& entry = page.entries[i];
    const std::optional<Leaf> leaf = Leaf::Decode(entry.leaf);
    if (!leaf || leaf->type != Leaf::Type::kRound) continue;
    Logged& logged = rounds_[{leaf->round, leaf->cluster_id, Sha256(leaf->verdict)}];
    if (!logged.logs.Add(member)) continue;
    inventory.Add(page.before.size + i, *leaf, entry.finished_unix_ms, logged);
    logged.unix_ms = std::min(logged.unix_ms, leaf->unix_ms);
    logged.uncertified |= entry.finished_unix_ms == Page::kUncertified;
    if (entry.finished_unix_ms == Page::kUncertified) continue;
    const auto oldest = oldest_.find({member, leaf->cluster_id});
    const Older* older = oldest == oldest_.end() ? nullptr : &olders_[oldest->second];
    const bool expires_later = older != nullptr && older->expiry_unix_ms <= leaf->expiry_unix_ms;
    if (expires_later && older->finished_unix_ms < leaf->unix_ms)
      logged.older.push_back(oldest->second);
    if (entry.finished_unix_ms == Page::kNoProof) continue;
    logged.holders.Add(member);
    if (expires_later) continue;
    oldest_[{member, leaf->cluster_id}] = olders_.size();
    olders_.push_back({member, leaf->round, entry.finished_unix_ms, leaf->expiry_unix_ms});
  }
}

absl::StatusOr<std::string> Union::Fetch(NodeIndex member, const RoundId& round) {
  if (useless_[member]++ >= kMaxUselessRequests) return absl::AbortedError("not asked");
  const size_t source = sources_.at(member);
  absl::StatusOr<std::string> proof =
      options_.sources[source]("/v1/rounds/" + round.Hex() + "/bundle");
  if (!absl::IsNotFound(proof.status())) errors_[source].Update(proof.status());
  return proof;
}

Union::Proof Union::FindProof(const Key& key, Logged& logged, const Roster& roster) {
  Proof best = Proof::kNone;
  logged.holders.ForEach([&](NodeIndex member) {
    if (best == Proof::kValid) return;
    const absl::StatusOr<std::string> bytes = Fetch(member, key.round);
    if (absl::IsNotFound(bytes.status())) return;
    best = std::max(best, bytes.ok() ? Proof::kWrong : Proof::kUnfetched);
    const auto proof = VerifyBundle(bytes.value_or(""), &roster, 0, *options_.scheme);
    if (!proof.ok() || proof->round != key.round || Sha256(proof->verdict.Encode()) != key.verdict)
      return;
    best = Proof::kValid;
    logged.bytes = static_cast<uint32_t>(bytes->size());
    useless_[member] = 0;
  });
  return best;
}

// Asks again, because retention can have run since the page.
bool Union::IsMissing(const RoundId& round, const Logged& logged) {
  return std::ranges::any_of(logged.older, [&](size_t index) {
    const Older& older = olders_[index];
    if (logged.deleters.Has(older.member)) return false;
    if (!absl::IsNotFound(Fetch(older.member, round).status())) return false;
    if (!Fetch(older.member, older.round).ok()) return false;
    useless_[older.member] = 0;
    return true;
  });
}

void Union::Confirm(const Key& key, Logged& logged, AuditReport& report) {
  logged.logs.ForEach([&](NodeIndex member) {
    if (report.logs[member.value].deleted.contains(key.round)) logged.deleters.Add(member);
  });
  logged.holders = logged.holders - logged.deleters;  // the deletion can have followed the page
  logged.confirmed = logged.logs.Size() > options_.rosters.front().f();
  logged.proof = logged.holders.Empty() ? Proof::kNone : Proof::kClaimed;
  const auto roster = std::ranges::find(options_.rosters, key.cluster_id, &Roster::cluster_id);
  if (roster == options_.rosters.end()) {
    logged.logs.ForEach([&](NodeIndex member) { report.with_other_rosters.Add(member); });
    report.of_other_rosters += logged.confirmed ? 1 : 0;
  } else if (!logged.confirmed || options_.all_proofs) {
    logged.proof = FindProof(key, logged, *roster);
  }
  logged.confirmed |= logged.proof == Proof::kValid;
  logged.gone = logged.proof == Proof::kNone || logged.proof == Proof::kWrong;
}

void Union::Conclude(AuditReport& report,
                     const std::function<uint64_t(const AuditedLog&)>& growth) {
  for (auto& [key, logged] : rounds_) Confirm(key, logged, report);
  for (auto& [member, inventory] : inventories_) {
    AuditedLog& log = report.logs[member.value];
    if (!log.read) continue;
    for (const auto& [key, logged] : rounds_) {
      if (!logged.confirmed || logged.logs.Has(member)) continue;
      inventory.AddUnlisted(key.cluster_id, logged.unix_ms);
    }
    std::ranges::move(inventory.Conclude(member, log, [&] { return growth(log); }),
                      std::back_inserter(report.stocks_to_save));
    report.lost_since_saved |= log.lost_leaves > 0;
  }
  std::vector<SoughtRound> sought = options_.sought;
  for (auto it = rounds_.begin(); it != rounds_.end(); ++it) {
    const Key& key = it->first;
    const Logged& logged = it->second;
    const AuditedRound round{key.round, logged.logs};
    const auto same_round = [&](auto other) {
      return other->first.round == key.round && other->first.cluster_id == key.cluster_id;
    };
    if ((it != rounds_.begin() && same_round(std::prev(it))) ||
        (std::next(it) != rounds_.end() && same_round(std::next(it)))) {
      report.disputed.push_back(round);
    }
    if (!logged.deleters.Empty()) report.deleted.push_back({key.round, logged.deleters});
    report.deleted_since_saved |= logged.deleted_since_saved;
    if (!logged.confirmed && !logged.lost) {
      report.unconfirmed.push_back(round);
      continue;
    }
    ++report.rounds;
    std::erase_if(sought, [&](const SoughtRound& one) {
      return key.round.Hex().starts_with(one.id) &&
             one.verdict.value_or(key.verdict) == key.verdict;
    });
    if (logged.proof == Proof::kUnfetched) {
      ++report.unfetched;
    } else if (!logged.gone) {
      continue;
    } else if (logged.proof == Proof::kWrong || IsMissing(key.round, logged)) {
      report.missing.push_back(round);
    } else if (logged.lost) {
      report.missing.push_back(round);
      report.lost_since_saved = true;
    } else if (logged.uncertified) {
      report.uncertified.push_back(round);
    } else if (logged.deleters.Empty()) {
      ++report.discarded;
    }
  }
  report.lost_since_saved |= report.deleted_since_saved;
  for (const SoughtRound& one : sought) report.unlogged.push_back(one.id);
  for (const auto& [source, error] : errors_) report.errors[source].Update(error);
}

}  // namespace decentd::history
