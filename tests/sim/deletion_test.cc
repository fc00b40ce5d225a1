// Nodes delete rounds at random times in the swarm's plans, and others forge and replay requests.
// DECENTD_DELETION_RUNS sets the number of seeds.
#include <gtest/gtest.h>

#include <cstdlib>
#include <deque>
#include <functional>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/codec/peer_codec.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/stored_query.h"
#include "node/runtime/deletion_request.h"
#include "tests/sim/checkers.h"

namespace decentd::sim {
namespace {

constexpr int64_t kRepeatDeletionMs = 500;

// All honest nodes have one operator. In half of the runs, the faulty nodes are own peers too.
class Deleters final : public Checker {
 public:
  Deleters(World& world, std::vector<Violation>* violations)
      : Checker("only its operator or its asker deletes a round, and permanently", world,
                violations),
        stage_(world),
        random_(Random(world.plan().seed).Fork(77)),
        trusts_all_(random_.Chance(500)) {
    std::vector<PublicKey> own;
    for (int node = 0; node < world.plan().n; ++node) {
      if (trusts_all_ || world.honest(node)) own.push_back(KeyOf(node));
    }
    for (int node = 0; node < world.plan().n; ++node)
      gates_.emplace_back(own, world.cluster().scheme());
  }

  int deletions() const { return static_cast<int>(durable_.size()); }

  void OnPublished(const Node& node, const RoundId& round, const RoundEvent&) override {
    const absl::StatusOr<StoredQuery> stored = ReadStoredQuery(node.disk(), round);
    if (!stored.ok() || !queries_.emplace(round, *stored).second) return;
    const int at = node.self().value;
    if (random_.Chance(300)) Later([=, this] { DeleteAsAsker(at, round); });
    if (random_.Chance(300)) Later([=, this] { DeleteAsOperator(AnyNode(), round); });
    for (int i = 0; i < 6; ++i) Later([=, this] { Forge(AnyNode(), AnyNode(), round); });
  }

  void OnWritten(const Node& node, const WriteBatch& batch) override {
    for (const WriteBatch::Operation& operation : batch.operations()) {
      const std::optional<RoundId> round = keys::RoundOf(operation.key);
      if (operation.type != WriteBatch::Operation::Type::kPut || !round) continue;
      const Copy copy{node.self().value, *round};
      const bool has_text =
          operation.key.starts_with(keys::kBundle) || operation.key.starts_with(keys::kJournal);
      if (has_text && durable_.contains(copy)) Fail("round " + Short(*round) + " has returned");
      if (!operation.key.starts_with(keys::kDeleted)) continue;
      durable_.insert(copy);
      if (!permitted_.contains(copy)) Fail("nobody has deleted round " + Short(*round));
    }
  }

  void OnEnd(const World& world) override {
    for (const auto& [node, round] : durable_) {
      if (ReadStoredQuery(world.node(node).disk(), round).ok())
        Fail("round " + Short(round) + " stays");
    }
  }

 private:
  using Copy = std::pair<int, RoundId>;

  PublicKey KeyOf(int node) const { return world_.roster().node(Index(node)).key; }
  int AnyNode() { return random_.Index(world_.plan().n); }
  bool Runs(int node) const { return world_.honest(node) && world_.node(node).up(); }
  void Later(std::function<void()> step) {
    stage_.In(random_.Between(0, random_.Chance(500) ? 300 : 8'000), std::move(step));
  }

  absl::StatusOr<DeletionReply> Deliver(int from, int to, const DeletionRequest& request) {
    const std::optional<DeletionRequest> decoded = DeletionRequest::Decode(request.Encode());
    if (!Runs(to) || !decoded) return absl::UnavailableError("no reply");
    const auto decision = gates_[static_cast<size_t>(to)].Decide(
        KeyOf(from), *decoded, {{world_.roster().cluster_id(), &world_.node(to).disk()}});
    if (!decision.ok()) return decision.status();
    for (const RoundToDelete& one : decision->rounds)
      stage_.Delete(to, one.round, one.expiry_unix_ms);
    return decision->reply;
  }

  void Request(int from, int to, DeletionRequest request, const std::string& query_body) {
    request.cluster_id = world_.roster().cluster_id();
    RequestDeletion(request, query_body, std::bind_front(&Deleters::Deliver, this, from, to))
        .IgnoreError();
  }

  // The asker repeats its request until each node has confirmed it.
  void DeleteAsAsker(int at, const RoundId& round) {
    signed_.insert(round);
    for (int node = 0; node < world_.plan().n; ++node) permitted_.emplace(node, round);
    bool is_done = true;
    for (int node = 0; node < world_.plan().n; ++node) {
      if (!world_.honest(node) || archive::IsDeleted(world_.node(node).disk(), round)) continue;
      is_done = false;
      if (random_.Chance(300)) continue;
      Request(at, node, DeletionRequest::SignedBy(world_.cluster().client(), round),
              queries_.at(round).body);
    }
    if (!is_done) stage_.In(kRepeatDeletionMs, [=, this] { DeleteAsAsker(at, round); });
  }

  // As in a shared council: one node deletes a round that has ended there.
  void DeleteAsOperator(int node, const RoundId& round) {
    if (!Runs(node) || !archive::ReadSummary(world_.node(node).disk(), round).ok()) return;
    permitted_.emplace(node, round);
    stage_.Delete(node, round, queries_.at(round).query.expiry_unix_ms);
  }

  // A forger has a node's key, and each request that the asker has signed.
  void Forge(int from, int to, const RoundId& round) {
    const Cluster& cluster = world_.cluster();
    Request(from, to, DeletionRequest::SignedBy(cluster.signer(Index(from)), round),
            queries_.at(round).body);
    const Cancellation cancellation =
        SignCancellation(cluster.client(), world_.roster().cluster_id(), round);
    Request(from, to, {round, cancellation.signature}, queries_.at(round).body);
    Request(from, to, DeletionRequest::SignedBy(cluster.signer(Index(from)), round),
            EncodeBody(OwnQuery(from, round)));
    for (const RoundId& other : signed_) {
      const DeletionRequest replayed = DeletionRequest::SignedBy(cluster.client(), other);
      Request(from, to, replayed, queries_.at(other).body);
      Request(from, to, {round, replayed.signature}, queries_.at(other).body);
    }
    // Another operator's node is refused even if it has the asker's key.
    if (trusts_all_ || world_.honest(from)) return;
    Request(from, to, DeletionRequest::SignedBy(cluster.client(), round), queries_.at(round).body);
  }

  Query OwnQuery(int forger, const RoundId& round) const {
    Query query = queries_.at(round).query;
    query.client_key = KeyOf(forger);
    return query;
  }

  World& stage_;
  Random random_;
  const bool trusts_all_;
  std::deque<DeletionGate> gates_;
  std::map<RoundId, StoredQuery> queries_;
  std::set<RoundId> signed_;  // the asker has requested their deletion
  std::set<Copy> permitted_, durable_;
};

// A lost database, or the end of a tombstone, can bring a round back (SECURITY.md).
Plan PlanThatKeepsTombstones(uint64_t seed) {
  Plan plan = MakePlan(seed, {.n = seed % 4 == 0 ? 7 : 4});
  plan.keep = {};
  std::erase_if(plan.faults, [](const Fault& fault) {
    return fault.type == Fault::Type::kOldCopy || fault.type == Fault::Type::kLostDisk;
  });
  return plan;
}

TEST(SimDeletionTest, NoNodeVotesTwiceNoOtherRoundStallsAndNoForgeryDeletes) {
  const char* runs = std::getenv("DECENTD_DELETION_RUNS");
  const uint64_t seeds = runs != nullptr ? std::strtoull(runs, nullptr, 10) : 20;
  int deletions = 0;
  for (uint64_t seed = 1; seed <= seeds; ++seed) {
    World world(PlanThatKeepsTombstones(seed));
    std::vector<Violation> violations;
    Checkers checkers;
    AddWordCheckers(world, &violations, &checkers);
    AddSetCheckers(world, &violations, &checkers);
    AddPartCheckers(world, &violations, &checkers);
    Deleters deleters(world, &violations);
    world.Watch(deleters);
    for (const auto& checker : checkers) world.Watch(*checker);
    world.Run();
    deletions += deleters.deletions();
    if (violations.empty()) continue;
    ADD_FAILURE() << "seed " << seed << ": " << violations[0].claim << ": " << violations[0].text;
  }
  EXPECT_GT(deletions, static_cast<int>(seeds));
  std::cout << deletions << " copies were deleted\n";
}

}  // namespace
}  // namespace decentd::sim
