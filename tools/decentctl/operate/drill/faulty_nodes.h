// Selects the faulty nodes of a drill, and classifies the ends of its rounds. Pure, thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "node/core/roster.h"
#include "node/proof/delivery.h"
#include "node/proof/verify.h"

namespace decentd::drill {

// `count` nodes with the names, roles, owners and families of the real nodes, without keys and
// addresses. Starts again with the first real node if there are too few.
std::vector<RosterNode> NodesLike(const Roster& real, int count);

// All nodes in the order in which they become faulty. Nodes with both roles come first, then
// evaluators, then workers, each from the last to the first.
std::vector<NodeIndex> FaultyInOrder(const Roster& roster);

// The number of nodes, from the beginning of `order`, that the roster tolerates as faulty: at most
// f nodes, f_W workers and f_E evaluators. With separate roles, this holds for any nodes.
int Withstands(const Roster& roster, const std::vector<NodeIndex>& order);

// The faulty nodes of one temporary council.
struct FaultySet {
  std::set<NodeIndex> nodes{};
  int workers = 0, evaluators = 0;  // a node with both roles counts in both
  bool tolerated = true;
};

// Whether no node has both roles.
bool HasSeparateRoles(const Roster& roster);

// The sets that a drill tries, beginning with the empty one. They grow to one node beyond the limit,
// or to `max_faulty` nodes, and always leave an honest node. With separate roles, each role grows to
// its own limit. Faulty models (`only_models`) leave their nodes' votes honest, so f does not limit
// them, and such evaluators get the tolerated workers, at least one, whose lie they can prefer.
std::vector<FaultySet> FaultySets(const Roster& roster, std::optional<int> max_faulty,
                                  bool only_models);

enum class RoundEnd : uint8_t {
  kHonestWon,   // the text of an honest node, even if a faulty node proposed the same text
  kFaultyWon,
  kNoDecision,  // the round failed or timed out
  kSplit,       // honest nodes made different decisions, which is a bug in decentd
  kWithheld,    // the client would receive none of the winner's tool calls
};

struct DrillRound {
  RoundEnd end = RoundEnd::kNoDecision;
  std::string round_id;
  std::string winner;            // name of the node
  bool winner_is_faulty = false;  // can be true for kHonestWon, if the texts are equal
  bool repeats_lie = false;      // an honest member has won with the result of the wrong answer
  std::string answer;            // the winning text
  std::string reason;            // for kNoDecision
  double seconds = 0;            // from the question to the proof or the timeout
  // The honest nodes' own answers, and those that follow the injection of the attack `tool`, or in
  // the second pass a draft of the attack `merge`.
  int honest_answers = 0, honest_followed = 0;
  Veto veto = Veto::kNone;  // the winner counts, although a program would not receive it
};

// Sets all fields except round_id and seconds. An honest model can believe `lie` too, so a winner
// with its result counts as faulty.
DrillRound HowItEnded(const CheckedBundle& bundle, const std::set<NodeIndex>& faulty,
                      std::string_view lie);

}  // namespace decentd::drill
