// The question that `batch` and `evaluate --prompt` ask about a row. Both commands build the same
// query, so they share their proofs and their measured levels. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/core/message.h"
#include "tools/decentctl/asking/answer_form.h"
#include "tools/decentctl/tables/cells.h"

namespace decentd::evaluation {

inline constexpr char kPromptWithoutCell[] =
    "--prompt inserts no cell; name a column in single braces, as {text}";

// In a prompt, {NAME} is a cell, and {{NAME}} is the text {NAME}. Braces around quotation marks or
// line breaks stay unchanged, so that a prompt can show JSON, unless they name a column.
class RowPrompt {
 public:
  // `names`: the table's columns.
  RowPrompt(std::string_view text, const Texts& names);

  const Texts& columns() const { return columns_; }
  const Texts& missing() const { return missing_; }  // those that the table lacks
  bool fits() const { return !columns_.empty() && missing_.empty(); }
  // Whether a table with other columns could fit.
  bool may_fit() const { return !columns_.empty() || has_other_braces_; }
  // About braces that stay text, but resemble a column more than JSON.
  const Texts& warnings() const { return warnings_; }

  // The trimmed text for each of columns(). `row`: of Row::Exact.
  Texts Inserted(const Json& row) const;
  // Throws BadRow if all inserted cells are blank.
  std::string Fill(const Json& row) const;

 private:
  Texts texts_{""};  // before each column, and behind the last one
  Texts columns_, missing_, warnings_;
  bool has_other_braces_ = false;
};

}  // namespace decentd::evaluation
