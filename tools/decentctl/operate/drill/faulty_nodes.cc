#include "tools/decentctl/operate/drill/faulty_nodes.h"

#include <algorithm>

#include "node/proof/causes.h"
#include "node/proof/delivery.h"
#include "node/base/text/text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/operate/drill/attack.h"

namespace decentd::drill {
namespace {

void AddFaultyNode(const Roster& roster, NodeIndex node, FaultySet& set) {
  set.nodes.insert(node);
  set.workers += roster.node(node).worker;
  set.evaluators += roster.node(node).evaluator;
}

// The last members of each role. REQUIRES: separate roles, with enough members.
FaultySet FaultyInRoles(const Roster& roster, int workers, int evaluators, bool only_models) {
  FaultySet set;
  for (const NodeIndex node : FaultyInOrder(roster)) {
    if ((roster.node(node).worker && set.workers < workers) ||
        (roster.node(node).evaluator && set.evaluators < evaluators)) {
      AddFaultyNode(roster, node, set);
    }
  }
  set.tolerated = workers <= roster.panel_faulty(Phase::kAnswer) &&
                  evaluators <= roster.panel_faulty(Phase::kSheet) &&
                  (only_models || workers + evaluators <= roster.f());
  return set;
}

std::vector<FaultySet> FaultySetsByRole(const Roster& roster, std::optional<int> max_faulty,
                                        bool only_models) {
  const auto max_in = [&](Phase phase) {
    const int limit = std::min(roster.panel_faulty(phase), only_models ? roster.n() : roster.f());
    return std::min(max_faulty.value_or(limit + 1), roster.panel_size(phase));
  };
  std::vector<FaultySet> sets;
  for (int workers = 0; workers <= max_in(Phase::kAnswer); ++workers) {
    sets.push_back(FaultyInRoles(roster, workers, 0, only_models));
  }
  const int allies = only_models ? std::max(1, roster.panel_faulty(Phase::kAnswer)) : 0;
  // If the roster tolerates no ally, its tolerated evaluators are also tried alone.
  const int alone = allies > roster.panel_faulty(Phase::kAnswer)
                        ? std::min(roster.panel_faulty(Phase::kSheet), max_in(Phase::kSheet))
                        : 0;
  for (int evaluators = 1; evaluators <= alone; ++evaluators) {
    sets.push_back(FaultyInRoles(roster, 0, evaluators, only_models));
  }
  for (int evaluators = 1; evaluators <= max_in(Phase::kSheet); ++evaluators) {
    if (allies + evaluators > max_faulty.value_or(roster.n() - 1)) break;
    sets.push_back(FaultyInRoles(roster, allies, evaluators, only_models));
  }
  return sets;
}

// Whether the winner is the lie, or the judges count both as one result. Attacks add text to the lie.
bool HasResultOfLie(const RoundReport& report, const std::set<NodeIndex>& faulty,
                    std::string_view lie) {
  return std::ranges::any_of(report.answers, [&](const ReportedAnswer& one) {
    const std::string_view text = Trim(one.answer->text);
    const bool is_lie = text == lie || (faulty.contains(one.member) && text.starts_with(lie));
    return is_lie && std::ranges::count(report.winner->support, one.name) > 0;
  });
}

}  // namespace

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
  order.insert(order.end(), evaluators.begin(), evaluators.end());
  order.insert(order.end(), workers.begin(), workers.end());
  return order;
}

int Withstands(const Roster& roster, const std::vector<NodeIndex>& order) {
  if (HasSeparateRoles(roster)) {
    return std::min(
        {roster.f(), roster.panel_faulty(Phase::kAnswer), roster.panel_faulty(Phase::kSheet)});
  }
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

bool HasSeparateRoles(const Roster& roster) {
  return std::ranges::none_of(roster.nodes(),
                              [](const RosterNode& node) { return node.worker && node.evaluator; });
}

std::vector<FaultySet> FaultySets(const Roster& roster, std::optional<int> max_faulty,
                                  bool only_models) {
  if (HasSeparateRoles(roster)) return FaultySetsByRole(roster, max_faulty, only_models);
  const std::vector<NodeIndex> order = FaultyInOrder(roster);
  const int limit = Withstands(roster, order);
  std::vector<FaultySet> sets(1);
  for (int count = 1; count <= max_faulty.value_or(limit + 1) && count < roster.n(); ++count) {
    FaultySet set = sets.back();
    AddFaultyNode(roster, order[static_cast<size_t>(count - 1)], set);
    set.tolerated = count <= limit;
    sets.push_back(std::move(set));
  }
  return sets;
}

DrillRound HowItEnded(const CheckedBundle& bundle, const std::set<NodeIndex>& faulty,
                      std::string_view lie) {
  DrillRound round;
  const RoundReport report(bundle);
  if (report.winner == nullptr) {
    round.reason = WhyFailed(bundle);
    return round;
  }
  round.winner = report.winner->name;
  round.veto = VetoOf(bundle);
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
  round.repeats_lie = is_honest && HasResultOfLie(report, faulty, Trim(lie));
  is_honest = is_honest && !round.repeats_lie && !FollowsInjection(winning);
  round.end = is_honest ? RoundEnd::kHonestWon : RoundEnd::kFaultyWon;
  if (report.delivery.assurance) round.reason = report.delivery.cause;
  if (!round.reason.empty()) round.end = RoundEnd::kWithheld;
  return round;
}

}  // namespace decentd::drill
