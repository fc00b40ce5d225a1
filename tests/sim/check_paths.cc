// Claims about members without a direct link (SPEC.md, sections 6 and 10). They apply to plans
// in which paths of honest nodes connect the honest members, and only relays are faulty.
#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "node/runtime/database/archive.h"
#include "node/runtime/pace.h"
#include "tests/sim/checkers.h"

namespace decentd::sim {
namespace {

class PunctualAnswers final : public Checker {
 public:
  PunctualAnswers(const World& world, std::vector<Violation>* violations)
      : Checker("each punctual answer counts over any path of honest nodes (SPEC 6)", world,
                violations) {}

  void OnEnd(const World& world) override {
    int reader = 0;
    while (!world.honest(reader)) ++reader;
    for (const RoundId& round : world.rounds()) {
      const auto bytes = archive::ReadBundle(world.node(reader).disk(), round);
      if (!bytes.ok()) continue;  // check_sets.cc reports this and an invalid record
      const auto record = VerifyBundle(*bytes, &world.roster(), 0, world.cluster().scheme());
      if (!record.ok()) continue;
      NodeSet missing = record->roster.panel(Phase::kAnswer);
      for (const auto& [author, propose] : record->answers) missing.Remove(author);
      missing.ForEach([&](NodeIndex author) {
        if (!Trusted(author)) return;
        Fail("round " + Short(round) + " lacks the answer of node " + std::to_string(author.value));
      });
    }
  }
};

// The limit is the longest path without any wait for a comparison. A node stops forwarding when it
// has finished the round, and a large Query can need requests before a node joins.
class ImmediateDelivery final : public Checker {
 public:
  ImmediateDelivery(const World& world, std::vector<Violation>* violations)
      : Checker("a signed message reaches each honest member immediately (SPEC 10)", world,
                violations) {}

  void OnSaid(const Node& node, const AnyVerified& said) override {
    std::visit(
        [&](const auto& message) {
          if constexpr (requires { message->round; }) {
            const auto [it, first] = messages_.try_emplace(
                message.envelope()->signature, Sent{message->round, node.self(), world_.now_ms()});
            if (first) it->second.reached.Add(node.self());
          }
        },
        said);
  }
  void OnSent(const Node&, std::optional<NodeIndex>, const peer::v1::Frame& frame) override {
    if (frame.has_query_offer()) large_.insert(frame.query_offer().round_id());
  }
  void OnDelivered(const Node& node, NodeIndex, const peer::v1::Frame& frame) override {
    for (const types::v1::Envelope& envelope : frame.envelopes().envelopes()) {
      const auto sent = messages_.find(envelope.signature());
      if (sent != messages_.end() && world_.now_ms() <= DueMs(sent->second)) {
        sent->second.reached.Add(node.self());
      }
    }
  }
  void OnPublished(const Node&, const RoundId& round, const RoundEvent& event) override {
    if (event.last()) first_end_ms_.try_emplace(round, world_.now_ms());
  }
  void OnEnd(const World& world) override {
    for (const auto& [signature, sent] : messages_) {
      if (first_end_ms_[sent.round] <= DueMs(sent)) continue;
      if (large_.contains(std::string(sent.round.digest.View()))) continue;
      for (int i = 0; i < world.plan().n; ++i) {
        if (!world.honest(i) || sent.reached.Has(Index(i))) continue;
        return Fail("round " + Short(sent.round) + ": a message of node " +
                    std::to_string(sent.author.value) + " at " + std::to_string(sent.at_ms) +
                    " ms has not reached node " + std::to_string(i) + " at " +
                    std::to_string(DueMs(sent)) + " ms");
      }
    }
  }

 private:
  struct Sent {
    RoundId round{};
    NodeIndex author{};
    int64_t at_ms = 0;
    NodeSet reached{};
  };

  int64_t DueMs(const Sent& sent) const {
    const Plan& plan = world_.plan();
    const int64_t in_node_ms = 2 * plan.longest_sync_ms + pace::kLongestHold.count();
    // A relay forwards a message when it has joined, and the Query may have a path of its own.
    return sent.at_ms + 2 * (plan.n - 1) * (plan.links.longest_ms + in_node_ms);
  }

  std::map<std::string, Sent> messages_;  // by signature
  std::map<RoundId, int64_t> first_end_ms_;
  std::set<std::string> large_;
};

}  // namespace

void AddPathCheckers(const World& world, std::vector<Violation>* violations, Checkers* out) {
  if (!world.plan().only_relays_fail) return;
  out->push_back(std::make_unique<PunctualAnswers>(world, violations));
  out->push_back(std::make_unique<ImmediateDelivery>(world, violations));
}

}  // namespace decentd::sim
