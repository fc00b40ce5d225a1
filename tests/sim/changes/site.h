// The world around the machines of a run: its time, the links of each roster, and the findings.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <ostream>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/sim/changes/script.h"
#include "tests/sim/cluster.h"
#include "tests/sim/network.h"
#include "tests/sim/scheduler.h"
#include "tests/sim/swarm.h"

namespace decentd::sim::changes {

class SimSeat;

// The links among the seats of one roster.
class Arena final : private Network::Receiver {
 public:
  Arena(const Roster& roster, const LinkPlan& links, Scheduler& scheduler, Random random)
      : cluster(roster), network(roster.n(), links, scheduler, *this, random), seats(roster.n()) {}

  // One call opens what one call has blocked.
  void Block(int machine, int other, bool blocked);

  const Cluster cluster;
  Network network;
  std::vector<SimSeat*> seats;  // by index; null until the member has adopted the roster

 private:
  void OnFrame(int to, int from, const action::FramePtr& frame) override;
  void OnLink(int node, int peer, bool up) override;
};

// A question of an honest machine's client.
struct Asked {
  enum class State { kSubmitted, kRefused, kOpen, kDecided, kFailed, kAbandoned };
  RoundId round;
  int machine = 0;
  const Arena* arena = nullptr;
  State state = State::kSubmitted;
  std::set<int> impaired{};  // the machines that were at fault before it ended
  bool lacked_newcomer = false;
  bool is_observed = false;  // the oracle has seen it after its end

  bool ended() const { return state != State::kSubmitted && state != State::kOpen; }
};

class Site {
 public:
  // `text`: null, or it gets the events of the run.
  Site(uint64_t seed, Script drawn, std::ostream* text);

  Arena& ArenaOf(const Roster& roster);
  void Block(int machine, int other, bool blocked);  // in all rosters, also in later ones

  // Adds a situation of ChangeBranches to the result, and to the events.
  void Reach(int machine, const std::string& branch);
  void Trace(int machine, const std::string& event);
  void Fail(const std::string& claim, const std::string& text);

  const Script script;
  Scheduler scheduler;
  Random random;
  std::map<RoundId, Asked> questions;
  Result result;

 private:
  std::ostream* const text_;
  std::map<Digest, std::unique_ptr<Arena>> arenas_;
  std::multiset<std::pair<int, int>> blocked_;
};

}  // namespace decentd::sim::changes
