// Reads an output of `batch` that a person can have edited and saved with another program.
#pragma once

#include <functional>
#include <string>
#include "absl/status/statusor.h"
#include "tools/decentctl/tables/batch/table_writer.h"

namespace decentd::evaluation {

using OutputVisitor = std::function<void(size_t line, const NamedCells& cells)>;

// Visits each row below the header. Returns the other texts: titles, header and names of sheets.
// OUT_OF_RANGE if a text file is not UTF-8, and has no byte order mark of another encoding.
absl::StatusOr<Texts> ReadOutput(const std::string& path, const TableWriter& writer,
                                 const OutputVisitor& visit);

}  // namespace decentd::evaluation
