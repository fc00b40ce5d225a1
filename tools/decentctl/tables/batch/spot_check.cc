#include "tools/decentctl/tables/batch/spot_check.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>
#include "absl/strings/str_format.h"
#include "node/base/json/reader.h"
#include "node/core/check.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd::evaluation {
namespace {

// Bottom-k sampling: the sample is the beginning of this order. A row's rank never changes, so a
// grown table keeps most of its sample. Equal rows get their own ranks, or they would fill it.
std::vector<size_t> HighRowsByRank(const Labelling& job, const std::vector<Digest>& keys,
                                   const std::string& seed) {
  std::map<Digest, size_t> copies, ranked;
  for (size_t row = 0; row < keys.size(); ++row) {
    if (job.IsHigh(row)) ranked[Sha256(Concat(seed, keys[row].View(), copies[keys[row]]++))] = row;
  }
  std::vector<size_t> rows;
  for (const auto& [rank, row] : ranked) rows.push_back(row);
  return rows;
}

// With a schema, the order of members and the spelling of numbers are irrelevant.
bool Confirms(const Json& decision, const Json& answer) {
  if (PlainValue(decision) == PlainValue(answer)) return true;
  return !answer.is_string() && ParseJson<nlohmann::json>(PlainValue(decision)) ==
                                    ParseJson<nlohmann::json>(PlainValue(answer));
}

void CountConfusion(std::vector<Confusion>& confusions, const Confusion& one) {
  for (Confusion& known : confusions) {
    if (known.answer != one.answer || known.decision != one.decision) continue;
    ++known.rows;
    return;
  }
  confusions.push_back(one);
}

// `corrected`: the wrong rows that the person has found outside the sample.
void EstimateFrom(const Sample& right, size_t corrected, SpotCheck& check) {
  Require(right.size() == check.sample && check.sample <= check.high, "the sample is complete");
  const Estimate share = Share(right);
  const auto outside = static_cast<double>(check.high - check.sample);
  // The table is finite, so only the rows outside the sample are in doubt.
  const double unknown = outside / static_cast<double>(check.high),
               certain = share.value * (1 - unknown);
  check.accuracy = {share.questions, share.value, std::max(share.low, certain),
                    std::min(share.high, certain + unknown)};
  const auto wrong_at = [&](double accuracy) {
    return std::clamp((1 - accuracy) * outside - static_cast<double>(corrected), 0.0,
                      static_cast<double>(check.high_left));
  };
  check.wrong_left = {share.questions, wrong_at(share.value), wrong_at(share.high),
                      wrong_at(share.low)};
}

Json IntervalJson(const Estimate& estimate) {
  if (estimate.questions == 0) return nullptr;
  return {{"value", estimate.value}, {"low", estimate.low}, {"high", estimate.high}};
}

std::string MeasurementText(const SpotCheck& check) {
  constexpr size_t kMaxConfusions = 3, kMaxColumns = 40;
  const Estimate &right = check.accuracy, &wrong = check.wrong_left;
  std::string text = absl::StrFormat(
      "high is right in %.0f %% (95 %% interval: %.0f to %.0f), by a sample of %d in %s.\n",
      100 * right.value, 100 * right.low, 100 * right.high, check.sample,
      FormatCount(check.high, "row"));
  if (check.high_left > 0) {
    text += absl::StrFormat("Expect %.0f wrong (%.0f to %.0f) among %s with high.\n", wrong.value,
                            wrong.low, wrong.high, FormatCount(check.high_left, "undecided row"));
  }
  for (size_t i = 0; i < std::min(check.confusions.size(), kMaxConfusions); ++i) {
    const auto& [answer, decision, rows] = check.confusions[i];
    Append(text, "  '", Shorten(PrintableLine(answer), kMaxColumns), "' should be '",
           Shorten(PrintableLine(decision), kMaxColumns), "' in ", FormatCount(rows, "row"),
           " of the sample\n");
  }
  return text;
}

}  // namespace

absl::StatusOr<SpotCheck> CheckRows(const Labelling& job, const TableWriter& writer,
                                    const SamplePlan& plan, CarriedDecisions& carried) {
  const std::vector<size_t> high = HighRowsByRank(job, carried.first_keys, plan.seed);
  SpotCheck check{.without_row = carried.without_row,
                  .high = high.size(),
                  .sample = std::min(plan.size, high.size()),
                  .finished = plan.finished};
  for (size_t i = 0; i < carried.rows.size(); ++i) {
    const bool decided = !carried.rows[i].decision.value.is_null();
    check.decided += decided;
    if (job.IsHigh(i) || !job.WasTried(i)) continue;
    carried.rows[i].mark = "doubtful";
    check.doubtful_left += !decided;
  }
  Sample right;
  std::vector<Confusion> confusions;
  size_t corrected = 0;
  for (size_t rank = 0; rank < high.size(); ++rank) {
    CheckedRow& row = carried.rows[high[rank]];
    const bool in_sample = rank < check.sample;
    if (in_sample) row.mark = "sample";
    if (row.decision.value.is_null()) {
      ++check.high_left;
      check.sample_left += in_sample;
      continue;
    }
    const absl::StatusOr<Json> end = job.EndOf(high[rank]);
    if (!end.ok()) return end.status();
    const bool confirmed = Confirms(row.decision.value, end->front());
    if (!in_sample) {
      corrected += !confirmed;
      continue;
    }
    right.push_back(confirmed);
    if (!confirmed)
      CountConfusion(confusions, {writer.Shown(end->front()), writer.Shown(row.decision.value), 1});
  }
  if (!plan.finished || check.sample_left > 0 || check.sample == 0) return check;
  EstimateFrom(right, corrected, check);
  std::ranges::stable_sort(confusions, std::greater(), &Confusion::rows);
  check.confusions = std::move(confusions);
  return check;
}

Json SpotCheckAsJson(const SpotCheck& check) {
  Json confusions = Json::array();
  for (const auto& [answer, decision, rows] : check.confusions) {
    confusions.push_back({{"answer", answer}, {"decision", decision}, {"rows", rows}});
  }
  return {{"decided", check.decided},
          {"without_row", check.without_row},
          {"doubtful_left", check.doubtful_left},
          {"sample", check.sample},
          {"sample_left", check.sample_left},
          {"high_left", check.high_left},
          {"high_accuracy", IntervalJson(check.accuracy)},
          {"expected_wrong", IntervalJson(check.wrong_left)},
          {"confusions", confusions}};
}

std::string SpotCheckAsText(const SpotCheck& check) {
  std::string text = Concat("Decided: ", check.decided, ". Left to check: ", check.doubtful_left,
                            " doubtful, and ", check.sample_left, " of the sample.\n");
  if (check.without_row > 0) {
    Append(text, "Decisions without a row in this input: ", check.without_row, ".\n");
  }
  if (!check.finished) {
    text += "The sample counts only after all rows are asked, and can change until then.\n";
  } else if (check.sample_left > 0) {
    text += "To measure high, fill in 'decision' for the whole sample, and repeat the command.\n";
  } else if (check.sample > 0) {
    text += MeasurementText(check);
  }
  return text;
}

}  // namespace decentd::evaluation
