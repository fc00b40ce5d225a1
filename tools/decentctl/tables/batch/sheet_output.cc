// The part of TableWriter that writes a workbook.
#include <utility>
#include "node/core/check.h"
#include "node/questions/documents/office/workbook_writer.h"
#include "tools/decentctl/tables/batch/table_writer.h"

namespace decentd::evaluation {

office::SheetRow TableWriter::SheetHeader() const {
  const Texts names = Header();
  office::SheetRow cells = rows_.of_sheet() ? rows_.StoredHeader() : office::SheetRow(names.size());
  for (size_t i = 0; i < names.size(); ++i) {
    if (cells[i].value.empty() && !names[i].empty()) cells[i] = office::TextCell(names[i]);
  }
  return cells;
}

// REQUIRES: the input is a sheet.
office::SheetRow TableWriter::SheetStart(size_t row) const {
  office::SheetRow cells = rows_.StoredCells(row);
  // Only --header can name too few columns.
  if (rows_.header_is_given() && !rows_.At(row).problem.empty()) {
    cells.back() = office::TextCell(Start(row).back());
  }
  return cells;
}

std::vector<office::ColumnType> TableWriter::TypesOfTexts() const {
  std::vector types(columns_.size(), office::ColumnType(rows_.separator() != ';'));
  for (size_t row = 0; row < rows_.size(); ++row) {
    const Texts cells = Start(row);
    const Json object = from_csv_ ? Json() : rows_.At(row).cells;
    for (size_t i = 0; i < cells.size(); ++i) {
      if (cells[i].empty()) continue;
      types[i].Observe(cells[i]);
      if (object.contains(columns_[i]) && object[columns_[i]].is_string())
        types[i].ExcludeNumbers();
    }
  }
  return types;
}

absl::StatusOr<Texts> TableWriter::WriteSheet(std::ostream& out, const Texts& added,
                                              const EndOfRow& end_of) const {
  Require(added.back() == NameOf("final"), "a workbook ends with the columns of decisions");
  const size_t answer = columns_.size(), final_answer = answer + added.size() - 1,
               decision = final_answer - 1;
  office::NewSheet sheet{.header = SheetHeader(),
                         .rows = rows_.size(),
                         // `votes` and `reason` would push `decision` far away from the text.
                         .narrow_columns = {decision - 3, decision - 2},
                         .coloured_column = answer + 1,
                         .colours = {{"high", 0xC6EFCE},
                                     {"medium", 0xFFEB9C},
                                     {"low", 0xFFC7CE},
                                     {"rejected", 0xFF9AA2}},
                         .choices = {decision, form_.labels(), /*exclusive=*/!form_.multiple()}};
  for (const std::string& name : added) sheet.header.push_back(office::TextCell(name));
  std::vector<office::ColumnType> types;
  if (rows_.of_sheet()) {
    sheet.from_1904 = rows_.sheet().from_1904;
    sheet.hidden_columns = rows_.sheet().hidden_columns;
    sheet.hidden_columns.resize(columns_.size());
  } else {
    types = TypesOfTexts();
  }
  office::ColumnType of_answers(rows_.separator() != ';');
  for (const std::string& label : form_.labels()) of_answers.Observe(label);
  for (size_t row = 0; row < rows_.size(); ++row) {
    const absl::StatusOr<Json> end = end_of(row);
    if (!end.ok()) return end.status();
    of_answers.Observe(Shown(end->front()));
    of_answers.Observe(Shown(end->back()));
  }
  sheet.cells_of = [&](size_t row) -> absl::StatusOr<office::SheetRow> {
    const absl::StatusOr<Json> end = end_of(row);
    if (!end.ok()) return end.status();
    office::SheetRow cells;
    if (rows_.of_sheet()) {
      cells = SheetStart(row);
    } else {
      for (std::string& text : Start(row))
        cells.push_back(types[cells.size()].CellOf(std::move(text)));
    }
    for (const Json& value : *end) cells.push_back(office::TextCell(Shown(value)));
    for (const size_t i : {answer, final_answer})
      cells[i] = of_answers.CellOf(cells[i].value, sheet.from_1904);
    cells[decision].format.built_in = office::kTextFormat;
    return cells;
  };
  const absl::StatusOr<Document> file = office::WriteWorkbook(sheet);
  if (!file.ok()) return file.status();
  out << file->content;
  if (file->warnings.empty()) return Texts();
  return Texts{Concat("the workbook ", file->warnings[0].message, "; CSV keeps them whole")};
}

}  // namespace decentd::evaluation
