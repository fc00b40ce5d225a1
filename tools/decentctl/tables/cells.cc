#include "tools/decentctl/tables/cells.h"

#include <algorithm>
#include <utility>

#include "node/base/json/exact_json.h"
#include "tools/decentctl/tables/python_value.h"
#include "tools/decentctl/tables/rows.h"

namespace decentd::evaluation {
namespace {

// The list or object that a text spells, or else the cell.
Json StructureOf(const Json& cell, bool exact = false) {
  if (!cell.is_string()) return cell;
  const std::string text = CellText(cell);
  if (text.find_first_of("[{") == std::string::npos) return cell;
  const auto parse = exact ? &ParseExactJson<Json> : &ParseJson<Json>;
  if (Json value = parse(text, {}); value.is_structured()) return value;
  if (Json value = parse(PythonAsJson(text), {}); value.is_structured()) return value;
  return cell;
}

[[noreturn]] void RejectNested(const std::string& text) {
  throw BadRow("a cell is not valid JSON; save nested columns as JSON Lines: ", OneLine(text, 40));
}

}  // namespace

Cells::Cells(const Json& row, const Texts& ignored) {
  if (!row.is_object()) return;
  for (const auto& member : row.items()) {
    std::string key = ColumnKey(member.key());
    if (std::ranges::count(ignored, key, ColumnKey) > 0) continue;
    const Json& value = member.value();
    const bool blank = value.is_string() && IsBlank(value.get_ref<const std::string&>());
    cells_.push_back({member.key(), std::move(key), blank ? Json() : value});
  }
  used_.resize(cells_.size());
}

Cell Cells::Take(const Texts& names, bool exact) {
  for (const std::string& name : names) {
    const std::string key = ColumnKey(name);
    for (size_t i = 0; i < cells_.size(); ++i) {
      const Cell& cell = cells_[i];
      Json value;
      if (key == cell.key) {
        if (!used_[i]) value = cell.value;
      } else if (key.starts_with(cell.key) && key[cell.key.size()] == '.') {
        Cells inner(StructureOf(cell.value, exact));
        value = inner.Take({key.substr(cell.key.size() + 1)}, exact).value;
      }
      if (value.is_null()) continue;
      used_[i] = true;
      return {cell.name, key, std::move(value)};
    }
  }
  return {};
}

std::vector<Cell> Cells::Unused() const {
  std::vector<Cell> unused;
  for (size_t i = 0; i < cells_.size(); ++i) {
    if (!used_[i]) unused.push_back(cells_[i]);
  }
  return unused;
}

Json Member(const Json& object, const Texts& names) { return Cells(object).Take(names).value; }

std::string CellText(const Json& cell) {
  if (cell.is_structured()) throw BadRow("expected a text, found ", OneLine(Dump(cell), 60));
  if (cell.is_null()) return "";
  return cell.is_string() ? std::string(Trim(cell.get_ref<const std::string&>())) : Dump(cell);
}

Texts CellTexts(const Json& cell) {
  Texts texts;
  for (const Json& item : cell) texts.push_back(CellText(item));
  return texts;
}

Json Unpacked(const Json& cell) {
  Json value = StructureOf(cell);
  const std::string text = value.is_string() ? CellText(value) : "";
  if (text.starts_with("{'") || text.starts_with("[{")) RejectNested(text);
  return value;
}

Json UnpackedList(const Json& cell) {
  Json value = Unpacked(cell);
  const std::string text = value.is_string() ? CellText(value) : "";
  if (text.starts_with('[') && text.ends_with(']')) RejectNested(text);
  return value;
}

}  // namespace decentd::evaluation
