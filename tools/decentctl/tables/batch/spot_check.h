// Measures how often `high` is right in this table, from a person's decisions of a random sample.
// Only the complete sample counts, because people decide the rows that look wrong first.
#pragma once

#include <string>
#include <vector>
#include "tools/decentctl/tables/batch/decisions.h"
#include "tools/decentctl/tables/batch/labelling.h"
#include "tools/decentctl/tables/grading/statistics.h"

namespace decentd::evaluation {

struct Confusion {
  std::string answer, decision;
  size_t rows;
};

// Counts rows.
struct SpotCheck {
  size_t decided = 0, doubtful_left = 0;
  size_t without_row = 0;  // decisions
  size_t high = 0, high_left = 0;
  size_t sample = 0, sample_left = 0;
  bool finished = false;  // each row of the input was asked
  // These need the complete sample of a finished run.
  Estimate accuracy{};
  Estimate wrong_left{};                // among `high_left`, as a number of rows
  std::vector<Confusion> confusions{};  // in the sample, the most frequent first
};

struct SamplePlan {
  size_t size;
  std::string seed;
  bool finished;
};

// Also sets the mark of each row.
absl::StatusOr<SpotCheck> CheckRows(const Labelling& job, const TableWriter& writer,
                                    const SamplePlan& plan, CarriedDecisions& carried);

Json SpotCheckAsJson(const SpotCheck& check);
std::string SpotCheckAsText(const SpotCheck& check);

}  // namespace decentd::evaluation
