#include "tools/decentctl/table/rows.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/str_replace.h"
#include "node/json/exact_json.h"
#include "node/text/encoding.h"
#include "node/text/text.h"

namespace decentd::evaluation {
namespace {

using HeaderTest = Rows::HeaderTest;

constexpr size_t kMaxTitleLines = 50;
constexpr char kSeparators[] = {',', ';', '\t', '|'};

struct Cursor {
  std::string_view rest;
  size_t line = 1;

  std::string_view Take(size_t bytes) {
    const std::string_view taken = rest.substr(0, bytes);
    rest.remove_prefix(taken.size());
    line += static_cast<size_t>(std::ranges::count(taken, '\n'));
    return taken;
  }
  void Skip(std::string_view any_of) { Take(rest.find_first_not_of(any_of)); }
  bool Consume(char c) { return rest.starts_with(c) && !Take(1).empty(); }
};

// The length of the first object. A broken one ends before the next line that begins an object.
size_t ObjectLength(std::string_view text) {
  if (!text.starts_with('{')) return text.find('\n');
  int depth = 0;
  bool quoted = false;
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '\n' && (quoted || (depth == 1 && text.substr(i + 1).starts_with('{')))) return i;
    if (c == '\\') ++i;
    if (c == '"') quoted = !quoted;
    if (!quoted) depth += (c == '{' || c == '[') - (c == '}' || c == ']');
    if (depth == 0) return i + 1;
  }
  return text.size();
}

Row JsonRow(size_t line, std::string_view text) {
  Row row{.line = line, .json = std::string(Trim(text))};
  row.problem = MessageOf(ReadJson(row.json, row.cells, {.unique_names = true}));
  // The reader counts from the row's beginning.
  if (!re2::RE2::Replace(&row.problem, "^line 1, ", "")) {
    re2::RE2::Replace(&row.problem, "^line", "this row's line");
  }
  if (row.problem.empty() && !row.cells.is_object()) row.problem = "expected a JSON object";
  return row;
}

bool HasColumns(const nlohmann::json& object, const HeaderTest& is_header) {
  std::vector<std::string> names;
  for (const auto& member : object.items()) names.push_back(member.key());
  return is_header(names);
}

// The rows of {"Data": [ROW, ...]}, or of pandas' {"COLUMN": {"0": CELL, ...}}. Otherwise empty.
std::map<size_t, nlohmann::json> InnerRows(nlohmann::json object, const HeaderTest& is_header) {
  std::map<size_t, nlohmann::json> rows;
  const bool by_column = HasColumns(object, is_header);
  for (const auto& member : object.items()) {
    nlohmann::json& value = member.value();
    if (by_column && value.is_object()) {
      for (const auto& cell : value.items()) {
        size_t index = 0;
        if (!ParseNumber(cell.key(), index)) return {};
        rows[index][member.key()] = std::move(cell.value());
      }
    } else if (by_column) {
      return {};
    } else if (value.is_array() && !value.empty() && HasColumns(value[0], is_header)) {
      for (nlohmann::json& row : value) rows.emplace(rows.size(), std::move(row));
    }
  }
  return rows;
}

// No value if a quotation mark is not closed at the end of its cell.
std::optional<std::vector<std::string>> CsvRecord(Cursor& in, char separator, bool trim = true) {
  std::vector<std::string> cells;
  bool valid = true;
  do {
    const std::string_view spaces = in.Take(in.rest.find_first_not_of(' '));
    std::string cell;
    const bool quoted = in.Consume('"');
    while (quoted) {
      cell += in.Take(in.rest.find('"'));
      valid &= in.Consume('"');
      if (!in.Consume('"')) break;
      cell += '"';
    }
    const std::string_view plain = in.Take(in.rest.find_first_of(std::string{separator, '\n'}));
    valid &= !quoted || IsBlank(plain);
    if (!quoted) Append(cell, spaces, plain);
    cells.emplace_back(trim ? Trim(cell) : std::string_view(cell));
  } while (in.Consume(separator));
  in.Consume('\n');
  while (!cells.empty() && cells.back().empty()) cells.pop_back();
  return valid ? std::optional(cells) : std::nullopt;
}

// For a file without a header: the separator that gives most of the first rows `width` cells.
// 0: as many as the first row has.
char SeparatorOf(std::string_view text, size_t width) {
  const auto fitting_rows = [&](char separator) {
    size_t rows = 0, wanted = width;
    for (Cursor in{text}; !in.rest.empty() && in.line <= kMaxTitleLines;) {
      const size_t cells = CsvRecord(in, separator).value_or(std::vector<std::string>()).size();
      if (wanted == 0) wanted = cells;
      rows += cells > 1 && cells == wanted;
    }
    return std::pair(rows, wanted);
  };
  return std::ranges::max(kSeparators, {}, fitting_rows);
}

// The first row of a table that `line` can continue, or empty. A title is narrower than its table.
// `width`: the number of cells in `line` as a header.
std::string TableAbove(std::string_view text, const Cursor& line, size_t width) {
  for (const char separator : kSeparators) {
    Cursor own = line;
    const size_t cells = CsvRecord(own, separator).value_or(std::vector<std::string>()).size();
    std::string first;
    for (Cursor in{text}; in.line < line.line;) {
      const bool is_comment = in.rest.starts_with('#');
      const auto above = CsvRecord(in, separator);
      if (!above || above->empty() || is_comment) continue;
      if (first.empty()) first = Join(*above, ", ");
      if (in.line > line.line) return first;  // `line` is inside a cell
      if (above->size() >= cells && cells >= std::min<size_t>(width, 2)) return Join(*above, ", ");
    }
  }
  return "";
}

}  // namespace

nlohmann::ordered_json Row::Exact() const {
  return json.empty() ? cells : ParseExactJson<nlohmann::ordered_json>(json);
}

Rows::Rows(std::string text, const std::vector<std::string>& header, const HeaderTest& is_header)
    : text_(std::move(text)), header_(header), windows_1252_(!IsValidUtf8(text_)) {
  if (windows_1252_) text_ = FromWindows1252(text_);
  text_ = absl::StrReplaceAll(text_, {{"\r\n", "\n"}, {"\r", "\n"}, {"\uFEFF", ""}, {"\x1A", ""}});
  RemoveMarkdownFence(text_);
  if (re2::RE2::PartialMatch(text_, R"(^([\s\[]|(#|//).*\n)*\{)")) {
    header_.clear();
    FindJsonRows();
    if (size() == 1) FindInnerRows(is_header);
    return;
  }
  if (!header.empty()) {
    separator_ = SeparatorOf(text_, header.size());
    FindCsvRows(0, 1);
    return;
  }
  for (Cursor start{text_}; !start.rest.empty() && start.line <= kMaxTitleLines;
       start.Consume('\n')) {
    for (const char separator : kSeparators) {
      Cursor in = start, again = start;
      const auto names = CsvRecord(in, separator);
      if (!names || !is_header(*names)) continue;
      header_ = *names;
      separator_ = separator;
      const std::string_view above(text_.data(), text_.size() - start.rest.size());
      if (!IsBlank(above)) late_header_line_ = start.line;
      rival_header_ = TableAbove(text_, start, names->size());
      padded_ = CsvRecord(again, separator, /*trim=*/false) != names;
      FindCsvRows(text_.size() - in.rest.size(), in.line);
      return;
    }
    start.Take(start.rest.find('\n'));
  }
  Cursor in{text_};
  in.Skip(" \n");
  header_ = CsvRecord(in, SeparatorOf(text_, 0)).value_or(std::vector<std::string>());
}

void Rows::FindJsonRows() {
  Cursor in{text_};
  while (in.Skip(" \t\n[],"), !in.rest.empty()) {
    if (in.rest.starts_with('#') || in.rest.starts_with("//")) {
      in.Take(in.rest.find('\n'));
      continue;
    }
    const size_t line = in.line, offset = text_.size() - in.rest.size();
    places_.push_back({line, offset, in.Take(ObjectLength(in.rest)).size()});
  }
}

void Rows::FindInnerRows(const HeaderTest& is_header) {
  constexpr JsonLimits kLimits{.max_members = 1'000'000,
                               .max_names = 10'000'000,
                               .max_values = 10'000'000,
                               .unique_names = true};
  const auto inner = InnerRows(ParseExactJson<nlohmann::json>(text_, kLimits), is_header);
  if (inner.empty()) return;
  text_.clear();
  places_.clear();
  for (const auto& [index, cells] : inner) {
    const std::string row = DumpExactJson(cells);
    places_.push_back({size() + 1, text_.size(), row.size()});
    text_ += row;
  }
}

void Rows::FindCsvRows(size_t offset, size_t line) {
  std::set<std::string> names;
  for (const std::string& name : header_) {
    if (name.empty() || names.insert(ColumnKey(name)).second) continue;
    header_problem_ = Concat("two columns have the name '", name, "'");
    places_.push_back({line - 1, 0, 0});
    return;
  }
  for (Cursor in{std::string_view(text_).substr(offset), line}; !in.rest.empty();) {
    const Cursor start = in;
    const auto cells = CsvRecord(in, separator_);
    if (cells && (cells->empty() || *cells == header_)) continue;
    places_.push_back(
        {start.line, text_.size() - start.rest.size(), start.rest.size() - in.rest.size()});
  }
}

std::string Rows::Source(size_t row) const {
  return text_.substr(places_[row].offset, places_[row].bytes);
}

Row Rows::At(size_t index) const {
  const std::string source = Source(index);
  if (separator_ == 0) return JsonRow(places_[index].line, source);
  Row row{places_[index].line, nlohmann::ordered_json::object(), header_problem_};
  Cursor in{source};
  const auto cells = CsvRecord(in, separator_);
  if (!cells) {
    row.problem = "a quotation mark is not closed; write \"\" for one inside a quoted cell";
    if (const auto more = static_cast<size_t>(std::ranges::count(Trim(source), '\n')); more > 0) {
      Append(row.problem, ". Lines ", row.line, " to ", row.line + more, " count as one row");
    }
  } else if (cells->size() > header_.size()) {
    row.problem = Concat(cells->size(), " cells, but ", header_.size(),
                         " columns; put cells that contain the separator into quotation marks");
  }
  for (size_t i = 0; row.problem.empty() && i < cells->size(); ++i)
    row.cells[header_[i]] = (*cells)[i];
  return row;
}

std::vector<std::string> Rows::ExactCells(size_t row) const {
  const std::string source = Source(row);
  Cursor in{source};
  return CsvRecord(in, separator_, /*trim=*/padded_).value_or(std::vector<std::string>());
}

std::vector<std::string> Rows::RescuedCells(size_t row, size_t columns) const {
  const std::string source = Source(row);
  std::vector<std::string> cells = separator_ == 0 ? std::vector<std::string>() : ExactCells(row);
  if (cells.empty() && separator_ != 0) {
    for (const std::string_view cell : Split(Trim(source), separator_)) cells.emplace_back(cell);
  }
  cells.resize(std::max(cells.size(), columns));
  if (separator_ == 0) cells.back() = Trim(source);
  for (size_t i = columns; i < cells.size(); ++i) cells[columns - 1] += separator_ + cells[i];
  cells.resize(columns);
  return cells;
}

std::vector<std::string> Rows::ColumnNames() const {
  std::vector<std::string> names = header_;
  std::set<std::string> known;
  for (size_t i = 0; separator_ == 0 && i < size(); ++i) {
    const Row row = At(i);
    if (!row.cells.is_object()) continue;
    for (const auto& cell : row.cells.items()) {
      if (known.insert(cell.key()).second) names.push_back(cell.key());
    }
  }
  return names;
}

void RemoveMarkdownFence(std::string& text) {
  if (re2::RE2::Replace(&text, R"(^(\s*)```\w*)", R"(\1)")) {
    re2::RE2::Replace(&text, R"(\n```\s*$)", "");
  }
}

std::string ColumnKey(std::string_view name) {
  std::string key = LowerCase(name);
  std::erase_if(key, [](char c) { return c == ' ' || c == '\n' || c == '_' || c == '-'; });
  return ContainsAny(key, {"\u00A0"}) ? absl::StrReplaceAll(key, {{"\u00A0", ""}}) : key;
}

}  // namespace decentd::evaluation
