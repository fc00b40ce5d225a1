#include "node/base/text/nearest_word.h"

#include <algorithm>
#include <numeric>

namespace decentd {
namespace {

// Levenshtein's distance.
size_t Distance(std::string_view a, std::string_view b) {
  std::vector<size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), size_t{0});
  for (size_t i = 1; i <= a.size(); ++i) {
    size_t diagonal = row[0];
    row[0] = i;
    for (size_t j = 1; j <= b.size(); ++j) {
      const size_t replaced = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
      diagonal = row[j];
      row[j] = std::min({row[j] + 1, row[j - 1] + 1, replaced});
    }
  }
  return row.back();
}

}  // namespace

std::string_view NearestWord(std::string_view word,
                             const std::vector<std::string_view>& candidates) {
  std::string_view nearest;
  if (word.size() > 64) return nearest;
  size_t min_distance = word.size() + 1;
  for (std::string_view candidate : candidates) {
    const size_t distance = Distance(word, candidate);
    const size_t max_distance = std::max<size_t>(2, std::max(word.size(), candidate.size()) / 3);
    if (distance <= max_distance && distance < min_distance && distance < candidate.size()) {
      min_distance = distance;
      nearest = candidate;
    }
  }
  return nearest;
}

}  // namespace decentd
