#include "node/questions/documents/office/workbook_writer.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <utility>

#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/questions/documents/office/number_format.h"
#include "node/questions/documents/office/package.h"

namespace decentd::office {
namespace {

constexpr char kSchemas[] = "http://schemas.openxmlformats.org/";
constexpr char kSheetSchema[] = "spreadsheetml/2006/main";
constexpr unsigned kHeaderColour = 0xE7E6E6;
constexpr size_t kMaxCellUnits = 32'767, kMaxColumnWidth = 60;

std::string ColumnLetters(size_t index) {
  return (index < 26 ? "" : ColumnLetters(index / 26 - 1)) + static_cast<char>('A' + index % 26);
}

template <class... Parts>
std::string PartXml(const char* root, const char* schema, const Parts&... content) {
  return Concat(R"(<?xml version="1.0" encoding="UTF-8" standalone="yes"?><)", root, " xmlns=\"",
                kSchemas, schema, "\">", content..., "</", root, ">");
}

// The space that a text needs in a column of at most kMaxColumnWidth characters.
struct TextExtent {
  size_t width = 0, lines = 0;
};

TextExtent ExtentOf(std::string_view text) {
  TextExtent extent;
  for (const std::string_view line : Split(text, '\n')) {
    size_t width = 0;
    for (const unsigned char byte : line) {
      if ((byte & 0xC0) != 0x80) ++width;
      if (byte >= 0xE3) ++width;  // from U+3000, most characters are twice as wide
    }
    extent.width = std::max(extent.width, width);
    extent.lines += std::max<size_t>(1, (width + kMaxColumnWidth - 1) / kMaxColumnWidth);
  }
  return extent;
}

// LibreOffice 7.4 does not fit the rows of a file that it opens. Without `customHeight`, a
// spreadsheet can still correct this estimate.
std::string HeightAttribute(size_t lines) {
  constexpr size_t kLinePoints = 15, kMaxRowPoints = 409;
  if (lines <= 1) return "";
  return Concat(" ht=\"", std::min(lines * kLinePoints, kMaxRowPoints), "\"");
}

struct CellStyle {
  CellFormat format{};
  unsigned colour = 0;  // 0: none
  bool bold = false, wraps = false;
  bool clips = false;  // otherwise, a long text covers the empty cells beside it

  friend auto operator<=>(const CellStyle&, const CellStyle&) = default;
};

// A list of XML elements, to which cells and styles refer by position.
class DistinctElements {
 public:
  size_t PositionOf(const std::string& element) {
    const auto [entry, is_new] = positions_.emplace(element, positions_.size());
    if (is_new) xml_ += element;
    return entry->second;
  }
  const std::string& xml() const { return xml_; }

 private:
  std::map<std::string, size_t> positions_;
  std::string xml_;
};

// Collects the styles that the cells use.
class StyleSheet {
 public:
  StyleSheet() {
    // Excel reserves the first two fills, and the first style is the default.
    fills_.PositionOf(R"(<fill><patternFill patternType="none"/></fill>)");
    fills_.PositionOf(R"(<fill><patternFill patternType="gray125"/></fill>)");
    PositionOf({});
  }

  size_t PositionOf(const CellStyle& style) {
    const auto [entry, is_new] = positions_.try_emplace(style, positions_.size());
    if (is_new) {
      styles_ += absl::StrFormat(
          R"(<xf numFmtId="%d" fontId="%d" fillId="%d" borderId="0" xfId="0" applyFont="1" )"
          R"(applyNumberFormat="1" applyFill="1" applyAlignment="1">)"
          R"(<alignment horizontal="%s" vertical="top" wrapText="%d"/></xf>)",
          FormatId(style.format), FontId(style), FillId(style.colour),
          style.clips ? "fill" : "general", style.wraps);
    }
    return entry->second;
  }

  std::string Xml() const {
    return PartXml(
        "styleSheet", kSheetSchema, "<numFmts>", codes_, "</numFmts><fonts>", fonts_.xml(),
        "</fonts><fills>", fills_.xml(),
        "</fills><borders><border><left/><right/><top/><bottom/><diagonal/></border></borders>"
        R"(<cellStyleXfs><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>)",
        "<cellXfs>", styles_,
        R"(</cellXfs><cellStyles><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles>)");
  }

 private:
  size_t FormatId(const CellFormat& format) {
    constexpr size_t kFirstOwnId = 164;
    if (format.code.empty()) return format.built_in < kFirstOwnId ? format.built_in : 0;
    const auto [entry, is_new] = code_ids_.emplace(format.code, kFirstOwnId + code_ids_.size());
    if (is_new) {
      Append(codes_, "<numFmt numFmtId=\"", entry->second, "\" formatCode=\"", XmlText(format.code),
             "\"/>");
    }
    return entry->second;
  }

  size_t FontId(const CellStyle& style) {
    const std::string& symbols = style.format.symbol_font;
    std::string font = "<font>";
    if (style.bold) font += "<b/>";
    if (style.format.struck) font += "<strike/>";
    Append(font, R"(<sz val="11"/><name val=")", symbols.empty() ? "Calibri" : XmlText(symbols),
           R"("/><family val="2"/></font>)");
    return fonts_.PositionOf(font);
  }

  size_t FillId(unsigned colour) {
    if (colour == 0) return 0;
    return fills_.PositionOf(absl::StrFormat(
        R"(<fill><patternFill patternType="solid"><fgColor rgb="FF%06X"/></patternFill></fill>)",
        colour));
  }

  std::map<CellStyle, size_t> positions_;
  std::map<std::string, size_t> code_ids_;
  DistinctElements fonts_, fills_;
  std::string styles_, codes_;
};

std::string CellXml(const SheetCell& cell, size_t column, size_t row, size_t style) {
  std::string xml = Concat("<c r=\"", ColumnLetters(column), row, "\" s=\"", style, "\"");
  if (cell.type == SheetCell::Type::kEmpty) {
    xml += "/>";
  } else if (cell.type != SheetCell::Type::kText) {
    const std::string type(1, static_cast<char>(cell.type));
    Append(xml, " t=\"", type, "\"><v>", XmlText(cell.value), "</v></c>");
  } else if (cell.runs.empty()) {
    Append(xml, R"( t="inlineStr"><is><t xml:space="preserve">)", XmlText(cell.value),
           "</t></is></c>");
  } else {
    Append(xml, R"( t="inlineStr"><is>)", cell.runs, "</is></c>");
  }
  return xml;
}

// Writes the XML of the table into a file, because it is several times as large as the table.
class SheetWriter {
 public:
  SheetWriter(const NewSheet& table, StyleSheet& styles, std::vector<DocumentWarning>& warnings)
      : table_(table), styles_(styles), warnings_(warnings), widths_(table.header.size()) {}

  absl::Status WriteTo(FILE* file) {
    bool written = file != nullptr;
    const auto put = [&](const std::string& xml) {
      written = written && std::fwrite(xml.data(), 1, xml.size(), file) == xml.size();
    };
    put(Beginning());
    put(RowXml(table_.header, 1));
    for (size_t row = 0; row < table_.rows; ++row) {
      absl::StatusOr<SheetRow> cells = table_.cells_of(row);
      if (!cells.ok()) return cells.status();
      put(RowXml(*std::move(cells), row + 2));
    }
    put(Concat("</sheetData><autoFilter ref=\"", Range(), "\"/>", Validation(), "</worksheet>"));
    written = written && std::fseek(file, 0, SEEK_SET) == 0;
    put(Beginning());
    if (written && std::fseek(file, 0, SEEK_SET) == 0) return absl::OkStatus();
    return absl::UnavailableError("cannot write a temporary file; free some space in /tmp");
  }

 private:
  std::string Range() const {
    return Concat("A1:", ColumnLetters(widths_.size() - 1), table_.rows + 1);
  }

  bool IsHidden(size_t column) const {
    return column < table_.hidden_columns.size() && table_.hidden_columns[column];
  }

  // Its length is fixed, so that it can be written again when the widths are known.
  std::string Beginning() const {
    constexpr size_t kFilterButton = 4;
    static_assert(kMaxColumnWidth + kFilterButton < 100);
    std::string xml =
        Concat(R"(<?xml version="1.0" encoding="UTF-8" standalone="yes"?><worksheet xmlns=")",
               kSchemas, kSheetSchema, R"("><dimension ref=")", Range(),
               R"("/><sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" )"
               R"(activePane="bottomLeft" state="frozen"/></sheetView></sheetViews><cols>)");
    for (size_t i = 0; i < widths_.size(); ++i) {
      xml += absl::StrFormat(R"(<col min="%d" max="%d" width="%02d" hidden="%d" customWidth="1"/>)",
                             i + 1, i + 1, std::min(widths_[i], kMaxColumnWidth) + kFilterButton,
                             IsHidden(i));
    }
    return xml + "</cols><sheetData>";
  }

  std::string RowXml(SheetRow cells, size_t row) {
    std::string xml;
    size_t lines = 1;
    for (size_t column = 0; column < widths_.size(); ++column) {
      SheetCell& cell = cells.at(column);
      if (cell.type == SheetCell::Type::kEmpty && cell.format == CellFormat()) continue;
      if (CutToCell(cell.value)) {
        cell.runs.clear();
        WarnOfCut(row);
      }
      // A long id would push the columns behind it off the screen.
      const bool is_id = cell.value.size() > kMaxColumnWidth &&
                         cell.value.find_first_not_of("0123456789abcdef") == std::string::npos;
      const bool clipped = is_id || (row > 1 && table_.narrow_columns.contains(column));
      const TextExtent extent = clipped ? TextExtent() : ExtentOf(ShownText(cell));
      widths_[column] = std::max(widths_[column], extent.width);
      CellStyle style{.format = cell.format,
                      .wraps = cell.type == SheetCell::Type::kText && !clipped,
                      .clips = row > 1 && table_.narrow_columns.contains(column)};
      if (style.wraps && !IsHidden(column)) lines = std::max(lines, extent.lines);
      if (row == 1) {
        style.bold = true;
        style.colour = kHeaderColour;
      } else if (column == table_.coloured_column && table_.colours.contains(cell.value)) {
        style.colour = table_.colours.at(cell.value);
      }
      xml += CellXml(cell, column, row, styles_.PositionOf(style));
    }
    return Concat("<row r=\"", row, "\"", HeightAttribute(lines), ">", xml, "</row>");
  }

  // In a column that is too narrow, a number shows as ###.
  std::string ShownText(const SheetCell& cell) {
    if (cell.type != SheetCell::Type::kNumber) return cell.value;
    std::string code = cell.format.code;
    if (code.empty()) code = BuiltInFormat(cell.format.built_in);
    return formats_.try_emplace(code, code).first->second.Show(cell.value);
  }

  void WarnOfCut(size_t row) {
    if (!warnings_.empty()) return;
    warnings_.push_back({"cut_cells", Concat("has cells that are cut to ", kMaxCellUnits,
                                             " characters, first in row ", row)});
  }

  std::string Validation() const {
    const NewSheet::Choices& choices = table_.choices;
    if (choices.texts.empty()) return "";
    const std::string column = ColumnLetters(choices.column);
    return absl::StrFormat(
        R"(<dataValidations count="1"><dataValidation type="list" allowBlank="1" )"
        R"(showErrorMessage="%d" sqref="%s2:%s%d"><formula1>Labels!$A$1:$A$%d</formula1>)"
        "</dataValidation></dataValidations>",
        choices.exclusive, column, column, table_.rows + 1, choices.texts.size());
  }

  const NewSheet& table_;
  StyleSheet& styles_;
  std::vector<DocumentWarning>& warnings_;
  std::vector<size_t> widths_;
  std::map<std::string, NumberFormat> formats_;  // by code
};

// A list inside the validation could have neither commas nor more than 255 characters.
std::string ChoicesXml(const std::vector<std::string>& texts) {
  std::string rows;
  for (size_t row = 1; row <= texts.size(); ++row) {
    Append(rows, "<row r=\"", row, "\">", CellXml(TextCell(texts[row - 1]), 0, row, 0), "</row>");
  }
  return PartXml("worksheet", kSheetSchema, "<sheetData>", rows, "</sheetData>");
}

}  // namespace

// Excel counts code units of UTF-16.
bool CutToCell(std::string& text) {
  for (size_t i = 0, units = 0; text.size() > kMaxCellUnits && i < text.size();) {
    const size_t length = std::max<size_t>(1, Utf8CharacterLength({&text[i], text.size() - i}));
    units += length == 4 ? 2 : 1;
    if (units > kMaxCellUnits) {
      text.resize(i);
      return true;
    }
    i += length;
  }
  return false;
}

absl::StatusOr<Document> WriteWorkbook(const NewSheet& sheet) {
  Document out{"application/zip", ""};
  StyleSheet styles;
  const std::unique_ptr<FILE, int (*)(FILE*)> cells(std::tmpfile(), std::fclose);
  const absl::Status written = SheetWriter(sheet, styles, out.warnings).WriteTo(cells.get());
  if (!written.ok()) return written;
  const std::string kinds = Concat(kSchemas, "officeDocument/2006/relationships");
  const auto link = [&](int id, const char* kind, const char* part) {
    return absl::StrFormat(R"(<Relationship Id="rId%d" Type="%s/%s" Target="%s.xml"/>)", id, kinds,
                           kind, part);
  };
  const auto links = [](const std::string& list) {
    return PartXml("Relationships", "package/2006/relationships", list);
  };
  const auto type = [](const char* part, const char* kind) {
    return Concat("<Override PartName=\"/xl/", part, R"(.xml" ContentType="application/)",
                  "vnd.openxmlformats-officedocument.spreadsheetml.", kind, "+xml\"/>");
  };
  const std::string types = PartXml(
      "Types", "package/2006/content-types",
      R"(<Default Extension="xml" ContentType="application/xml"/><Default Extension="rels" )"
      R"(ContentType="application/vnd.openxmlformats-package.relationships+xml"/>)",
      type("workbook", "sheet.main"), type("worksheets/sheet1", "worksheet"),
      type("worksheets/sheet2", "worksheet"), type("styles", "styles"));
  const std::string workbook = PartXml(
      "workbook", kSheetSchema, "<workbookPr date1904=\"", int{sheet.from_1904},
      R"("/><bookViews><workbookView/></bookViews><sheets xmlns:r=")", kinds, R"("><sheet name=")",
      kNewSheetName, R"(" sheetId="1" r:id="rId1"/>)",
      R"(<sheet name="Labels" sheetId="2" state="hidden" r:id="rId3"/></sheets><definedNames>)",
      R"(<definedName name="_xlnm._FilterDatabase" localSheetId="0" hidden="1">)", kNewSheetName,
      "!$A$1:$", ColumnLetters(sheet.header.size() - 1), "$", sheet.rows + 1,
      "</definedName></definedNames>");
  out.content =
      Packed({{"[Content_Types].xml", types},
              {"_rels/.rels", links(link(1, "officeDocument", "xl/workbook"))},
              {"xl/workbook.xml", workbook},
              {"xl/_rels/workbook.xml.rels",
               links(link(1, "worksheet", "worksheets/sheet1") + link(2, "styles", "styles") +
                     link(3, "worksheet", "worksheets/sheet2"))},
              {"xl/styles.xml", styles.Xml()},
              {"xl/worksheets/sheet1.xml", "", cells.get()},
              {"xl/worksheets/sheet2.xml", ChoicesXml(sheet.choices.texts)}});
  if (out.content.empty()) return absl::ResourceExhaustedError("cannot pack the workbook; use CSV");
  return out;
}

}  // namespace decentd::office
