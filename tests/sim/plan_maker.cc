// From a seed to a plan. Each part is drawn from a stream of its own, so that a plan with another n
// or without some part stays close to the one it was made from.
#include <algorithm>
#include <numeric>
#include <optional>

#include "tests/sim/adversaries.h"
#include "tests/sim/budgets.h"
#include "tests/sim/cancellations.h"
#include "tests/sim/local_rounds.h"
#include "tests/sim/plan.h"
#include "tests/sim/plan_councils.h"
#include "tests/sim/plan_paths.h"
#include "tests/sim/random.h"

namespace decentd::sim {
namespace {

enum class PlanKind { kCalm, kLossy, kCrashes, kCuts, kDisks, kForgotten, kLiars, kAll, kLate };

PlanKind DrawKind(Random random) {
  if (random.Fork(1).Chance(80)) return PlanKind::kLate;
  const uint64_t draw = random.Below(100);
  if (draw < 12) return PlanKind::kCalm;
  if (draw < 22) return PlanKind::kLossy;
  if (draw < 36) return PlanKind::kCrashes;
  if (draw < 49) return PlanKind::kCuts;
  if (draw < 55) return PlanKind::kDisks;
  if (draw < 60) return PlanKind::kForgotten;
  if (draw < 93) return PlanKind::kLiars;
  return PlanKind::kAll;
}

int DrawSize(Random random) {
  const uint64_t draw = random.Below(100);
  if (draw < 75) return 4;
  if (draw < 87) return 7;
  if (draw < 95) return std::array{1, 2, 3, 5, 6}[random.Below(5)];
  return draw < 99 ? 10 : 16;
}

// `count` distinct ones of the given nodes, ascending.
std::vector<int> Some(Random& random, std::vector<int> nodes, int count) {
  while (static_cast<int>(nodes.size()) > std::max(count, 0)) {
    nodes.erase(nodes.begin() + random.Index(static_cast<int>(nodes.size())));
  }
  return nodes;
}

// Two sides that cover all nodes, in one of ten cases with a node that belongs to both.
void Divide(Random& random, int n, Fault* fault) {
  for (int i = 0; i < n; ++i) (random.Chance(500) ? fault->nodes : fault->others).push_back(i);
  if (random.Chance(100)) {
    const int both = random.Index(n);
    for (std::vector<int>* side : {&fault->nodes, &fault->others}) {
      if (std::ranges::find(*side, both) == side->end()) side->push_back(both);
      std::ranges::sort(*side);
    }
  }
}

Fault DrawFault(Random& random, PlanKind kind, int n, const std::vector<int>& honest) {
  using Type = Fault::Type;
  Fault fault;
  fault.from_ms = random.Between(100, 6'000);
  fault.until_ms = fault.from_ms + random.Between(50, 5'000);
  if (kind == PlanKind::kAll) {
    kind = std::array{PlanKind::kLossy, PlanKind::kCrashes, PlanKind::kCuts,
                      PlanKind::kDisks}[random.Below(4)];
  }
  const int some = 1 + random.Index(random.Chance(200) ? n : 1);
  switch (kind) {
    case PlanKind::kCrashes:
      fault.type = random.Chance(850) ? Type::kCrash : Type::kClockJump;
      if (random.Chance(150)) fault.until_ms += 20'000;  // past the deadlines
      fault.nodes = Some(random, honest, some);
      fault.amount = fault.type == Type::kClockJump ? random.Between(-200'000, 200'000) : 0;
      break;
    case PlanKind::kCuts:
      fault.type = random.Chance(650) ? Type::kCut : Type::kOneWay;
      if (random.Chance(250)) fault.until_ms += 25'000;
      Divide(random, n, &fault);
      break;
    case PlanKind::kDisks:
      fault.type = random.Chance(500) ? Type::kDiskFull : Type::kDiskBroken;
      fault.nodes = Some(random, honest, some);
      break;
    default:
      fault.type = random.Chance(500) ? Type::kSlow : Type::kBreakLinks;
      fault.amount = fault.type == Type::kSlow ? random.Between(50, 1'500) : 0;
      fault.nodes = Some(random, honest, some);
      break;
  }
  return fault;
}

Fault DrawForgetting(Random& random, const std::vector<int>& nodes) {
  Fault fault;
  fault.type = random.Chance(600) ? Fault::Type::kOldCopy : Fault::Type::kLostDisk;
  fault.from_ms = random.Between(600, 4'000);
  fault.until_ms = fault.from_ms + random.Between(50, 2'000);
  fault.nodes = nodes;
  fault.amount = fault.type == Fault::Type::kOldCopy ? random.Between(20, 1'500) : 0;
  return fault;
}

void DrawParameters(Random random, PlanKind kind, Plan* plan) {
  RosterParameters& p = plan->parameters;
  if (random.Chance(150)) p.criteria.resize(1 + random.Below(p.criteria.size()));
  for (PhaseDeadlines* phase : {&p.answer, &p.sheet}) {
    phase->soft_ms = static_cast<uint32_t>(random.Between(1'000, 4'000));
    phase->hard_ms = phase->soft_ms + static_cast<uint32_t>(random.Between(1'000, 8'000));
  }
  p.rounds_per_sponsor = plan->n > 7 ? 2 : 8;  // a flood of rounds costs n times n
  plan->real_signatures = plan->n <= 7 && random.Chance(10);
  plan->longest_sync_ms = random.Chance(700) ? 3 : 40;

  plan->links.longest_ms = std::array{5, 20, 20, 100, 400}[random.Below(5)];
  if (kind == PlanKind::kLossy || kind == PlanKind::kAll || random.Chance(100)) {
    plan->links.lost_permille = static_cast<int>(random.Below(200));
    plan->links.twice_permille = static_cast<int>(random.Below(200));
  }
  ModelPlan& models = plan->models;
  models.longest_ms = std::array{50, 300, 300, 1'500, 6'000}[random.Below(5)];
  if (kind != PlanKind::kCalm && random.Chance(350)) {
    models.fails_permille = std::array{0, 100, 500}[random.Below(3)];
    models.garbage_permille = static_cast<int>(random.Below(200));
    models.silent_permille = random.Chance(300) ? 150 : 0;
    models.declines_permille = 100;
  }
}

// Some nodes have one role only; where a roster refuses the result, all keep both.
void DrawRoles(Random random, Plan* plan) {
  if (plan->n < 4 || !random.Chance(120)) return;
  for (int i = 0; i < plan->n; ++i) {
    if (random.Chance(250))
      (random.Chance(500) ? plan->only_workers : plan->only_evaluators).push_back(i);
  }
  const int workers = plan->n - static_cast<int>(plan->only_evaluators.size());
  const int evaluators = plan->n - static_cast<int>(plan->only_workers.size());
  if (workers >= 3 && evaluators >= 3) return;
  plan->only_workers.clear();
  plan->only_evaluators.clear();
}

void DrawLiars(Random random, const std::vector<int>& nodes, Plan* plan) {
  std::vector<std::string> strategies;
  std::ranges::set_difference(Strategies(), LateStrategies(), std::back_inserter(strategies));
  std::erase(strategies, kPartsStrategy);
  std::erase(strategies, kRelayStrategy);
  std::erase(strategies, kCancelStrategy);
  std::erase(strategies, kLocalStrategy);
  std::erase(strategies, kAskingStrategy);
  const auto draw = [&] { return strategies[random.Below(strategies.size())]; };
  if (random.Chance(500)) {
    plan->liars.push_back({draw(), nodes});  // a coalition
  } else {
    for (int node : nodes) plan->liars.push_back({draw(), {node}});
  }
  // Some delay what honest nodes tell each other for as long as a round may take.
  plan->held_up_until_ms = random.Between(2'000, 12'000);
  // Its trap closes in few of the worlds in which nothing else goes wrong, and in hardly any other.
  if (plan->n == 4 && random.Chance(80)) plan->liars = {{"divides", nodes}};
  if (plan->n == 4 && plan->liars.front().strategy == "divides") {
    plan->links = {.longest_ms = random.Chance(500) ? 5 : 20};
    plan->models = {.longest_ms = 300};
    plan->held_up_until_ms = 12'000;
  }
}

// Members that deliver after the others. Nodes learn how long to wait for them, so there are many
// questions, and the deadlines are later than the patience of a node.
void DrawLate(Random random, const std::vector<int>& honest, Plan* plan) {
  RosterParameters& p = plan->parameters;
  p.patience_min_ms = static_cast<uint32_t>(random.Between(200, 4'000));
  p.patience_factor = static_cast<uint32_t>(random.Below(4));
  for (PhaseDeadlines* phase : {&p.answer, &p.sheet}) {
    phase->soft_ms = static_cast<uint32_t>(random.Between(8'000, 20'000));
    phase->hard_ms = phase->soft_ms + static_cast<uint32_t>(random.Between(1'000, 8'000));
  }
  // With slow links, a late proposal reaches some nodes in time, and others after their wait.
  plan->links.longest_ms = std::array{20, 100, 400}[random.Below(3)];
  plan->models.longest_ms = random.Chance(700) ? 50 : 1'000;
  if (random.Chance(600)) {
    ModelPlan& slow = plan->models_of[honest[random.Below(honest.size())]] = plan->models;
    const int64_t limit_ms = p.patience_min_ms;  // many proposals arrive just before or after it
    slow.shortest_ms = random.Between(limit_ms / 2, limit_ms);
    slow.longest_ms = slow.shortest_ms + random.Between(0, limit_ms / 2);
  }
  plan->questions.clear();
  int64_t at_ms = 0;
  for (int left = plan->n > 7 ? 2 : 4 + random.Index(7); left > 0; --left) {
    at_ms += random.Between(200, 5'000);
    plan->questions.push_back({at_ms, honest[random.Below(honest.size())]});
  }
}

// A witness, and questions with the options of roster version 3.
void DrawOptions(Random random, Plan* plan) {
  if (!plan->parameters.Allows(Feature::kWitnesses)) return;
  for (Question& question : plan->questions) question.wait_for_all = random.Chance(120);
  if (plan->n >= 4 && plan->only_workers.empty() && plan->only_evaluators.empty() &&
      random.Chance(150)) {
    plan->only_workers = plan->only_evaluators = {random.Index(plan->n)};
  }
  if (!random.Chance(400)) return;
  plan->models.agrees_permille = 750;
  for (Question& question : plan->questions) question.judges_optional = random.Chance(500);
}

// The questions are steps of one conversation. Some follow when nodes discard the first ones.
void DrawConversation(Random random, const std::vector<int>& honest, Plan* plan) {
  // Each lost request for parts costs ten seconds.
  plan->links.lost_permille = std::min(plan->links.lost_permille, 30);
  if (!plan->liars.empty() && random.Chance(600)) plan->liars.front().strategy = kPartsStrategy;
  // A node with a wrong clock would discard records that others still need.
  const bool on_time =
      std::ranges::count(plan->faults, Fault::Type::kClockJump, &Fault::type) == 0;
  if (on_time && plan->n <= 4 && plan->HealedAt() < 15'000 && random.Chance(400)) {
    plan->keep.lifetime_ms = 90'000;
    plan->keep.retention.bytes = static_cast<uint64_t>(random.Between(1, 120'000));
    for (int i = 0; i < 3; ++i) {
      plan->questions.push_back({random.Between(118'000, 123'000), Some(random, honest, 1)[0]});
    }
    const int64_t crash_ms = 120'000 + random.Between(0, random.Chance(500) ? 20 : 3'000);
    plan->faults.push_back(
        {Fault::Type::kCrash, crash_ms, crash_ms + 500, Some(random, honest, 2), {}, 0});
  }
  int steps = 3 + random.Index(20);
  for (Question& question : plan->questions) question.earlier_steps = steps += random.Index(3);
}

// Honest nodes. Less than half of each panel have bad models. One honest judge can be far slower
// than the patience of the nodes, and bad models can pad their answers.
Plan DrawBadModels(Random random, uint64_t seed, int version) {
  using Judging = ModelPlan::Judging;
  Plan plan;
  plan.seed = seed;
  RosterParameters& p = plan.parameters;
  p.version = std::max(version, RowOf(Feature::kMajority).since);
  // Only a final result withstands persuaded judges, so it needs over two thirds of all members.
  const bool persuaded = p.Allows(Feature::kFinalResult) && random.Fork(2).Chance(200);
  const std::array sizes = persuaded ? std::array{4, 4, 4, 5, 7} : std::array{3, 3, 3, 4, 5};
  Council council{.both = sizes[random.Below(5)]};
  council.witnesses = council.both == 3 && random.Chance(700);
  const bool separate = p.Allows(Feature::kBoundsOfRoles) && random.Fork(4).Chance(300);
  if (separate) council = DrawSeparatePanels(random.Fork(5));
  Seat(council, &plan);
  p.majority = true;
  p.patience_min_ms = 1'000;
  // After a slow judge, the patience for a silent one is three times as long.
  p.answer.soft_ms = p.sheet.soft_ms = 40'000;
  p.answer.hard_ms = p.sheet.hard_ms = 50'000;
  plan.models = {.longest_ms = 100, .agrees_permille = 1000};
  plan.models.judging = random.Chance(500) ? Judging::kTies : Judging::kNotices;
  p.rule = DefaultRuleOf(p.version);
  if (!persuaded && !separate && random.Fork(1).Chance(200)) p.rule = Rule::kGuardedDuels;
  if (p.rule == Rule::kMembersFirst && random.Fork(3).Chance(700)) {
    plan.models.judging = Judging::kFooled;
  }
  if (persuaded) plan.models.judging = Judging::kPersuaded;
  // Under the paper's rule, only scores choose the winner.
  if (!persuaded && p.Allows(Feature::kRuleOnlyRanks) && random.Fork(6).Chance(300)) {
    p.rule = Rule::kGeometricMedian;
    plan.models.judging = Judging::kNotices;
  }
  const std::vector<int> judges = council.Evaluators();
  if (random.Chance(600)) {
    (plan.models_of[judges[random.Below(judges.size())]] = plan.models).slower_judge_ms =
        random.Fork(7).Between(1'500, 9'000);
  }
  const int workers = council.both + council.workers;
  plan.bad_models = Some(random, council.Workers(), (workers - 1) / (persuaded ? 3 : 2));
  if (separate) {
    std::ranges::copy(Some(random, judges, (council.evaluators - 1) / 2),
                      std::back_inserter(plan.bad_models));
  }
  for (const int node : plan.bad_models) {
    ModelPlan& bad = plan.models_of[node] = {.longest_ms = 20};
    const uint64_t way = random.Below(5);
    bad.judging = way == 0 ? Judging::kSilent : Judging::kLies;
    bad.fails_permille = way == 1 ? 1000 : 0;
    bad.silent_permille = way == 2 ? 1000 : 0;
    bad.long_permille = 300;
  }
  for (int64_t i = 0; i < (plan.n > 7 ? 1 : 3); ++i) {
    const int committee = council.both == 4 && !persuaded ? 3 : 0;
    plan.questions.push_back({1'000 + 3'000 * i, random.Index(plan.n), committee});
    plan.questions.back().judges_optional = random.Chance(300);
  }
  return plan;
}

// The other kinds of plans need their own roles.
std::optional<Council> CouncilOf(Random random, const Changes& changes) {
  if (changes.n) return std::nullopt;
  const bool may_have = changes.focus.empty() || changes.focus == "choice" || changes.focus == "cancel";
  if (changes.focus != "council" && !(may_have && random.Chance(200))) return std::nullopt;
  return DrawCouncil(random.Fork(1));
}

// Most questions get a choice. It can have more faulty members than it tolerates, and only those.
void DrawChoices(Random random, const std::vector<int>& all, Plan* plan) {
  plan->parameters.version = kNewestRosterVersion;
  for (Question& question : plan->questions) {
    const std::vector<int> members = Some(random, all, 1 + random.Index(plan->n));
    const bool has_worker = !std::ranges::includes(plan->only_evaluators, members);
    const bool has_judge = !std::ranges::includes(plan->only_workers, members);
    const bool has_witness = std::ranges::any_of(members, [&](int node) {
      return std::ranges::count(plan->only_workers, node) > 0 &&
             std::ranges::count(plan->only_evaluators, node) > 0;
    });
    if (has_worker && has_judge && !has_witness) question.members = members;
    if (has_worker && members.size() == 1 && !has_judge && question.candidates == 0) {
      question.members = members;  // a solo needs no judge
      question.judges_optional = true;
    }
  }
}

}  // namespace

Plan MakePlan(uint64_t seed, const Changes& changes) {
  const Random base(seed * 0x9e3779b97f4a7c15ull + 1);
  Plan plan;
  plan.seed = seed;
  const std::optional<Council> council = CouncilOf(base.Fork(19), changes);
  plan.n = council ? council->n() : changes.n.value_or(DrawSize(base.Fork(1)));
  PlanKind kind = DrawKind(base.Fork(2));
  const int f = (plan.n - 1) / 3;
  if (changes.liars && kind == PlanKind::kForgotten)
    kind = PlanKind::kLiars;  // those count towards f too
  if (f == 0 && (kind == PlanKind::kLiars || kind == PlanKind::kForgotten))
    kind = PlanKind::kCrashes;
  int version = DrawVersion(base.Fork(12), seed);
  if (changes.focus == "parts") version = std::max(version, RowOf(Feature::kLargeQueries).since);
  if (council && council->witnesses > 0) version = std::max(version, RowOf(Feature::kWitnesses).since);
  plan.parameters.version = version;
  DrawParameters(base.Fork(3), kind, &plan);
  DrawRoles(base.Fork(4), &plan);

  std::vector<int> all(static_cast<size_t>(plan.n));
  std::iota(all.begin(), all.end(), 0);
  std::vector<int> faulty, honest;
  Random random = base.Fork(5);
  if (changes.liars) {
    faulty = Some(random, all, f);
  } else if (kind == PlanKind::kLiars || kind == PlanKind::kForgotten ||
             (kind == PlanKind::kAll && f > 0) ||
             (kind == PlanKind::kLate && f > 0 && random.Chance(600))) {
    faulty = Some(random, all, 1 + random.Index(f));
  }
  std::ranges::set_difference(all, faulty, std::back_inserter(honest));
  if (kind == PlanKind::kForgotten) {
    plan.faults.push_back(DrawForgetting(random, faulty));
  } else if (changes.liars && !faulty.empty()) {
    plan.liars.push_back({*changes.liars, faulty});
  } else if (kind == PlanKind::kLate && !faulty.empty()) {
    plan.liars.push_back({LateStrategies()[random.Below(LateStrategies().size())], faulty});
  } else if (!faulty.empty()) {
    DrawLiars(base.Fork(6), faulty, &plan);
  }

  random = base.Fork(7);
  const int questions = plan.n > 7 ? 1 : 1 + random.Index(kind == PlanKind::kCalm ? 6 : 3);
  for (int i = 0; i < questions; ++i) {
    plan.questions.push_back({random.Between(200, kind == PlanKind::kCalm ? 700 : 4'000),
                              honest[random.Below(honest.size())]});
  }
  if (kind == PlanKind::kForgotten) {  // within a round
    Fault& fault = plan.faults.front();
    const int64_t length = fault.until_ms - fault.from_ms;
    fault.from_ms = plan.questions.front().at_ms + random.Between(20, plan.models.longest_ms + 500);
    fault.until_ms = fault.from_ms + length;
  }
  if (kind == PlanKind::kLate) DrawLate(base.Fork(11), honest, &plan);
  random = base.Fork(9);
  for (Question& question : plan.questions) {
    if (random.Chance(250)) question.committee = 1 + random.Index(plan.n);
  }
  random = base.Fork(10);
  for (Question& question : plan.questions) {
    if (random.Chance(150)) question.candidates = 1 + random.Index(5);
  }
  random = base.Fork(8);
  const bool few =
      kind == PlanKind::kLiars || kind == PlanKind::kForgotten || kind == PlanKind::kLate;
  int faults = 0;
  if (few)
    faults = random.Chance(250) ? 1 : 0;
  else if (kind != PlanKind::kCalm)
    faults = 1 + random.Index(3);
  for (int i = 0; i < faults; ++i) {
    Fault fault = DrawFault(random, few ? PlanKind::kAll : kind, plan.n, honest);
    const int64_t later_ms =
        kind == PlanKind::kLate ? random.Between(0, plan.questions.back().at_ms) : 0;
    fault.from_ms += later_ms;
    fault.until_ms += later_ms;
    plan.faults.push_back(std::move(fault));
  }

  const bool as_drawn = !changes.n && !changes.liars && changes.focus.empty();
  random = base.Fork(13);
  DrawRules(base.Fork(18), &plan);
  if (plan.n <= 16) DrawOptions(base.Fork(14), &plan);
  if (council) {
    Seat(*council, &plan);
    DrawAgreement(base.Fork(20), &plan);
  }
  if (changes.focus == "models" || (as_drawn && random.Chance(40))) {
    plan = DrawBadModels(base.Fork(15), seed, version);
  } else if (changes.focus == "parts" || changes.liars == kPartsStrategy ||
             (plan.n <= 7 && base.Fork(16).Chance(150))) {
    DrawConversation(base.Fork(17), honest, &plan);
    if (changes.liars && !faulty.empty()) plan.liars.front().strategy = *changes.liars;
  }

  random = base.Fork(40);
  if (changes.focus == "paths" || (as_drawn && plan.n <= 7 && random.Chance(60))) {
    if (!plan.bad_models.empty() || (!changes.liars && random.Chance(500))) {
      plan = DrawRelayPlan(random.Fork(1), seed, version, changes.n);
    } else {
      DrawMissingLinks(random.Fork(2), &plan);
    }
  }

  if (changes.focus == "choice") DrawChoices(base.Fork(41), all, &plan);
  if (changes.focus == "cancel") DrawCancellations(base.Fork(65), &plan);
  if (changes.focus == "money") DrawBudgets(base.Fork(74), &plan);

  const auto left_out = [&](char part, size_t i) {
    return changes.without.contains(part + std::to_string(i));
  };
  const auto keep = [&](auto& parts, char name) {
    std::decay_t<decltype(parts)> kept;
    for (size_t i = 0; i < parts.size(); ++i) {
      if (!left_out(name, i)) kept.push_back(std::move(parts[i]));
    }
    parts = std::move(kept);
  };
  keep(plan.questions, 'q');
  keep(plan.faults, 'f');
  keep(plan.liars, 'l');
  return plan;
}

}  // namespace decentd::sim
