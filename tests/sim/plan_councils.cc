#include "tests/sim/plan_councils.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <numeric>

#include "node/core/features.h"
#include "node/core/roster.h"

namespace decentd::sim {
namespace {

std::vector<int> Range(int first, int count) {
  std::vector<int> nodes(static_cast<size_t>(count));
  std::iota(nodes.begin(), nodes.end(), first);
  return nodes;
}

// Each version has the rules up to its default one.
Rule DrawRule(Random random, const RosterParameters& parameters) {
  const Rule usual = DefaultRuleOf(parameters.version);
  const int draw = random.Index(100);
  if (draw < 55) return usual;
  if (draw < 82) return Rule::kGeometricMedian;
  return static_cast<Rule>(1 + random.Index(static_cast<int>(std::max(usual, Rule::kUnsafeMean))));
}

}  // namespace

std::vector<int> Council::Workers() const { return Range(0, both + workers); }
std::vector<int> Council::Evaluators() const { return Range(workers, both + evaluators); }

Council DrawCouncil(Random random) {
  if (random.Chance(550)) return DrawSeparatePanels(random.Fork(1));
  return {.both = std::array{3, 3, 4, 4, 5}[random.Below(5)], .witnesses = random.Chance(300)};
}

// A round costs as the cube of n, so large councils are rare.
Council DrawSeparatePanels(Random random) {
  const int witnesses = random.Chance(300);
  const int draw = random.Index(100);
  if (draw < 36) return {.workers = 3, .evaluators = 3, .witnesses = witnesses};
  if (draw < 60) return {.workers = 5, .evaluators = 1, .witnesses = witnesses};
  if (draw < 80) return {.workers = 5, .evaluators = 3, .witnesses = witnesses};
  if (draw < 96) return {.workers = 3, .evaluators = 7, .witnesses = witnesses};
  return {.workers = 10, .evaluators = 9, .witnesses = witnesses};
}

void Seat(const Council& council, Plan* plan) {
  plan->n = council.n();
  plan->only_workers = Range(0, council.workers);
  plan->only_evaluators = Range(council.workers, council.evaluators);
  for (int node = plan->n - council.witnesses; node < plan->n; ++node) {
    plan->only_workers.push_back(node);
    plan->only_evaluators.push_back(node);
  }
}

int DrawVersion(Random random, uint64_t seed) {
  if (seed % 10 != 0) return kNewestRosterVersion;
  const int version = 2 + random.Index(kNewestRosterVersion - 2);
  return version == 2 ? 1 : version;  // 2 is only an encoding of 1
}

void DrawRules(Random random, Plan* plan) {
  RosterParameters& p = plan->parameters;
  p.rule = DrawRule(random.Fork(1), p);
  p.majority = p.Allows(Feature::kMajority) && plan->n >= 3 && random.Chance(850);
  if (random.Chance(150)) return;
  plan->models.judging = ModelPlan::Judging::kClaims;
  for (auto& [node, models] : plan->models_of) models.judging = ModelPlan::Judging::kClaims;
}

void DrawAgreement(Random random, Plan* plan) {
  plan->models.agrees_permille = std::array{0, 750, 1000}[random.Below(3)];
  plan->models.long_permille = 100;
  const bool may_skip_judges = plan->parameters.Allows(Feature::kJudgesOptional);
  for (Question& one : plan->questions) one.judges_optional = may_skip_judges && random.Chance(200);
}

}  // namespace decentd::sim
