// How right the council is for each label. A good total can hide a label that is often wrong. Pure.
#pragma once

#include <string>
#include <vector>
#include "tools/decentctl/tables/evaluate/graded_round.h"
#include "tools/decentctl/tables/grading/statistics.h"

namespace decentd::evaluation {

struct LabelResult {
  std::string label;
  Estimate precision;  // among the rows to which the council gives the label
  Estimate recall;     // among the rows that should have it, also those without an answer
};

// In the order of the form's labels.
std::vector<LabelResult> ResultsByLabel(const AnswerForm& form,
                                        const std::vector<const GradedRound*>& rounds);

}  // namespace decentd::evaluation
