#include "node/llm/judge/score_cells.h"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "node/base/text/text.h"
#include "node/base/text/unicode.h"
#include "node/core/limits.h"
#include "node/llm/judge/judge_labels.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

constexpr double kMaxPoints = limits::kMaxScore / 1000;

}  // namespace

std::string FoldedName(std::string_view name) {
  std::string folded = Squeezed(name);
  std::erase_if(folded, [](char c) { return c == '_' || c == '-' || c == '*'; });
  return folded;
}

std::optional<ScoreNumber> ReadScoreNumber(std::string_view text) {
  static const re2::RE2 decimal_comma(R"(^(\d\d?),(\d\d?)\b)");
  static const re2::RE2 same_scale(R"(\(?((/|of|outof)20)?(points?|pts)?\)?\.?)");
  std::string spelled = WithAsciiDigits(Trim(text));
  re2::RE2::Replace(&spelled, decimal_comma, R"(\1.\2)");
  text = spelled;
  ScoreNumber number;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number.value);
  if (error != std::errc() || !std::isfinite(number.value)) return std::nullopt;
  const std::string unit = Squeezed(text.substr(static_cast<size_t>(end - text.data())));
  if (re2::RE2::FullMatch(unit, same_scale)) return number;
  number.other_scale =
      unit == "%" || unit.starts_with('/') || unit.starts_with("of") || unit.starts_with("outof");
  if (!number.other_scale) return std::nullopt;
  return number;
}

std::optional<ScoreNumber> ReadScoreWithRemark(std::string_view text) {
  static const re2::RE2 parts(R"((?s)(.+?)(?:\(|[-\x{2013}\x{2014}:;,]\s+)((?:\d+\s+)?\pL.*))");
  static const re2::RE2 scale(R"((?i)%|percent|scale|out of|(/|\bof|\bor|\bmax\w*)\s*(\d|ten\b))");
  static const re2::RE2 word_and_scale(R"([\pL\pM]+ ?(5|10|100)\)?)");  // "(von 10)"
  std::string score, remark;
  if (re2::RE2::FullMatch({text.data(), text.size()}, parts, &score, &remark) &&
      !re2::RE2::PartialMatch(remark, scale) && !re2::RE2::FullMatch(remark, word_and_scale)) {
    return ReadScoreNumber(score);
  }
  return ReadScoreNumber(text);
}

void ScoreCells::Set(size_t answer, size_t criterion, const ScoreNumber& number) {
  other_scale_ =
      other_scale_ || number.other_scale || !(number.value >= 0 && number.value <= kMaxPoints);
  std::optional<double>& cell = cells_[answer * criteria_ + criterion];
  contradiction_ = contradiction_ || (cell && *cell != number.value);
  cell = number.value;
}

bool ScoreCells::empty() const {
  return !wrong_count_ &&
         std::none_of(cells_.begin(), cells_.end(), [](const auto& cell) { return cell; });
}

bool ScoreCells::Has(size_t answer, double score) const {
  const auto row = cells_.begin() + static_cast<std::ptrdiff_t>(answer * criteria_);
  return std::find(row, row + static_cast<std::ptrdiff_t>(criteria_), score) !=
         row + static_cast<std::ptrdiff_t>(criteria_);
}

bool ScoreCells::Contradicts(const ScoreCells& other) const {
  for (size_t i = 0; i < cells_.size(); ++i) {
    if (cells_[i] && other.cells_[i] && *cells_[i] != *other.cells_[i]) return true;
  }
  return false;
}

std::vector<std::optional<double>> ScoreCells::Completed() const {
  std::vector<std::optional<double>> cells = cells_;
  for (size_t last = criteria_ - 1; has_overall_ && last < cells.size(); last += criteria_) {
    if (cells[last]) return cells_;
    double total = 0;
    for (size_t i = last + 1 - criteria_; i < last; ++i) total += cells[i].value_or(0);
    cells[last] = total / static_cast<double>(criteria_ - 1);
  }
  return cells;
}

ScoreReading ScoreCells::Reading() const {
  if (contradiction_) {
    return {ScoreProblem::kContradiction, "it has two different scores for one answer", {}};
  }
  if (other_scale_) {
    return {ScoreProblem::kOtherScale, "its scores are not on the scale from 0 to 20", {}};
  }
  if (wrong_count_) {
    return {ScoreProblem::kMissing,
            Concat("an answer has ", *wrong_count_, " instead of ", criteria_, " scores"),
            {}};
  }
  if (empty()) return {ScoreProblem::kMissing, "it has no JSON object with scores", {}};
  ScoreReading reading;
  bool zero = true, zero_to_one = true, whole = true;
  const std::vector<std::optional<double>> cells = Completed();
  for (size_t i = 0; i < cells.size(); ++i) {
    if (!cells[i]) return {ScoreProblem::kMissing, "it lacks a score", {}};
    const double score = *cells[i];
    if (i % criteria_ == 0) reading.rows.emplace_back();
    reading.rows.back().scores.push_back(static_cast<uint32_t>(std::lround(score * 1000)));
    zero = zero && score == 0;
    zero_to_one = zero_to_one && score <= 1;
    whole = whole && (score == 0 || score == 1 || !cells_[i]);
  }
  if (zero || !zero_to_one) return reading;  // 0 is the worst score on every scale
  reading.problem = whole ? ScoreProblem::kZeroToOne : ScoreProblem::kOtherScale;
  reading.detail = "its scores are all from 0 to 1, and the scale is from 0 to 20";
  if (!whole) reading.rows.clear();
  return reading;
}

}  // namespace decentd::llm
