#include "node/history/union.h"

#include <algorithm>
#include <iterator>

#include "node/history/leaf.h"
#include "node/proof/verify.h"

namespace decentd::history {
namespace {

// In a row. Then the audit stops asking this node, which could invent millions of leaves.
constexpr int kMaxUselessRequests = 64;

}  // namespace

void Union::Add(NodeIndex member, size_t source, const Page& page) {
  sources_[member] = source;
  for (const Page::Entry& entry : page.entries) {
    const std::optional<Leaf> leaf = Leaf::Decode(entry.leaf);
    if (!leaf || leaf->type != Leaf::Type::kRound) continue;
    Logged& logged = rounds_[{leaf->round, leaf->cluster_id, Sha256(leaf->verdict)}];
    if (!logged.logs.Add(member)) continue;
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

Union::Proof Union::FindProof(const Key& key, const Logged& logged, const Roster& roster) {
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
    useless_[member] = 0;
  });
  return best;
}

// Asks again, because retention can have run since the page.
bool Union::IsMissing(const RoundId& round, const Logged& logged) {
  return std::ranges::any_of(logged.older, [&](size_t index) {
    const Older& older = olders_[index];
    if (!absl::IsNotFound(Fetch(older.member, round).status())) return false;
    if (!Fetch(older.member, older.round).ok()) return false;
    useless_[older.member] = 0;
    return true;
  });
}

void Union::Conclude(AuditReport& report) {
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
    const bool by_leaves = logged.logs.Size() > options_.rosters.front().f();
    Proof proof = logged.holders.Empty() ? Proof::kNone : Proof::kClaimed;
    const auto roster = std::ranges::find(options_.rosters, key.cluster_id, &Roster::cluster_id);
    if (roster == options_.rosters.end()) {
      logged.logs.ForEach([&](NodeIndex member) { report.with_other_rosters.Add(member); });
    } else if (!by_leaves || options_.all_proofs) {
      proof = FindProof(key, logged, *roster);
    }
    if (!by_leaves && proof != Proof::kValid) {
      report.unconfirmed.push_back(round);
      continue;
    }
    ++report.rounds;
    if (roster == options_.rosters.end()) ++report.of_other_rosters;
    if (proof == Proof::kUnfetched) {
      ++report.unfetched;
    } else if (proof == Proof::kWrong || (proof == Proof::kNone && IsMissing(key.round, logged))) {
      report.missing.push_back(round);
    } else if (proof == Proof::kNone && logged.uncertified) {
      report.uncertified.push_back(round);
    } else if (proof == Proof::kNone) {
      ++report.discarded;
    }
  }
  for (const auto& [source, error] : errors_) report.errors[source].Update(error);
}

}  // namespace decentd::history
