// The machines of one run, their rosters, and the links between them. Unlike tests/sim/network.h, a
// link loses messages only when it breaks. The history relies on this promise of the real links.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <ostream>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "tests/sim/cluster.h"
#include "tests/sim/history/machine.h"
#include "tests/sim/history/oracle.h"

namespace decentd::sim {

struct Term {
  Cluster cluster;
  int first = 0;  // its members are the machines from this one on
  std::set<RoundId> certified{};
};

struct SitePlan {
  ModelPlan models{.longest_ms = 300};
  KeepPlan keep{.retention = {}, .lifetime_ms = 50'000};
  uint64_t max_leaves = 0;
  int64_t longest_delay_ms = 20;
  int64_t healed_ms = 0;  // from then on, nothing breaks
  int crash_permille = 0, refused_permille = 0, full_queue_permille = 0;
  int victim = -1;
  std::optional<uint64_t> crash_at;  // twice the number of its write, plus 1 if it is durable
};

class Site {
 public:
  enum class Write { kSucceeds, kRefused, kCrashesBefore, kCrashesAfter };
  struct Certified {
    int machine = 0;
    size_t term = 0;
  };

  Site(uint64_t seed, std::ostream* text);
  ~Site();

  void AddTerm(int first, int n);
  Machine& machine(int id) { return *machines[static_cast<size_t>(id)]; }
  Machine& member(size_t term, NodeIndex index) {
    return machine(terms[term]->first + index.value);
  }
  void RunFor(int64_t ms);
  void Every(int64_t ms, const std::function<void()>& run);
  void Tell(int id, const std::string& event);

  // No link exists between the two while at least one call says so.
  void Block(int a, int b, bool blocked);
  void Link();    // all pairs that can link
  void Unlink();  // all pairs that cannot
  void Send(size_t term, NodeIndex from, NodeIndex to, std::function<void(Machine&)> deliver);

  Write NextWrite(int id);  // of the history
  bool QueueIsFull() { return !healed() && random.Chance(plan.full_queue_permille); }
  bool healed() const { return scheduler.now_ms() >= plan.healed_ms; }
  void OnCertified(int id, size_t term, const RoundId& round);

  SitePlan plan;
  Result result;
  Random random;
  Scheduler scheduler;
  LogOracle oracle{scheduler, result};
  std::vector<std::unique_ptr<Term>> terms;
  std::vector<std::unique_ptr<Machine>> machines;
  std::optional<Certified> just_certified;  // the first node that has the proof of a round
  int64_t last_bulletin_ms = 0;             // of a real Historian
  uint64_t writes = 0;                      // of the victim

 private:
  using Pair = std::tuple<size_t, NodeIndex, NodeIndex>;  // with its term; ascending
  struct Connection {
    uint64_t number = 0;
    int64_t last_arrival_ms = 0;
  };
  bool MayLink(const Pair& pair);
  void TellLink(const Pair& pair, bool up);

  std::ostream* text_;
  std::map<std::pair<int, int>, int> blocked_;
  std::map<Pair, Connection> links_;
  uint64_t connections_ = 0;
};

}  // namespace decentd::sim
