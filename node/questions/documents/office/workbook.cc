#include "node/questions/documents/office/workbook.h"

#include <re2/re2.h>

#include <algorithm>
#include <boost/algorithm/hex.hpp>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "node/questions/documents/office/office.h"
#include "node/questions/documents/office/prose.h"
#include "node/questions/documents/office/shown_cells.h"
#include "node/questions/documents/office/symbol_fonts.h"

namespace decentd::office {
namespace {

constexpr size_t kMaxSheets = 10'000, kMaxFormats = 5'000, kMaxStrings = 10'000'000;
constexpr size_t kMaxStyles = 250'000, kMaxProperties = 100, kMaxCodeBytes = 1'025;
constexpr size_t kMaxHyperlinks = 200'000;
constexpr char kHasMergedCells[] = "has merged cells, whose text is only in their first cell";
constexpr char kHasSymbolCells[] =
    "has text in a font of symbols, which the models read as Latin letters";

// "_x000D_" is a code unit of UTF-16.
std::string WithoutEscapes(std::string text) {
  static const re2::RE2 escapes("(?s)(.*?)((?:_x[[:xdigit:]]{4}_)+)");
  if (text.find("_x") == text.npos) return text;
  re2::StringPiece rest(text);
  std::string out, before, units;
  while (re2::RE2::Consume(&rest, escapes, &before, &units)) {
    const std::string hex = absl::StrReplaceAll(units, {{"_", ""}, {"x", ""}});
    Append(out, before, ToUtf8(boost::algorithm::unhex("FEFF" + hex)).value_or(units));
  }
  return Concat(out, rest);
}

// Leaves out the phonetic guides of Japanese.
std::string StringOf(const Element& item) {
  std::string text = item.children.empty() ? item.text : item["t"].text;
  for (const Element& run : item.children) {
    if (run.name != "r") continue;
    // "CO2" and "m2" are clear without a mark, and can be names of columns.
    const bool in_word = !run["rPr"]["strike"] && !text.empty() && absl::ascii_isalpha(text.back());
    text += in_word ? run["t"].text : StyledText(run["rPr"], run["t"].text);
  }
  return WithoutEscapes(std::move(text));
}

bool HasFlag(const Element& font, const char* name) {
  return font[name] && font[name].Flag("val", true);
}

// The properties of a run that affect its meaning, as XML.
std::string MarksOf(const Element& font) {
  const std::string &name = font["rFont"].Get("val"), &place = font["vertAlign"].Get("val");
  std::string xml;
  if (IsSymbolFont(name)) Append(xml, "<rFont val=\"", XmlText(name), "\"/>");
  if (HasFlag(font, "strike")) xml += "<strike/>";
  if (place == "superscript" || place == "subscript")
    Append(xml, "<vertAlign val=\"", place, "\"/>");
  return xml;
}

bool HasMarks(const Element& item) {
  return std::ranges::any_of(item.children, [](const Element& run) {
    return run.name == "r" && !MarksOf(run["rPr"]).empty();
  });
}

SheetCell StoredString(const Element& item) {
  if (!HasMarks(item)) return {SheetCell::Type::kText, StringOf(item)};
  SheetCell cell{SheetCell::Type::kText};
  for (const Element& run : item.children) {
    if (run.name != "r" && run.name != "t") continue;
    const std::string text = WithoutEscapes(run.name == "t" ? run.text : run["t"].text);
    cell.value += text;
    Append(cell.runs, "<r><rPr>", MarksOf(run["rPr"]),
           R"(<sz val="11"/></rPr><t xml:space="preserve">)", XmlText(text), "</t></r>");
  }
  return cell;
}

// An entry of a list of styles can have a form for new programs, and one for all others.
const Element& EntryAt(const Element& list, size_t position) {
  static const Element absent;
  if (position >= list.children.size()) return absent;
  const auto& fallback = list.children[position]["Fallback"].children;
  return fallback.empty() ? list.children[position] : fallback.front();
}

// By default, a drawing shrinks with its cells. Its anchor counts them from 0, and can end at the
// edge of the next cell.
bool ShowsDrawing(const ShownCells& cells, const Element& anchor) {
  const std::string& behaviour = anchor.Get("editAs");
  if (!anchor["to"] || !(behaviour.empty() || behaviour == "twoCell")) return true;
  const auto number = [&](const char* corner, const char* name) {
    uint32_t value = 0;
    return ParseNumber(Trim(anchor[corner][name].text), value) ? size_t{value} : 0;
  };
  const size_t top = number("from", "row") + 1, left = number("from", "col") + 1;
  const size_t bottom = number("to", "row") + (number("to", "rowOff") > 0 ? 1 : 0);
  const size_t right = number("to", "col") + (number("to", "colOff") > 0 ? 1 : 0);
  return cells.Shows({top, left, std::max(top, bottom), std::max(left, right)});
}

std::string PlaceIn(const Workbook::Sheet& sheet, std::string_view place) {
  return Concat(OneLine(place, 30), " of \"", sheet.name, "\"");
}

}  // namespace

Workbook::Workbook(Package& package, const std::string& part) : package_(package) {
  Links links = package.LinksOf(part);
  package.Read(part, {"workbookPr", "sheet"}, [&](const Element& element) {
    from_1904_ |= element.Flag("date1904");
    if (element.name != "sheet" || element.Get(":id").empty()) return;
    if (!links.contains(element.Get(":id"))) ThrowDamaged("a sheet is missing");
    sheets_.push_back({OneLine(element.Get("name"), 200), links[element.Get(":id")].part,
                       LowerCase(element.Get("state")).ends_with("hidden")});
    CheckLimit(sheets_.size(), kMaxSheets, "sheets");
  });
  package.Read(PartOfKind(links, "sharedStrings"), {"si"}, [&](const Element& item) {
    if (HasMarks(item)) {
      marked_strings_[string_starts_.size() - 1] = StoredString(item);
      WarnOfSymbols(item);
    }
    string_starts_.push_back(strings_.append(StringOf(item)).size());
    CheckLimit(strings_.size(), kMaxTableBytes, "bytes of text");
    CheckLimit(string_starts_.size(), kMaxStrings, "texts");
  });
  ReadFormats(PartOfKind(links, "styles"));
}

void Workbook::WarnOfSymbols(const Element& item) {
  for (const Element& run : item.children) {
    if (run.name != "r" || !IsSymbolFont(run["rPr"]["rFont"].Get("val"))) continue;
    package_.Warn("unreadable_characters", kHasSymbolCells, OneLine(StringOf(item), 30));
    return;
  }
}

void Workbook::ReadFormats(const std::string& part) {
  std::map<std::string, Element> lists;
  package_.Read(part, {"numFmts", "fonts", "cellXfs"},
                [&](const Element& list) { lists[list.name] = list; });
  std::map<size_t, std::string> codes;
  for (size_t i = 0; const Element& format = EntryAt(lists["numFmts"], i); ++i) {
    codes.emplace(format.Number("numFmtId"), Utf8Prefix(format.Get("formatCode"), kMaxCodeBytes));
  }
  for (size_t i = 0; const Element& entry = EntryAt(lists["cellXfs"], i); ++i) {
    const size_t id = entry.Number("numFmtId");
    const std::string& code = codes[id];
    const Element& font = EntryAt(lists["fonts"], entry.Number("fontId"));
    CheckLimit(font.children.size(), kMaxProperties, "properties of a style");
    Style& style = styles_.emplace_back();
    style.shown = &formats_.try_emplace(id, code.empty() ? BuiltInFormat(id) : code).first->second;
    style.stored = {.built_in = id, .code = code, .struck = HasFlag(font, "strike")};
    if (const std::string& name = font["name"].Get("val"); IsSymbolFont(name))
      style.stored.symbol_font = name;
    CheckLimit(formats_.size(), kMaxFormats, "formats of numbers");
    CheckLimit(styles_.size(), kMaxStyles, "styles");
  }
}

std::string Workbook::Shown(const Element& cell) const {
  const std::string &type = cell.Get("t"), &value = cell["v"].text;
  if (value.empty()) return StringOf(cell["is"]);
  if (type == "s") {
    size_t i = 0;
    if (!ParseNumber(Trim(value), i) || i >= string_starts_.size() - 1) {
      ThrowDamaged("the text of a cell is missing");
    }
    return strings_.substr(string_starts_[i], string_starts_[i + 1] - string_starts_[i]);
  }
  if (type == "b") return value == "0" || value == "false" ? "FALSE" : "TRUE";
  if (!type.empty() && type != "n") return StringOf(cell["v"]);
  const size_t style = cell.Number("s");
  return style < styles_.size() ? styles_[style].shown->Show(value, from_1904_)
                                : NumberFormat().Show(value);
}

SheetCell Workbook::Stored(const Element& cell) const {
  using enum SheetCell::Type;
  const std::string &type = cell.Get("t"), &value = cell["v"].text;
  if (cell["is"] && (value.empty() || type == "inlineStr")) return StoredString(cell["is"]);
  if (value.empty()) return {};
  if (type.empty() || type == "n") return {kNumber, value};
  if (type == "b") return {kBoolean, Shown(cell) == "TRUE" ? "1" : "0"};
  if (type == "e") return {kError, value};
  if (type == "d") return {kIsoDate, value};
  if (size_t i = 0; type == "s" && ParseNumber(Trim(value), i) && marked_strings_.contains(i)) {
    return marked_strings_.at(i);
  }
  return {kText, Shown(cell)};
}

void Workbook::KeepValues(const Element& stored, const Row& row, SheetValues& values) const {
  values.BeginRow(row.number);
  size_t column = 0;
  for (const Element& cell : stored.children) {
    const size_t named = ColumnOf(cell.Get("r")), style = cell.Number("s");
    column = named > 0 ? named : column + 1;
    if (column <= kMaxSheetColumns) values.Add(column - 1, Stored(cell), style);
  }
}

void Workbook::ReadColumns(const Sheet& sheet, const Element& list, SheetValues* values) {
  for (const Element& range : list.children) {
    if (!IsHiddenLine(range)) continue;
    package_.Warn("hidden_content", "has hidden columns, which are read too",
                  PlaceIn(sheet, "column " + range.Get("min")));
    if (values == nullptr) continue;
    const size_t first = std::clamp<size_t>(range.Number("min"), 1, kMaxSheetColumns);
    const size_t last = std::clamp(range.Number("max"), first, kMaxSheetColumns);
    values->hidden_columns.resize(kMaxSheetColumns);
    std::fill_n(values->hidden_columns.begin() + first - 1, last - first + 1, true);
  }
}

// A row or a cell without a reference follows the one before it.
void Workbook::FillRow(const Sheet& sheet, const Element& stored, Row& row) {
  row = {stored.Number("r", row.number + 1), IsHiddenLine(stored)};
  CheckLimit(row.number, kMaxSheetRows, "rows");
  size_t column = 0, bytes = 0;
  for (const Element& cell : stored.children) {
    const size_t named = ColumnOf(cell.Get("r"));
    column = named > 0 ? named : column + 1;
    std::string text = Shown(cell);
    if (text.empty() && cell["f"] && cell["v"].text.empty() && cell.Get("t") != "str") {
      package_.Warn("unread_content",
                    "has formulas without stored results; save it with a spreadsheet",
                    PlaceIn(sheet, cell.Get("r")));
    }
    if (text.empty() && cell.Get("t") != "s" && !IsBlank(cell["v"].text) && cell["v"].text != "0") {
      package_.Warn("unread_content", "has numbers that their format hides, which are left out",
                    PlaceIn(sheet, Concat("row ", row.number)));
    }
    if (text.empty()) continue;
    static const CellFormat plain;
    const size_t style = cell.Number("s");
    const CellFormat& format = style < styles_.size() ? styles_[style].stored : plain;
    WarnOfSymbols(cell["is"]);
    if (!format.symbol_font.empty()) {
      package_.Warn("unreadable_characters", kHasSymbolCells,
                    PlaceIn(sheet, Concat("row ", row.number)));
    }
    // Runs with their own marks override the cell's font.
    if (format.struck && !IsBlank(text) && !ContainsAny(text, {"[struck out: "})) {
      text = Concat("[struck out: ", text, "]");
      package_.Warn("hidden_content", "has struck-out cells, which the models read with marks",
                    PlaceIn(sheet, Concat("row ", row.number)));
    }
    if (ContainsAny(cell["f"].text, {"HYPERLINK("})) {
      package_.Warn("unread_content", "has links in formulas, whose targets are left out",
                    PlaceIn(sheet, Concat("row ", row.number)));
    }
    CheckLimit(column, kMaxSheetColumns, "columns");
    CheckText(bytes += text.size());
    if (row.cells.size() < column) row.cells.resize(column);
    row.cells[column - 1] = std::move(text);
  }
}

void Workbook::ReadRows(const Sheet& sheet, SheetValues* values,
                        const std::function<void(const Row&)>& visit) {
  if (values != nullptr) {
    *values = {};
    values->from_1904 = from_1904_;
    for (const Style& style : styles_) values->formats.push_back(style.stored);
  }
  Row row;
  package_.Read(
      sheet.part, {"row", "cols", "mergeCell", "oleObjects", "controls"},
      [&](const Element& element) {
        if (element.name == "row") {
          FillRow(sheet, element, row);
          if (row.cells.empty()) return;
          if (row.hidden) {
            package_.Warn("hidden_content", "has hidden or filtered rows, which are read too",
                          PlaceIn(sheet, Concat("row ", row.number)));
          }
          if (values != nullptr) KeepValues(element, row, *values);
          visit(row);
        } else if (element.name == "mergeCell") {
          package_.Warn("merged_cells", kHasMergedCells, PlaceIn(sheet, element.Get("ref")));
        } else if (element.name == "cols") {
          ReadColumns(sheet, element, values);
        } else {
          package_.Warn("unread_content", kHasObjects, sheet.name);
        }
      });
}

void Workbook::ClearHiddenByFormat(const Sheet& sheet, const Element& stored, Row& row) {
  size_t column = 0;
  for (const Element& cell : stored.children) {
    const size_t named = ColumnOf(cell.Get("r")), style = cell.Number("s");
    column = named > 0 ? named : column + 1;
    const std::string &type = cell.Get("t"), &value = cell["v"].text;
    const bool has_text = column <= row.cells.size() && !row.cells[column - 1].empty();
    const bool is_number = (type.empty() || type == "n") && !IsBlank(value);
    const bool hides_text = style < styles_.size() && styles_[style].shown->hides_text();
    const bool is_hidden = is_number ? !has_text && value != "0" : has_text && hides_text;
    if (!is_hidden || type == "e") continue;  // no format applies to an error
    package_.LeaveOut("values in cells", PlaceIn(sheet, Concat("row ", row.number)));
    if (has_text) row.cells[column - 1].clear();
  }
}

std::string Workbook::SheetText(const Sheet& sheet, bool& has_cells) {
  ShownCells cells(package_, sheet.name);
  std::vector<Element> hyperlinks;
  // Merged ranges follow the rows, so they need a reading of their own.
  package_.Read(
      sheet.part, {"sheetFormatPr", "cols", "mergeCell", "hyperlink"}, [&](const Element& element) {
        if (element.name == "mergeCell") {
          package_.Warn("merged_cells", kHasMergedCells, PlaceIn(sheet, element.Get("ref")));
        }
        if (element.name != "hyperlink") return cells.AddLayout(element);
        if (element.Get(":id").empty()) return;
        hyperlinks.push_back(element);
        CheckLimit(hyperlinks.size(), kMaxHyperlinks, "links");
      });
  Row row;
  package_.Read(sheet.part, {"row", "oleObjects", "controls"}, [&](const Element& element) {
    if (element.name != "row") return package_.Warn("unread_content", kHasObjects, sheet.name);
    FillRow(sheet, element, row);
    ClearHiddenByFormat(sheet, element, row);
    cells.AddRow(row.number, row.hidden, std::move(row.cells));
  });
  std::string text = Concat("[Sheet \"", sheet.name, "\"]\n");
  for (const auto& [number, shown] : cells.TakeRows()) {
    has_cells = true;
    AddText(text, Concat(number, " ", TableLine(shown)));
  }
  const auto is_shown = [&](const Element& note, const char* parts) {
    if (cells.Shows(CellRange::Of(note.Get("ref")))) return true;
    package_.LeaveOut(parts, PlaceIn(sheet, note.Get("ref")));
    return false;
  };
  Links links = package_.LinksOf(sheet.part);
  for (const Element& link : hyperlinks) {
    const std::string &address = links[link.Get(":id")].address, &anchor = link.Get("location");
    if (address.empty() || !is_shown(link, "links")) continue;
    AddText(text, Concat("[Link on ", link.Get("ref"), ": ", address, anchor.empty() ? "" : "#",
                         anchor, "]\n"));
  }
  package_.Read(PartOfKind(links, "comments"), {"comment"}, [&](const Element& note) {
    if (!is_shown(note, "cells with comments")) return;
    package_.Warn("hidden_content", kHasComments, PlaceIn(sheet, note.Get("ref")));
    AddText(text, Concat("[Comment on ", note.Get("ref"), ": ", StringOf(note["text"]), "]\n"));
  });
  const auto shows = [&](const Element& anchor) { return ShowsDrawing(cells, anchor); };
  AddText(text, DrawingText(package_, PartOfKind(links, "drawing"), sheet.name, shows));
  return text;
}

std::string Workbook::Text() {
  std::string text;
  bool has_cells = false;
  for (const Sheet& sheet : sheets_) {
    if (sheet.hidden) {
      package_.LeaveOut("sheets", sheet.name);
      continue;
    }
    if (!text.empty()) text += '\n';
    AddText(text, SheetText(sheet, has_cells));
  }
  return has_cells ? text : "";
}

}  // namespace decentd::office
