// The header and the rows of CSV, also of the text that a sheet shows.
#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include "node/base/text/text.h"
#include "tools/decentctl/tables/lines_notice.h"
#include "tools/decentctl/tables/rows.h"

namespace decentd::evaluation {
namespace {

constexpr size_t kMaxTitleLines = 50;
constexpr char kSeparators[] = {',', ';', '\t', '|'};

// How many of the first rows have `width` cells, and this width. 0: as many as the first row has.
std::pair<size_t, size_t> FittingRows(std::string_view text, size_t width, char separator) {
  size_t rows = 0;
  for (TextCursor in{text}; !in.rest.empty() && in.line <= kMaxTitleLines;) {
    const size_t cells = CsvRecord(in, {separator}).value_or(std::vector<std::string>()).size();
    if (width == 0) width = cells;
    rows += cells > 1 && cells == width;
  }
  return {rows, width};
}

char SeparatorOf(std::string_view text, size_t width) {
  return std::ranges::max(kSeparators, {}, [&](char one) { return FittingRows(text, width, one); });
}

// The first row of a table that `line` can continue, or empty. A title is narrower than its table.
// `width`: the number of cells in `line` as a header.
std::string TableAbove(std::string_view text, const TextCursor& line, size_t width) {
  for (const char separator : kSeparators) {
    TextCursor own = line;
    const size_t cells = CsvRecord(own, {separator}).value_or(std::vector<std::string>()).size();
    std::string first;
    for (TextCursor in{text}; in.line < line.line;) {
      const bool is_comment = in.rest.starts_with('#');
      const auto above = CsvRecord(in, {separator});
      if (!above || above->empty() || is_comment) continue;
      if (first.empty()) first = Join(*above, ", ");
      if (in.line > line.line) return first;  // `line` is inside a cell
      if (above->size() >= cells && cells >= std::min<size_t>(width, 2)) return Join(*above, ", ");
    }
  }
  return "";
}

std::vector<std::string> DistinctNames(std::vector<std::string> names) {
  std::map<std::string, size_t> total, seen;
  for (const std::string& name : names) total[ColumnKey(name)] += !name.empty();
  for (std::string& name : names) {
    const std::string key = ColumnKey(name);
    if (!name.empty() && total[key] > 1) Append(name, "#", ++seen[key]);
  }
  return names;
}

// A header with one name shows no separator, and a spreadsheet quotes only its own one.
char SeparatorOfOneColumn(std::string_view text, bool quotes) {
  for (const char separator : kSeparators) {
    bool fits = true;
    for (TextCursor in{text}; fits && !in.rest.empty();) {
      const auto cells =
          CsvRecord(in, {.separator = separator, .quotes = quotes, .empty_end = true});
      fits = !cells || cells->size() <= 1;
    }
    if (fits) return separator;
  }
  return ',';
}

// The rows whose cells have line breaks.
struct LongRows {
  size_t count = 0;
  size_t first_line = 0, last_line = 0;  // of the first such row

  void Add(size_t line, std::string_view record) {
    if (record.ends_with('\n')) record.remove_suffix(1);
    const auto breaks = static_cast<size_t>(std::ranges::count(record, '\n'));
    if (breaks == 0 || count++ > 0) return;
    first_line = line;
    last_line = line + breaks;
  }

  std::string Notice() const {
    const std::string first = Concat("lines ", first_line, " to ", last_line, kLinesNotice);
    if (count == 1) return first;
    return Concat(first, ", and ", count - 1, count == 2 ? " more row has" : " more rows have",
                  " several lines");
  }
};

}  // namespace

void Rows::FindCsvHeader(const HeaderTest& is_header) {
  if (!header_.empty()) {
    separator_ = SeparatorOf(text_, header_.size());
    FindCsvRows({text_}, header_.size());
    return;
  }
  for (TextCursor start{text_}; !start.rest.empty() && start.line <= kMaxTitleLines;
       start.Consume('\n')) {
    const char likely = of_sheet() ? ',' : SeparatorOf(start.rest, 0);
    for (const char separator :
         likely + std::string(std::begin(kSeparators), std::end(kSeparators))) {
      TextCursor in = start;
      const auto names = CsvRecord(in, {separator, quotes_});
      if (!names || !(is_header(*names) || is_header(DistinctNames(*names)))) continue;
      header_ = *names;
      separator_ = separator;
      for (const char other : kSeparators) {
        const size_t rows = FittingRows(start.rest, 0, other).first;
        if (of_sheet() || other == separator ||
            rows < std::max<size_t>(2, FittingRows(start.rest, 0, separator).first))
          continue;
        warnings_.push_back(Concat("the columns are \"", Join(header_, "\", \""),
                                   "\", but another separator fits too; if they are wrong, name a "
                                   "right column in --prompt"));
      }
      UseHeader(start, is_header);
      return;
    }
    start.Take(start.rest.find('\n'));
  }
  if (static_cast<size_t>(std::ranges::count(text_, '\n')) > kMaxTitleLines) {
    header_limit_ = Concat(". The header must be in the first ", kMaxTitleLines, " lines");
  }
  TextCursor in{text_};
  in.Skip(" \n");
  header_ = CsvRecord(in, {SeparatorOf(text_, 0)}).value_or(std::vector<std::string>());
}

size_t Rows::LineOf(const TextCursor& place) const {
  if (!of_sheet()) return place.line;
  size_t row = 1;
  for (TextCursor in{text_}; in.rest.size() > place.rest.size(); ++row) CsvRecord(in, {});
  return row;
}

void Rows::UseHeader(TextCursor start, const HeaderTest& is_header) {
  header_line_ = LineOf(start);
  if (!IsBlank({text_.data(), start.rest.data()})) {
    late_header_line_ = header_line_;
    warnings_.push_back(
        Concat("line ", late_header_line_, " is the header, so the lines above it are left out"));
  }
  rival_header_ = TableAbove(text_, start, header_.size());
  if (const auto names = DistinctNames(header_); !is_header(names)) {
    std::vector<std::string> choices;
    for (size_t i = 0; i < names.size(); ++i) {
      if (names[i] != header_[i]) choices.push_back(names[i]);
    }
    header_problem_ = "columns have equal names; in --prompt and other options, choose among " +
                      Join(choices, ", ");
    places_.push_back({LineOf(start), 0, 0});
    return;
  }
  TextCursor in = start, again = start;
  padded_ = !of_sheet() && CsvRecord(again, {separator_, quotes_, /*trim=*/false}) != header_;
  const size_t columns =
      CsvRecord(in, {.separator = separator_, .quotes = quotes_, .empty_end = true})->size();
  if (columns == 1 && !of_sheet()) separator_ = SeparatorOfOneColumn(start.rest, quotes_);
  FindCsvRows(in, of_sheet() ? SIZE_MAX : columns);
}

// Columns without a name at the end of the header count only if a row has text in them.
void Rows::FindCsvRows(TextCursor in, size_t max_columns) {
  std::map<std::string, std::vector<size_t>> lines;  // by warning
  size_t columns = header_.size();
  LongRows long_rows;
  for (size_t line = LineOf(in); !in.rest.empty(); line = of_sheet() ? line + 1 : in.line) {
    const char* start = in.rest.data();
    const auto cells = CsvRecord(in, {separator_, quotes_});
    const std::string_view record(start, in.rest.data());
    if (cells && cells->empty()) continue;
    if (cells == header_) {
      lines["repeats the header, and is left out"].push_back(line);
      continue;
    }
    if (cells && cells->size() > header_.size() && cells->size() <= max_columns) {
      lines["has text in a column without a name, which the models do not read"].push_back(line);
      columns = std::max(columns, cells->size());
    }
    if (cells && !of_sheet()) long_rows.Add(line, record);
    places_.push_back({line, static_cast<size_t>(start - text_.data()), record.size()});
  }
  header_.resize(columns);
  names_ = DistinctNames(header_);
  for (const auto& [text, found] : lines) {
    const std::string more = found.size() > 1 ? Concat("(and ", found.size() - 1, " more) ") : "";
    warnings_.push_back(Concat("line ", found[0], " ", more, text));
  }
  if (long_rows.count > 0) warnings_.push_back(long_rows.Notice());
}

Row Rows::CsvRow(size_t index) const {
  const std::string source = Source(index);
  Row row{places_[index].line, nlohmann::ordered_json::object(), header_problem_};
  TextCursor in{source};
  const auto cells = CsvRecord(in, {separator_, quotes_});
  if (!cells) {
    row.problem =
        "a quotation mark is not closed; write \"\" for one inside a quoted cell, or use "
        "--no-quotes";
    if (const auto more = static_cast<size_t>(std::ranges::count(Trim(source), '\n')); more > 0) {
      Append(row.problem, ". Lines ", row.line, " to ", row.line + more, " count as one row");
    }
  } else if (cells->size() > header_.size()) {
    row.problem = Concat(cells->size(), " cells, but ", header_.size(),
                         " columns; put cells that contain the separator into quotation marks, or "
                         "name more columns");
  }
  for (size_t i = 0; row.problem.empty() && i < cells->size(); ++i)
    row.cells[names_[i]] = (*cells)[i];
  return row;
}

std::vector<std::string> Rows::ExactCells(size_t row) const {
  const std::string source = Source(row);
  TextCursor in{source};
  return CsvRecord(in, {separator_, quotes_, /*trim=*/padded_})
      .value_or(std::vector<std::string>());
}

}  // namespace decentd::evaluation
