// The clock of a node's deadlines as others can see it, and a base for the checkers that use it
// (SPEC.md, section 6).
#pragma once

#include <cstdint>
#include <map>

#include "tests/sim/checkers.h"

namespace decentd::sim {

// The clock runs while the node reaches n - f nodes. A checker sees what reaches the node, but not
// when the node processes it. The clock has therefore two bounds.
class PhaseClock {
 public:
  int64_t max_ms() const { return max_ms_; }
  int64_t min_ms() const { return min_ms_; }
  // Before the latest step. The node could not act between the two steps.
  int64_t previous_min_ms() const { return previous_min_ms_; }

  void OnStart(int64_t now_ms);
  // `certain`: the node counts the sender as reachable. Otherwise, the message could be old or
  // forged.
  void OnSign(NodeIndex peer, bool certain);
  void OnStepped(const Roster& roster, int64_t now_ms);

 private:
  // By node: when the node processed the latest sign of life. The next step processes `arrived`.
  struct Signs {
    NodeSet arrived;
    std::map<NodeIndex, int64_t> heard_ms;
    int64_t EndMs(int others, int64_t window_ms) const;
    void Process(int64_t now_ms);
  };
  Signs possible_, certain_;
  int64_t max_ms_ = 0, min_ms_ = 0, previous_min_ms_ = 0;
  int64_t stepped_ms_ = 0;
};

class ClockChecker : public Checker {
 public:
  using Checker::Checker;
  void OnStart(const Node& node) override;
  void OnLink(const Node& node, NodeIndex peer, bool up) override;
  void OnDelivered(const Node& node, NodeIndex from, const peer::v1::Frame& frame) override;
  void OnStepped(const Node& node) override;

 protected:
  const PhaseClock& clock(const Node& node) { return clocks_[node.self()]; }

 private:
  std::map<NodeIndex, PhaseClock> clocks_;
};

}  // namespace decentd::sim
