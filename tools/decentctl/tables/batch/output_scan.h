// Reduces an output of `batch` to what a merge compares: its rows, and the person's edits.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/tables/batch/changed_rows.h"
#include "tools/decentctl/tables/batch/output_store.h"
#include "tools/decentctl/tables/batch/row_traits.h"
#include "tools/decentctl/tables/batch/table_writer.h"

namespace decentd::evaluation {

struct ScannedOutput {
  std::vector<OutputRow> rows{};
  Texts frame{};       // of ReadOutput
  size_t content = 0;  // sums the hashes of the rows without their decisions, in any order
  ColumnSet columns{}, filled_columns{};
  bool has_decision_column = false;
};

class OutputScanner {
 public:
  // `record`: of the output. Without one, the output's own header shows its columns.
  OutputScanner(const TableWriter& writer, const RowPrompt& prompt,
                const std::optional<OutputRecord>& record);

  // Those of the input that the output was written for. REQUIRES: a record, or a call of Scan.
  const ColumnSet& input_columns() const { return input_columns_; }

  absl::StatusOr<ScannedOutput> Scan(const std::string& path);
  // In the order of Scan. Empty if the file cannot be read.
  TableTraits TraitsIn(const std::string& path) const;
  TableTraits TraitsOfInput() const;

  // One line for each cell that `batch` has added and the person has changed, except decisions.
  Texts EditsOfAddedCells(const ScannedOutput& written, const ScannedOutput& present) const;

 private:
  NamedCells WithUsualNames(NamedCells cells) const;
  const NamedCell* DecisionIn(const NamedCells& cells) const;
  void LearnColumns(const NamedCells& cells, const NamedCell* decision);
  OutputRow RowOf(size_t line, const NamedCells& cells) const;
  uint64_t HashOfInserted(const Json& row) const;
  size_t PlaceOfColumn(const std::string& column, TableTraits& table) const;
  void AddTraits(const NamedCells& cells, const ColumnSet& columns, TableTraits& table) const;

  const TableWriter& writer_;
  const RowPrompt& prompt_;
  const ColumnSet own_columns_;
  const bool has_record_;
  const std::string decision_column_;
  ColumnSet input_columns_;
  Texts added_;      // without the decision; the answer is the first
  ColumnSet usual_;  // all names that `batch` can have written
  std::multimap<std::string, std::string> usual_by_key_;  // by ColumnKey
  const std::string round_column_, check_column_, final_column_;
};

}  // namespace decentd::evaluation
