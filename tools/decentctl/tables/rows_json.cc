// The rows of JSON Lines, and of a JSON document.
#include <re2/re2.h>
#include <map>
#include <utility>
#include "node/base/json/exact_json.h"
#include "node/base/text/text.h"
#include "tools/decentctl/tables/rows.h"

namespace decentd::evaluation {
namespace {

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

bool HasColumns(const nlohmann::json& object, const Rows::HeaderTest& is_header) {
  std::vector<std::string> names;
  for (const auto& member : object.items()) names.push_back(member.key());
  return is_header(names);
}

// The rows of {"Data": [ROW, ...]}, or of pandas' {"COLUMN": {"0": CELL, ...}}. Otherwise empty.
std::map<size_t, nlohmann::json> InnerRows(nlohmann::json object,
                                           const Rows::HeaderTest& is_header) {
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

}  // namespace

void Rows::FindJsonRows() {
  TextCursor in{text_};
  while (in.Skip(" \t\n[],"), !in.rest.empty()) {
    if (in.rest.starts_with('#') || in.rest.starts_with("//")) {
      in.Take(in.rest.find('\n'));
      continue;
    }
    const size_t line = in.line, offset = text_.size() - in.rest.size();
    places_.push_back({line, offset, in.Take(ObjectLength(in.rest)).size()});
  }
  by_position_ = size() > 1 && places_.front().line == places_.back().line;
  for (size_t i = 0; by_position_ && i < size(); ++i) places_[i].line = i + 1;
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
  by_position_ = true;
  for (const auto& [index, cells] : inner) {
    const std::string row = DumpExactJson(cells);
    places_.push_back({size() + 1, text_.size(), row.size()});
    text_ += row;
  }
}

Row Rows::JsonRow(size_t index) const {
  Row row{.line = places_[index].line, .json = std::string(Trim(Source(index)))};
  row.problem = MessageOf(ReadJson(row.json, row.cells, {.unique_names = true}));
  // The reader counts from the row's beginning.
  if (!re2::RE2::Replace(&row.problem, "^line 1, ", "")) {
    re2::RE2::Replace(&row.problem, "^line", "this row's line");
  }
  if (row.problem.empty() && !row.cells.is_object()) row.problem = "expected a JSON object";
  return row;
}

}  // namespace decentd::evaluation
