// The table of scores in a judge's reply. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/llm/judge/score_parser.h"

namespace decentd::llm {

struct ScoreNumber {
  double value = 0;
  bool other_scale = false;  // "85%", "7/10"
};

// A criterion's or member's name without its spaces, hyphens, underscores and capitals.
std::string FoldedName(std::string_view name);

// Reads "17", "17.0", "17,0", "17 points", "17/20" and "17 of 20".
std::optional<ScoreNumber> ReadScoreNumber(std::string_view text);

// Also reads "17 (one slip)" and "17 - one slip", unless the remark can name another scale.
std::optional<ScoreNumber> ReadScoreWithRemark(std::string_view text);

class ScoreCells {
 public:
  explicit ScoreCells(const ScoreForm& form)
      : criteria_(form.criteria.size()),
        has_overall_(form.has_overall),
        cells_(form.labels.size() * criteria_) {}

  // A second, different score in the same place is a contradiction.
  void Set(size_t answer, size_t criterion, const ScoreNumber& number);
  // The number of an answer's scores differs from the number of criteria.
  void SetWrongCount(size_t count) { wrong_count_ = count; }
  void Contradict() { contradiction_ = true; }

  bool empty() const;
  bool Has(size_t answer, double score) const;
  // Whether both tables have a score in one place, and the scores differ.
  bool Contradicts(const ScoreCells& other) const;

  ScoreReading Reading() const;

 private:
  // The cells, with means in place of overall scores that the whole reply omits.
  std::vector<std::optional<double>> Completed() const;

  const size_t criteria_;
  const bool has_overall_;
  std::vector<std::optional<double>> cells_;  // by answer, then by criterion
  std::optional<size_t> wrong_count_;
  bool contradiction_ = false, other_scale_ = false;
};

}  // namespace decentd::llm
