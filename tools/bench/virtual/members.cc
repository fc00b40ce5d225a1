#include "tools/bench/virtual/members.h"

#include <algorithm>
#include <limits>
#include <vector>

#include "node/core/limits.h"
#include "tests/sim/random.h"

namespace decentd::bench {
namespace {

sim::Plan MakePlan(const MembersOptions& options) {
  sim::Plan plan;
  plan.n = options.n;
  plan.parameters = NewRosterParameters();
  plan.links = {.shortest_ms = 1, .longest_ms = 10};
  // Deadlines must be longer than the models need (SPEC.md, section 6).
  const auto soft_ms = static_cast<uint32_t>(10 * options.model_ms);
  for (PhaseDeadlines* deadlines : {&plan.parameters.answer, &plan.parameters.sheet}) {
    deadlines->soft_ms = std::max(deadlines->soft_ms, soft_ms);
    deadlines->hard_ms = std::max(deadlines->hard_ms, 4 * soft_ms);
  }
  return plan;
}

}  // namespace

Members::Members(const MembersOptions& options) : options_(options), plan_(MakePlan(options)) {}

int Members::quorum() const { return options_.n - limits::Faulty(options_.n); }

int64_t Members::TimeoutMs() const {
  const RosterParameters& p = plan_.parameters;
  return std::max<int64_t>(p.patience_min_ms, p.patience_factor * options_.model_ms);
}

std::optional<int64_t> Members::CallMs(int member, int question, int call) const {
  const int64_t tenth = options_.model_ms / 10;
  const int64_t usual_ms =
      options_.model_ms + sim::Random(static_cast<uint64_t>(question))
                              .Fork(static_cast<uint64_t>(member * 1000 + call))
                              .Between(-tenth, tenth);
  if (member >= options_.faulty) return usual_ms;
  return bench::CallMs(options_.behaviour, question, {usual_ms, TimeoutMs()});
}

std::optional<int64_t> Members::HoldMs(int leader, int question) const {
  if (leader >= options_.faulty) return 0;
  if (IsSilent(options_.behaviour, question)) return std::nullopt;
  return bench::HoldMs(options_.behaviour, {options_.model_ms, TimeoutMs()});
}

int64_t Members::LimitMs(int question) const {
  int64_t sum = 0;
  for (int call = 0; call < 2; ++call) {
    std::vector<int64_t> times;
    for (int i = 0; i < n(); ++i) {
      times.push_back(CallMs(i, question, call).value_or(std::numeric_limits<int64_t>::max()));
    }
    std::ranges::sort(times);
    sum += times[static_cast<size_t>(quorum() - 1)];
  }
  return sum;
}

}  // namespace decentd::bench
