#include "node/documents/office/workbook.h"

#include <re2/re2.h>

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"
#include "node/documents/office/office.h"
#include "node/documents/office/prose.h"
#include "node/text/encoding.h"
#include "node/text/text.h"

namespace decentd::office {
namespace {

constexpr size_t kMaxSheets = 10'000, kMaxFormats = 5'000, kMaxStrings = 10'000'000;

// Leaves out the phonetic guides of Japanese. "_x000D_" is a code unit of UTF-16.
std::string StringOf(const Element& item) {
  static const re2::RE2 escapes("(?s)(.*?)((?:_x[[:xdigit:]]{4}_)+)");
  std::string text = item.children.empty() ? item.text : item["t"].text;
  for (const Element& run : item.children) {
    if (run.name != "r") continue;
    // "CO2" and "m2" are clear without a mark, and can be names of columns.
    const bool in_word = !run["rPr"]["strike"] && !text.empty() && absl::ascii_isalpha(text.back());
    text += in_word ? run["t"].text : StyledText(run["rPr"], run["t"].text);
  }
  if (text.find("_x") == text.npos) return text;
  re2::StringPiece rest(text);
  std::string out, before, units;
  while (re2::RE2::Consume(&rest, escapes, &before, &units)) {
    const std::string hex = absl::StrReplaceAll(units, {{"_", ""}, {"x", ""}});
    Append(out, before, ToUtf8(absl::HexStringToBytes("FEFF" + hex)).value_or(units));
  }
  return Concat(out, rest);
}

// From 1, as in "AB7". 0 without letters.
size_t ColumnOf(std::string_view reference) {
  size_t column = 0;
  for (const char c : reference.substr(0, 4)) {
    if (c >= 'A') column = 26 * column + static_cast<size_t>(c & 31);
  }
  return column;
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
    string_starts_.push_back(strings_.append(StringOf(item)).size());
    CheckLimit(strings_.size(), kMaxTableBytes, "bytes of text");
    CheckLimit(string_starts_.size(), kMaxStrings, "texts");
  });
  ReadFormats(PartOfKind(links, "styles"));
}

void Workbook::ReadFormats(const std::string& part) {
  std::vector<bool> fonts;  // whether each is struck out
  package_.Read(part, {"numFmts", "fonts", "cellXfs"}, [&](const Element& list) {
    if (list.name == "cellXfs") styles_.clear(), struck_.clear();
    for (const Element& stored : list.children) {
      const auto& fallback = stored["Fallback"].children;
      const Element& item = fallback.empty() ? stored : fallback.front();
      if (list.name == "fonts") {
        fonts.push_back(item["strike"] && item["strike"].Flag("val", true));
        continue;
      }
      const size_t id = item.Number("numFmtId"), font = item.Number("fontId");
      if (list.name == "cellXfs") struck_.push_back(font < fonts.size() && fonts[font]);
      const std::string_view code = item.Get("formatCode");
      const auto entry = formats_.try_emplace(id, code.empty() ? BuiltInFormat(id) : code).first;
      if (list.name == "cellXfs") styles_.push_back(&entry->second);
      CheckLimit(formats_.size(), kMaxFormats, "formats of numbers");
    }
  });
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
  return style < styles_.size() ? styles_[style]->Show(value, from_1904_)
                                : NumberFormat().Show(value);
}

// A row or a cell without a reference follows the one before it.
void Workbook::FillRow(const Sheet& sheet, const Element& stored, Row& row) {
  row = {stored.Number("r", row.number + 1), stored.Flag("hidden")};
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
    // Runs with their own marks override the cell's font.
    if (const size_t style = cell.Number("s"); style < struck_.size() && struck_[style] &&
                                               !IsBlank(text) &&
                                               !ContainsAny(text, {"[struck out: "})) {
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

void Workbook::ReadRows(const Sheet& sheet, const std::function<void(const Row&)>& visit) {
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
          visit(row);
        } else if (element.name == "mergeCell") {
          package_.Warn("merged_cells", "has merged cells, whose text is only in their first cell",
                        PlaceIn(sheet, element.Get("ref")));
        } else if (element.name == "cols") {
          for (const Element& column : element.children) {
            if (!column.Flag("hidden")) continue;
            package_.Warn("hidden_content", "has hidden columns, which are read too",
                          PlaceIn(sheet, "column " + column.Get("min")));
          }
        } else {
          package_.Warn("unread_content", kHasObjects, sheet.name);
        }
      });
}

std::string Workbook::Text() {
  std::string text;
  bool has_cells = false;
  for (const Sheet& sheet : sheets_) {
    AddText(text, Concat(text.empty() ? "" : "\n", "[Sheet \"", sheet.name, "\"",
                         sheet.hidden ? ", hidden" : "", "]\n"));
    if (sheet.hidden) {
      package_.Warn("hidden_content", "has hidden sheets, which are read too", sheet.name);
    }
    ReadRows(sheet, [&](const Row& row) {
      has_cells = true;
      AddText(text, Concat(row.number, row.hidden ? " (hidden) " : " ", TableLine(row.cells)));
    });
    Links links = package_.LinksOf(sheet.part);
    package_.Read(links.empty() ? "" : sheet.part, {"hyperlink"}, [&](const Element& link) {
      const std::string &address = links[link.Get(":id")].address, &anchor = link.Get("location");
      if (address.empty()) return;
      AddText(text, Concat("[Link on ", link.Get("ref"), ": ", address, anchor.empty() ? "" : "#",
                           anchor, "]\n"));
    });
    package_.Read(PartOfKind(links, "comments"), {"comment"}, [&](const Element& note) {
      package_.Warn("hidden_content", kHasComments, PlaceIn(sheet, note.Get("ref")));
      AddText(text, Concat("[Comment on ", note.Get("ref"), ": ", StringOf(note["text"]), "]\n"));
    });
    AddText(text, DrawingText(package_, PartOfKind(links, "drawing"), sheet.name));
  }
  return has_cells ? text : "";
}

}  // namespace decentd::office
