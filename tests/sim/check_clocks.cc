// Claims about when honest nodes give up waiting.
#include <map>

#include "tests/sim/phase_clock.h"

namespace decentd::sim {
namespace {

// The first honest EST of 0 for a slot is an input, for relaying takes f + 1 nodes. Before the hard
// deadline an input of 0 needs the gate; the deadline counts only time in which the node could
// reach n - f nodes.
class Deadlines final : public ClockChecker {
 public:
  Deadlines(const World& world, std::vector<Violation>* violations)
      : ClockChecker("without a quorum no deadline passes (SPEC 6)", world, violations) {}

  void OnPublished(const Node& node, const RoundId& round, const RoundEvent& event) override {
    if (event.type != RoundEvent::Type::kPhaseStarted) return;
    began_.try_emplace(Key(node.self(), round, event.phase), clock(node).max_ms());
  }
  void OnSaid(const Node& node, const AnyVerified& said) override {
    const auto* votes = std::get_if<Verified<Votes>>(&said);
    if (votes == nullptr) return;
    for (const Vote& vote : (*votes)->votes) {
      if (const auto* decided = std::get_if<vote::Decided>(&vote)) {
        const Key key(node.self(), (*votes)->round, decided->slot.phase);
        if (decided->value) ones_[key].insert(decided->slot.author);
      }
      const auto* est = std::get_if<vote::Est>(&vote);
      if (est == nullptr || est->round != 1 || est->value) continue;
      if (seen_.emplace((*votes)->round, est->slot).second) Look(node, (*votes)->round, est->slot);
    }
  }

 private:
  using Key = std::tuple<NodeIndex, RoundId, Phase>;

  void Look(const Node& node, const RoundId& round, const Slot& slot) {
    if (world_.IsCancelled(round)) return;  // a cancelled slot replaces the gate
    const Key key(node.self(), round, slot.phase);
    const auto began = began_.find(key);
    const Roster roster = world_.RosterOf(round);
    if (began == began_.end() || static_cast<int>(ones_[key].size()) >= roster.gate(slot.phase)) {
      return;
    }
    const int64_t counted = clock(node).max_ms() - began->second;
    const RosterParameters& parameters = world_.plan().parameters;
    const int64_t hard =
        slot.phase == Phase::kAnswer ? parameters.answer.hard_ms : parameters.sheet.hard_ms;
    if (counted >= hard) return;
    Fail("node " + std::to_string(node.self().value) + " gives 0 for the slot of node " +
         std::to_string(slot.author.value) + " in round " + Short(round) + " without the gate, " +
         std::to_string(counted) + " ms of " + std::to_string(hard) + " into the phase");
  }

  std::map<Key, int64_t> began_;
  std::map<Key, std::set<NodeIndex>> ones_;
  std::set<std::pair<RoundId, Slot>> seen_;
};

}  // namespace

void AddClockCheckers(const World& world, std::vector<Violation>* violations, Checkers* out) {
  out->push_back(std::make_unique<Deadlines>(world, violations));
}

}  // namespace decentd::sim
