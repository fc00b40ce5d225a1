// Carries a person's decisions from the present output into the next one. This is a three-way merge
// of the output as it was written, the output as it is now, and the input. Each decision either
// reaches the row with the same input cells, or it is named and stays in a copy. Writes no file.
#pragma once

#include <vector>
#include "tools/decentctl/commands/batch/output_store.h"
#include "tools/decentctl/commands/batch/table_writer.h"

namespace decentd::evaluation {

struct CarriedDecisions {
  // Both by row of the input, or empty for a table without decisions.
  std::vector<CheckedRow> rows{};
  std::vector<Digest> keys{};
  OutputRecord record{};              // of the next output
  CopyPlace copy = CopyPlace::kNone;  // for the present output
  Texts warnings{};
  Texts problems{};  // the output must stay until the person has corrected them
};

// An output with decisions keeps them, also if they are not `wanted`.
CarriedDecisions CarryDecisions(const OutputStore& store, const TableWriter& writer, bool wanted);

}  // namespace decentd::evaluation
