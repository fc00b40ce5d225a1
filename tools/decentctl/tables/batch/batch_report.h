// The end of `batch`: it writes the table, and prints the totals.
#pragma once

#include <optional>
#include <string>
#include "tools/decentctl/tables/batch/decisions.h"
#include "tools/decentctl/tables/batch/labelling.h"

namespace decentd::evaluation {

struct BatchOptions : SessionOptions {
  std::string out, schema;
  size_t limit = 0;  // 0 if the run has all rows
  size_t sample = 100;
  bool excel = false, details = false, decisions = false;
};

// The facts about a run that its summary needs beside the rows.
struct BatchRun {
  Bill spent{};                   // with the stored rounds, as the budget counts it
  std::optional<Bill> earlier{};  // of those alone; no value if the run has asked nothing
  MemberList omitted{};           // as in AdmittedAudience
};

// For the `problems` of CarriedDecisions.
absl::Status CheckDecisions(const BatchOptions& options, Texts problems);

ExitCode ReportLabels(const Context& context, const BatchOptions& options, const Labelling& job,
                      const InputTable& input, const BatchRun& run,
                      const std::optional<Stop>& stop);

}  // namespace decentd::evaluation
