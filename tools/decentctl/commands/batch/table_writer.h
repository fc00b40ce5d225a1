// Writes the rows of a table with the columns that `batch` adds.
#pragma once

#include <cstddef>
#include <functional>
#include <ostream>
#include <string>

#include "absl/status/statusor.h"
#include "tools/decentctl/table/cells.h"
#include "tools/decentctl/table/rows.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd::evaluation {

// Null is an empty cell.
struct AddedCells {
  Json answer{}, confidence{}, other_results = Json::array(), error{}, round{};
  Json votes = Json::object(), reason{};  // the votes by member
  MemberNames names{};
};

struct TableFormat {
  char separator = 0;  // of CSV
  bool workbook = false;
  bool marked = false;       // begins with a byte order mark
  bool details = false;      // has votes and a reason
  bool label_lists = false;  // a cell shows a list as "a, b"

  bool json() const { return separator == 0 && !workbook; }
};

// The format for this file's name. An unknown ending keeps the input's kind.
absl::StatusOr<TableFormat> FormatFor(const std::string& file, const Rows& input, bool for_excel);

class TableWriter {
 public:
  // `columns`: those of `rows`.
  TableWriter(const Rows& rows, Texts columns, TableFormat format);

  // About added columns whose usual names the input has.
  const Texts& warnings() const { return warnings_; }

  // The added cells as bytes that can wait in a file.
  std::string End(const AddedCells& added) const;
  using EndOfRow = std::function<absl::StatusOr<std::string>(size_t row)>;
  // Returns warnings.
  absl::StatusOr<Texts> Write(std::ostream& out, const EndOfRow& end_of) const;

 private:
  Texts Header() const;
  Texts Start(size_t row) const;
  std::string JsonStart(size_t row) const;
  absl::StatusOr<Texts> WriteSheet(std::ostream& out, const EndOfRow& end_of) const;
  std::string Shown(const Json& value) const;
  std::string Field(const std::string& text) const;
  std::string InertField(const Json& value) const;

  const Rows& rows_;
  Texts columns_, added_, warnings_;
  const TableFormat format_;
  // A cell of CSV keeps its meaning. Any other text was no formula, and must not become one.
  const bool from_csv_;
};

}  // namespace decentd::evaluation
