// Writes the rows of a table with the columns that `batch` adds. Pure.
#pragma once

#include <cstddef>
#include <string>

#include "absl/status/statusor.h"
#include "tools/decentctl/table/cells.h"
#include "tools/decentctl/table/rows.h"

namespace decentd::evaluation {

// Null is an empty cell.
struct AddedCells {
  Json answer{}, confidence{}, other_results = Json::array(), error{}, round{};
};

// The separator for this file's name, or 0 for JSON Lines. An unknown ending keeps the input's
// kind.
absl::StatusOr<char> SeparatorFor(const std::string& file, const Rows& input);

class TableWriter {
 public:
  // `columns`: those of `rows`.
  TableWriter(const Rows& rows, Texts columns, char separator);

  // About added columns whose usual names the input has.
  const Texts& warnings() const { return warnings_; }

  // A line is the Start of a row and an End. The header of JSON Lines is empty.
  std::string Header() const;
  std::string Start(size_t row) const;
  std::string End(const AddedCells& added) const;

 private:
  std::string Field(const std::string& text) const;
  std::string InertField(const Json& value) const;

  const Rows& rows_;
  Texts columns_, added_, warnings_;
  const char separator_;
};

}  // namespace decentd::evaluation
