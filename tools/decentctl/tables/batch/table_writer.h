// Writes the rows of a table with the columns that `batch` adds.
#pragma once

#include <cstddef>
#include <functional>
#include <ostream>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/questions/documents/office/column_type.h"
#include "tools/decentctl/tables/batch/row_key.h"
#include "tools/decentctl/tables/cells.h"
#include "tools/decentctl/tables/row_prompt.h"
#include "tools/decentctl/tables/rows.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd::evaluation {

// Null is an empty cell.
struct AddedCells {
  Json answer{}, confidence{}, other_results = Json::array(), error{}, round{};
  Json votes = Json::object(), reason{};  // the votes by member
  MemberNames names{};
};

// A person's answer for one row.
struct PersonsDecision {
  std::string text{};  // as typed
  Json value{};        // in the form of an answer; null if the text is empty or no label
};

// The source of a row's columns `check`, `decision` and `final`.
struct CheckedRow {
  const char* mark = "";
  PersonsDecision decision{};
};

struct TableFormat {
  char separator = 0;  // of CSV
  bool workbook = false;
  bool marked = false;   // begins with a byte order mark
  bool details = false;  // has votes and a reason

  bool json() const { return separator == 0 && !workbook; }
};

// The format for this file's name. An unknown ending keeps the input's kind.
absl::StatusOr<TableFormat> FormatFor(const std::string& file, const Rows& input, bool for_excel);

class TableWriter {
 public:
  // `columns`: those of `rows`.
  TableWriter(const Rows& rows, Texts columns, TableFormat format, const AnswerForm& form);

  const Rows& rows() const { return rows_; }
  const TableFormat& format() const { return format_; }
  const AnswerForm& form() const { return form_; }
  Texts UsualNames(bool with_decisions) const;
  // An added column's name, which differs from the usual one if the input has that.
  std::string NameOf(std::string usual) const;
  Texts Warnings(bool with_decisions) const;

  // The input's columns and cells, as ReadOutput finds them.
  ColumnSet OwnColumns() const { return {key_columns_.begin(), key_columns_.end()}; }
  NamedCells OwnCells(size_t row) const;
  // The name by which a prompt knows such a column.
  const std::string& NameInInput(const std::string& column) const;

  // The added cells as a list that can wait in a file. It begins with the answer.
  Json End(const AddedCells& added) const;
  using EndOfRow = std::function<absl::StatusOr<Json>(size_t row)>;
  // `checked`: by row, or empty for a table without decisions. Returns warnings.
  absl::StatusOr<Texts> Write(std::ostream& out, const EndOfRow& end_of,
                              const std::vector<CheckedRow>& checked) const;
  std::string Shown(const Json& value) const;

 private:
  Texts Header() const;
  Texts Start(size_t row) const;
  std::string JsonStart(size_t row) const;
  std::string CsvLine(Texts cells) const;
  std::string Inert(std::string text) const;
  void AddDecision(Json& end, const CheckedRow& checked) const;
  // sheet_output.cc
  office::SheetRow SheetHeader() const;
  office::SheetRow SheetStart(size_t row) const;
  std::vector<office::ColumnType> TypesOfTexts() const;
  absl::StatusOr<Texts> WriteSheet(std::ostream& out, const Texts& added,
                                   const EndOfRow& end_of) const;

  const Rows& rows_;
  const AnswerForm& form_;
  Texts columns_, key_columns_;
  const TableFormat format_;
  // A cell of CSV keeps its meaning. Any other text was no formula, and must not become one.
  const bool from_csv_;
};

}  // namespace decentd::evaluation
