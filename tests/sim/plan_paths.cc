#include "tests/sim/plan_paths.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>
#include <vector>

#include "tests/sim/adversaries.h"
#include "tests/sim/plan_councils.h"

namespace decentd::sim {
namespace {

std::vector<int> ShuffledNodes(Random& random, int n) {
  std::vector<int> nodes;
  for (int i = 0; i < n; ++i) nodes.insert(nodes.begin() + random.Index(i + 1), i);
  return nodes;
}

// A line, a star or a random tree connects the first `backbone` nodes of `order`. Each further node
// has a link with one of these. All other links are random.
void Connect(Random& random, const std::vector<int>& order, int backbone, Plan* plan) {
  std::set<std::pair<int, int>> links;
  const int shape = random.Index(3);
  for (int i = 1; i < plan->n; ++i) {
    const int earlier = std::min(i, backbone);
    const int parent = shape == 0 ? earlier - 1 : shape == 1 ? 0 : random.Index(earlier);
    links.insert(std::minmax(order[static_cast<size_t>(i)], order[static_cast<size_t>(parent)]));
  }
  const int extra_permille = std::array{0, 0, 300, 700}[random.Below(4)];
  const bool public_liars = random.Chance(600);
  for (int a = 0; a < plan->n; ++a) {
    for (int b = a + 1; b < plan->n; ++b) {
      const bool kept = links.contains({a, b}) || random.Chance(extra_permille) ||
                        (public_liars && (plan->Lies(a) || plan->Lies(b)));
      if (!kept) plan->missing_links.emplace_back(a, b);
    }
  }
}

}  // namespace

void DrawMissingLinks(Random random, Plan* plan) {
  const std::set<int> faulty = plan->Faulty();
  std::vector<int> order = ShuffledNodes(random, plan->n);
  std::ranges::stable_partition(order, [&](int node) { return !faulty.contains(node); });
  Connect(random, order, plan->n - static_cast<int>(faulty.size()), plan);
}

Plan DrawRelayPlan(Random random, uint64_t seed, int version, std::optional<int> n) {
  Plan plan;
  plan.seed = seed;
  plan.only_relays_fail = true;
  plan.n = n.value_or(std::array{3, 4, 4, 4, 4, 5, 7, 7}[random.Below(8)]);
  RosterParameters& p = plan.parameters;
  p.version = version;
  p.patience_min_ms = 30'000;
  p.answer.soft_ms = p.sheet.soft_ms = 40'000;
  p.answer.hard_ms = p.sheet.hard_ms = 50'000;
  plan.links.longest_ms = std::array{5, 20, 100}[random.Below(3)];
  plan.models.longest_ms = 300;

  const std::vector<int> order = ShuffledNodes(random, plan.n);
  const int honest = plan.n - random.Index((plan.n - 1) / 3 + 1);
  const int backbone = random.Chance(600) ? honest : std::max(1, honest - 1 - random.Index(2));
  if (honest < plan.n)
    plan.liars.push_back({kRelayStrategy, {order.begin() + honest, order.end()}});
  Connect(random, order, backbone, &plan);

  const auto any_honest = [&] { return order[static_cast<size_t>(random.Index(honest))]; };
  if (random.Chance(700))
    plan.models_of[any_honest()] = {.shortest_ms = 3'000, .longest_ms = 10'000};
  DrawRules(random.Fork(1), &plan);
  // The first heartbeats need a second for each link. The last question may find idle nodes.
  int64_t at_ms = 1'000 * (plan.n + 1);
  for (int left = 1 + random.Index(2); left > 0; --left) {
    at_ms += random.Between(0, 25'000);
    plan.questions.push_back({.at_ms = at_ms, .node = any_honest()});
    if (random.Chance(200)) plan.questions.back().earlier_steps = 5 + random.Index(10);
  }
  return plan;
}

}  // namespace decentd::sim
