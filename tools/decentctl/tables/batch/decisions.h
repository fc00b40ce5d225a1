// Carries a person's decisions from the present output into the next one. This is a three-way merge
// of the output as it was written, the output as it is now, and the input. Each decision either
// reaches its row, or it is counted and stays in a copy. Writes no file.
//
// A decision stays anchored to the row as the person saw it. Each run searches for that row anew,
// so a match with little evidence does not carry over to the next export.
#pragma once

#include <vector>
#include "tools/decentctl/tables/batch/output_store.h"
#include "tools/decentctl/tables/batch/table_writer.h"

namespace decentd::evaluation {

// The input of one run.
struct InputTable {
  const TableWriter& shown;  // has the rows of the next output
  const TableWriter& whole;  // also those that --limit leaves out
  const RowPrompt& prompt;
};

struct NextOutput {
  bool wants_decisions = false;  // an output that has decisions keeps them anyway
  std::vector<bool> answered{};  // by shown row; empty before the run
};

struct CarriedDecisions {
  // Both by shown row, or empty for a table without decisions.
  std::vector<CheckedRow> rows{};
  std::vector<Digest> first_keys{};   // as in OutputRecord
  size_t without_row = 0;             // decisions
  size_t lost_answers = 0;            // rows that have an answer only in the present output
  OutputRecord record{};              // of the next output
  CopyPlace copy = CopyPlace::kNone;  // for the present output
  Texts warnings{};
  Texts problems{};  // the output must stay until the person has corrected them
};

CarriedDecisions CarryDecisions(const OutputStore& store, const InputTable& input,
                                const NextOutput& next);

}  // namespace decentd::evaluation
