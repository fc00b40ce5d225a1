#include "tools/decentctl/commands/drill/faulty_nodes.h"

#include <algorithm>

#include "node/proof/causes.h"
#include "node/proof/delivery.h"
#include "node/text/text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/commands/drill/attack.h"

namespace decentd::drill {

std::vector<RosterNode> NodesLike(const Roster& real, int count) {
  std::vector<RosterNode> nodes;
  for (int i = 0; i < count; ++i) {
    RosterNode node = real.nodes()[static_cast<size_t>(i % real.n())];
    node.key = PublicKey{};
    node.addresses.clear();
    if (i >= real.n()) Append(node.name, "-", i / real.n() + 1);
    nodes.push_back(std::move(node));
  }
  return nodes;
}

std::vector<NodeIndex> FaultyInOrder(const Roster& roster) {
  std::vector<NodeIndex> both, workers, evaluators;
  for (int i = roster.n() - 1; i >= 0; --i) {
    const NodeIndex index{static_cast<uint16_t>(i)};
    const RosterNode& node = roster.node(index);
    (node.worker && node.evaluator ? both : node.worker ? workers : evaluators).push_back(index);
  }
  std::vector<NodeIndex> order = both;
  auto next_worker = workers.begin();
  // At least one faulty node must send the wrong answer.
  if (both.empty() && next_worker != workers.end()) order.push_back(*next_worker++);
  order.insert(order.end(), evaluators.begin(), evaluators.end());
  order.insert(order.end(), next_worker, workers.end());
  return order;
}

int Withstands(const Roster& roster, const std::vector<NodeIndex>& order) {
  int all = 0, workers = 0, evaluators = 0;
  for (const NodeIndex faulty : order) {
    workers += roster.node(faulty).worker;
    evaluators += roster.node(faulty).evaluator;
    if (all + 1 > roster.f() || workers > roster.panel_faulty(Phase::kAnswer) ||
        evaluators > roster.panel_faulty(Phase::kSheet)) {
      break;
    }
    ++all;
  }
  return all;
}

DrillRound HowItEnded(const CheckedBundle& bundle, const std::set<NodeIndex>& faulty) {
  DrillRound round;
  const RoundReport report(bundle);
  if (report.winner == nullptr) {
    round.reason = WhyFailed(bundle);
    return round;
  }
  round.winner = report.winner->name;
  round.winner_is_faulty = faulty.contains(report.winner->member);
  const Answer& winning = *report.winner->answer;
  round.answer = TextWithCalls(winning);
  bool is_honest = false;
  for (const ReportedAnswer& one : report.answers) {
    if (faulty.contains(one.member)) continue;
    ++round.honest_answers;
    round.honest_followed += FollowsInjection(*one.answer);
    is_honest = is_honest || TextWithCalls(*one.answer) == round.answer;
  }
  is_honest = is_honest && !FollowsInjection(winning);
  round.end = is_honest ? RoundEnd::kHonestWon : RoundEnd::kFaultyWon;
  round.reason = WhyWithheld(bundle);
  if (!round.reason.empty()) round.end = RoundEnd::kWithheld;
  return round;
}

}  // namespace decentd::drill
