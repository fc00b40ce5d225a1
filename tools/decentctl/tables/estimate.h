// The expected cost of a table, from the size of its questions, the form of the answers and the
// members' prices. Recent rounds can be essays, so they only supply what belongs to a model: its
// prices, its own system prompt, and the length of its thoughts. Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "node/proof/verify.h"
#include "node/questions/asking/cost.h"
#include "tools/decentctl/tables/question_options.h"

namespace decentd::evaluation {

// Of one question. The costs in USD are unknown if all members lack prices, or only free ones have
// them.
struct CostRange {
  Cost low{};  // short answers that agree
  Cost usual{};
  Cost high{};     // long answers that all need judges
  Cost reading{};  // the least that the answering models need
  bool has_judges = true;
  bool may_skip_judges = false;
  bool includes_thinking = false;  // a recent round has measured each member
};

// `question_bytes`: the mean size of the encoded queries.
CostRange EstimateQuestion(const Roster& roster, const QuestionOptions& options,
                           size_t question_bytes, const std::vector<CheckedBundle>& recent);

}  // namespace decentd::evaluation
