// Compares the replies of decent-merge with the winners of their first rounds. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "tools/decentctl/tables/evaluate/graded_round.h"
#include "tools/decentctl/tables/grading/statistics.h"

namespace decentd::evaluation {

// The same questions before and after the second pass.
struct Paired {
  Estimate first{}, merged{}, difference{};
};

struct MergeSummary {
  Paired right{};
  Paired findings{};  // the share of the expected ones, on questions that list them
  size_t repaired = 0, spoiled = 0;
  std::map<std::string, size_t> statuses{};  // questions by MergeReport::status
  // For each question, also for those without a second pass. Unknown values are absent.
  std::optional<double> extra_tokens{}, extra_usd{};
  std::optional<double> token_ratio{};  // of both passes to the first
};

// No value unless the rounds are those of decent-merge.
std::optional<MergeSummary> SummariseMerge(const std::vector<const GradedRound*>& rounds);

nlohmann::ordered_json MergeSummaryJson(const MergeSummary& summary);

}  // namespace decentd::evaluation
