#include "tools/decentctl/tables/batch/output_reader.h"

#include <algorithm>
#include <utility>
#include "absl/strings/str_replace.h"
#include "node/base/text/encoding.h"
#include "node/config/files.h"
#include "node/questions/documents/office/office.h"
#include "node/questions/documents/office/workbook_writer.h"

namespace decentd::evaluation {
namespace {

constexpr char kIsNoOutput[] = "is no output of this command";

bool IsOutputHeader(const Texts& names) {
  return std::ranges::any_of(
      names, [](const std::string& key) { return key == "decision" || key == "confidence"; },
      ColumnKey);
}

// A spreadsheet can save the file with the separator of its country.
char SeparatorOfOutput(std::string_view text) {
  for (TextCursor line{text}; !line.rest.empty(); line.Consume('\n')) {
    for (const char separator : {',', ';', '\t', '|'}) {
      TextCursor in = line;
      if (IsOutputHeader(CsvRecord(in, {separator}).value_or(Texts()))) return separator;
    }
    line.Take(line.rest.find('\n'));
  }
  return ',';
}

// Finds the header among the records of a file, and names the cells of the later ones.
class OutputRecords {
 public:
  explicit OutputRecords(const OutputVisitor& visit) : visit_(visit) {}

  void Add(size_t number, Texts cells) {
    while (!cells.empty() && IsBlank(cells.back())) cells.pop_back();
    if (cells.empty()) return;
    if (!header_.empty()) {
      visit_(number, WithColumns(header_, std::move(cells)));
      return;
    }
    frame_.push_back(Join(KeyColumns(cells), "\n"));
    if (IsOutputHeader(cells)) header_ = KeyColumns(std::move(cells));
  }

  absl::StatusOr<Texts> Frame() const {
    if (header_.empty()) return absl::NotFoundError(kIsNoOutput);
    return frame_;
  }

 private:
  const OutputVisitor& visit_;
  Texts header_, frame_;
};

// Records are numbered as the rows of a spreadsheet.
absl::StatusOr<Texts> ReadOutputCsv(std::string_view text, const OutputVisitor& visit) {
  const char separator = SeparatorOfOutput(text);
  OutputRecords records(visit);
  size_t number = 1;
  for (TextCursor in{text}; !in.rest.empty(); ++number) {
    std::optional<Texts> cells = CsvRecord(in, {separator});
    if (!cells) return InvalidArgument("has an unclosed quotation mark in row ", number);
    records.Add(number, *std::move(cells));
  }
  return records.Frame();
}

absl::StatusOr<Texts> ReadOutputSheet(const std::string& bytes, bool from_sheet,
                                      const OutputVisitor& visit) {
  OutputRecords records(visit);
  // A cell from CSV shows its text, whether or not its column has become numbers.
  const auto add = [&](size_t number, const Texts& shown, const office::SheetRow& stored) {
    records.Add(number, from_sheet ? KeyTexts(stored) : shown);
  };
  const absl::StatusOr<Texts> sheets = VisitSheet(bytes, office::kNewSheetName, add);
  if (!sheets.ok()) return sheets.status();
  absl::StatusOr<Texts> frame = records.Frame();
  if (frame.ok()) frame->push_back(Join(*sheets, "\n"));
  return frame;
}

absl::StatusOr<Texts> ReadOutputObjects(std::string text, const OutputVisitor& visit) {
  const Rows rows({.text = std::move(text)}, {}, IsOutputHeader);
  if (rows.size() == 0) return absl::NotFoundError(kIsNoOutput);
  for (size_t i = 0; i < rows.size(); ++i) {
    const Row row = rows.At(i);
    if (!row.problem.empty())
      return InvalidArgument("has a mistake in line ", row.line, ": ", row.problem);
    const Json object = row.Exact();
    NamedCells cells;
    for (const auto& member : object.items())
      cells.push_back({member.key(), PlainValue(member.value())});
    visit(row.line, cells);
  }
  return Texts();
}

}  // namespace

absl::StatusOr<Texts> ReadOutput(const std::string& path, const TableWriter& writer,
                                 const OutputVisitor& visit) {
  absl::StatusOr<std::string> bytes = ReadFileBytes(path, 4 * kMaxTableBytes);
  if (!bytes.ok()) return bytes.status();
  if (writer.format().workbook) return ReadOutputSheet(*bytes, writer.rows().of_sheet(), visit);
  // An answer can have any control characters, which DecodeText would take for another format.
  if (bytes->starts_with(kUtf8Mark) && IsValidUtf8(*bytes)) bytes->erase(0, kUtf8Mark.size());
  absl::StatusOr<DecodedText> file =
      IsValidUtf8(*bytes) ? DecodedText{*std::move(bytes)} : DecodeText(*bytes);
  if (!file.ok()) return absl::OutOfRangeError(file.status().message());
  if (writer.format().json()) return ReadOutputObjects(std::move(file->text), visit);
  absl::StrReplaceAll({{"\r\n", "\n"}, {"\r", "\n"}}, &file->text);
  return ReadOutputCsv(file->text, visit);
}

}  // namespace decentd::evaluation
