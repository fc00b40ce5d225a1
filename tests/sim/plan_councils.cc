#include "tests/sim/plan_councils.h"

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

void DrawVerdicts(Random random, Plan* plan) {
  RosterParameters& p = plan->parameters;
  p.rule = random.Chance(500) ? Rule::kMembersFirst : Rule::kGeometricMedian;
  p.version = random.Chance(800) ? kNewestRosterVersion : kNewestRosterVersion - 1;
  p.majority = random.Chance(500);
  plan->models.agrees_permille = std::array{0, 750, 1000}[random.Below(3)];
  plan->models.judging = ModelPlan::Judging::kClaims;
  plan->models.long_permille = 100;
  for (auto& [node, models] : plan->models_of) models.judging = ModelPlan::Judging::kClaims;
  for (Question& question : plan->questions) question.judges_optional = random.Chance(200);
}

}  // namespace decentd::sim
