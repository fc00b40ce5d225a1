// The end of `batch`: it writes the table, and prints the totals.
#pragma once

#include <optional>
#include <string>
#include "tools/decentctl/batch/decisions.h"
#include "tools/decentctl/batch/labelling.h"

namespace decentd::evaluation {

struct BatchOptions : SessionOptions {
  std::string out, schema, min_confidence;
  size_t limit = 0;  // 0 if the run has all rows
  size_t sample = 100;
  bool excel = false, details = false, decisions = false;
};

// For the `problems` of CarriedDecisions.
absl::Status CheckDecisions(const BatchOptions& options, Texts problems);

ExitCode ReportLabels(const Context& context, const BatchOptions& options, const Labelling& job,
                      const InputTable& input, const Bill& spent, const std::optional<Stop>& stop);

}  // namespace decentd::evaluation
