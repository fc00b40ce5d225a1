#include "tools/decentctl/tables/label_list.h"

#include <algorithm>
#include <utility>
#include "node/config/files.h"
#include "node/questions/documents/office/office.h"
#include "tools/decentctl/base/user_text.h"
#include "tools/decentctl/tables/question_options.h"

namespace decentd::evaluation {

absl::StatusOr<AnswerForm> FormOfLabelLists(const Texts& arguments, bool multiple) {
  Texts labels;
  for (const std::string& argument : arguments) {
    for (TextCursor in{argument}; !in.rest.empty();) {
      const auto record = CsvRecord(in, {});
      if (!record) return InvalidArgument(R"(a quotation mark is not closed; write '"a, b",c')");
      labels.insert(labels.end(), record->begin(), record->end());
    }
  }
  return AnswerForm::OfLabels(labels, multiple);
}

absl::StatusOr<AnswerForm> FormOfLabelFile(const std::string& path, const std::string& encoding,
                                           bool multiple) {
  absl::StatusOr<std::string> bytes = ReadFileBytes(path, limits::kMaxQueryBytes);
  if (bytes.ok() && !MayBeOffice(*bytes)) bytes = DecodeDefinitions(path, *bytes, encoding);
  if (!bytes.ok()) return bytes.status();
  const absl::StatusOr<Rows> rows = ReadTable(*bytes, {}, [](const Texts& names) {
    return std::ranges::count(names, "label", ColumnKey) > 0;
  });
  if (!rows.ok()) return rows.status();
  if (rows->size() == 0 || !rows->rival_header().empty()) {
    return InvalidArgument(
        "expected the header 'label' or 'label,description,examples', and one label in each row");
  }
  Texts labels;
  std::string guide;
  for (size_t i = 0; i < rows->size(); ++i) {
    const Row row = rows->At(i);
    if (!row.problem.empty()) return InvalidArgument("line ", row.line, ": ", row.problem);
    Cells cells(row.Exact());
    const std::string& label = labels.emplace_back(Trim(PlainValue(cells.Take({"label"}).value)));
    if (label.empty()) return InvalidArgument("line ", row.line, ": the column 'label' is empty");
    std::string notes;
    for (const Cell& cell : cells.Unused()) {
      if (!cell.value.is_null()) Append(notes, "\n  ", cell.name, ": ", PlainValue(cell.value));
    }
    if (!notes.empty()) Append(guide, "\n", Dump(Json(label)), notes);
  }
  return AnswerForm::OfLabels(labels, multiple, guide);
}

}  // namespace decentd::evaluation
