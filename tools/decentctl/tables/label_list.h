// The labels that a user gives with --labels or --labels-file.
#pragma once

#include <string>
#include "absl/status/statusor.h"
#include "tools/decentctl/tables/row_prompt.h"

namespace decentd::evaluation {

// Each argument is a record of CSV, so quotation marks keep a comma in its label.
absl::StatusOr<AnswerForm> FormOfLabelLists(const Texts& arguments, bool multiple);

// The file is a table with the column `label`. The models also receive its other columns.
absl::StatusOr<AnswerForm> FormOfLabelFile(const std::string& path, const std::string& encoding,
                                           bool multiple);

}  // namespace decentd::evaluation
