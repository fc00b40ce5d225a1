#include "tools/decentctl/tables/grading/statistics.h"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "node/core/check.h"

namespace decentd::evaluation {
namespace {

constexpr double kZ = 1.959964;
// Five tosses of a coin are all equal in more than 5 % of the cases.
constexpr int kMinDiffering = 6;

}  // namespace

double Mean(const Sample& values) {
  if (values.empty()) return 0;
  return std::accumulate(values.begin(), values.end(), 0.0) / static_cast<double>(values.size());
}

Estimate Share(const Sample& values) {
  const double n = static_cast<double>(values.size()), mean = Mean(values);
  const double centre = (n * mean + kZ * kZ / 2) / (n + kZ * kZ);
  const double radius = kZ * std::sqrt(n * mean * (1 - mean) + kZ * kZ / 4) / (n + kZ * kZ);
  return {values.size(), mean, std::max(0.0, centre - radius), std::min(1.0, centre + radius)};
}

Estimate Difference(const Sample& a, const Sample& b) {
  Require(a.size() == b.size(), "paired samples have equal sizes");
  double sum = 0, squares = 2;  // with one imagined win for each side
  int differing = 0;
  for (size_t i = 0; i < a.size(); ++i) {
    sum += a[i] - b[i];
    squares += (a[i] - b[i]) * (a[i] - b[i]);
    differing += a[i] != b[i];
  }
  const double n = static_cast<double>(a.size()) + 2, centre = sum / n;
  double radius = kZ * std::sqrt((squares / n - centre * centre) / n);
  if (differing < kMinDiffering) radius = std::max(radius, std::abs(centre));
  return {a.size(), Mean(a) - Mean(b), std::max(-1.0, centre - radius),
          std::min(1.0, centre + radius)};
}

Estimate WinShare(const Sample& wins) {
  Sample losses;
  for (const double win : wins) losses.push_back(1 - win);
  const Estimate lead = Difference(wins, losses);
  return {wins.size(), Mean(wins), (1 + lead.low) / 2, (1 + lead.high) / 2};
}

}  // namespace decentd::evaluation
