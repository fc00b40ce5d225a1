#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "node/documents/office/office.h"
#include "node/documents/office/package.h"
#include "node/text/text.h"

namespace decentd {
namespace {

constexpr char kSchemas[] = "http://schemas.openxmlformats.org/";
constexpr char kSheetSchema[] = "spreadsheetml/2006/main";
// The positions in StylesXml.
constexpr size_t kIdStyle = 0, kBodyStyle = 1, kHeaderStyle = 2, kFirstColourStyle = 3;
constexpr size_t kMaxCellUnits = 32'767, kMaxColumnWidth = 60;
// Excel keeps 15 digits. Long whole numbers are ids.
constexpr size_t kMaxNumberBytes = 15, kMaxWholeBytes = 11;
// For Abseil and for Excel. Their styles follow the colours. 01/02/2024 is ambiguous, and stays
// text.
constexpr const char* kDateForms[][2] = {{"%Y-%m-%d", R"(yyyy\-mm\-dd)"},
                                         {"%Y-%m-%d %H:%M", R"(yyyy\-mm\-dd hh:mm)"},
                                         {"%Y-%m-%d %H:%M:%S", R"(yyyy\-mm\-dd hh:mm:ss)"},
                                         {"%d.%m.%Y", R"(dd\.mm\.yyyy)"}};

// Excel counts code units of UTF-16. Returns whether the text was too long.
bool CutToCell(std::string& text) {
  for (size_t i = 0, units = 0; text.size() > kMaxCellUnits && i < text.size();) {
    const size_t length = std::max<size_t>(1, Utf8CharacterLength({&text[i], text.size() - i}));
    units += length == 4 ? 2 : 1;
    if (units > kMaxCellUnits) return text.resize(i), true;
    i += length;
  }
  return false;
}

// XML lacks most control characters. Readers decode "_x0001_", so such a text needs an escape too.
std::string XmlText(std::string_view rest) {
  static const re2::RE2 escape("^_x[[:xdigit:]]{4}");
  std::string xml;
  for (; !rest.empty(); rest.remove_prefix(1)) {
    const auto byte = static_cast<unsigned char>(rest[0]);
    if (byte == '<' || byte == '>' || byte == '&' || byte == '\r') {
      Append(xml, "&#", int{byte}, ";");
    } else if (byte == 0xEF && (rest.starts_with("\uFFFE") || rest.starts_with("\uFFFF"))) {
      xml += rest.starts_with("\uFFFE") ? "_xFFFE_" : "_xFFFF_";
      rest.remove_prefix(2);
    } else if ((byte < ' ' && byte != '\t' && byte != '\n') ||
               (byte == '_' && re2::RE2::PartialMatch({rest.data(), rest.size()}, escape))) {
      xml += absl::StrFormat("_x%04X_", byte);
    } else {
      xml += rest[0];
    }
  }
  return xml;
}

// The formats of dates, and then those of numbers, without and with groups of thousands.
std::vector<std::string> CellFormats() {
  std::vector<std::string> formats;
  for (const auto& form : kDateForms) formats.emplace_back(form[1]);
  for (size_t decimals = 0; decimals < kMaxNumberBytes; ++decimals) {
    for (const char* whole : {"0", "#,##0"}) {
      formats.push_back(Concat(whole, decimals > 0 ? "." : "", std::string(decimals, '0')));
    }
  }
  return formats;
}

// The position in CellFormats that shows the same text, and the number. A sum would skip a text.
std::optional<std::pair<size_t, double>> NumberInCell(std::string text, bool decimal_points) {
  static const re2::RE2 plain(R"(-?(?:0|[1-9]\d*|[1-9]\d{0,2}(?:,\d{3})+)(?:\.\d+)?)");
  const bool is_whole = !ContainsAny(text, {".", ","});
  if (!(is_whole || decimal_points) || !re2::RE2::FullMatch(text, plain)) return std::nullopt;
  const bool grouped = std::erase(text, ',') > 0;
  const size_t decimals = text.size() - 1 - std::min(text.find('.'), text.size() - 1);
  double number = 0;
  if (text.size() > (is_whole ? kMaxWholeBytes : kMaxNumberBytes) ||
      !absl::SimpleAtod(text, &number) || (number == 0 && text[0] == '-')) {
    return std::nullopt;
  }
  return std::pair(std::size(kDateForms) + 2 * decimals + grouped, number);
}

// The position in kDateForms, and Excel's number. Spreadsheets disagree before March 1900.
std::optional<std::pair<size_t, double>> DateInCell(const std::string& text) {
  absl::Time time;
  for (size_t i = 0; i < std::size(kDateForms) && text.size() < 20; ++i) {
    if (!absl::ParseTime(kDateForms[i][0], text, &time, nullptr)) continue;
    const double days = 25'569 + absl::ToDoubleHours(time - absl::UnixEpoch()) / 24;
    const bool same = absl::FormatTime(kDateForms[i][0], time, absl::UTCTimeZone()) == text;
    if (same && days >= 61 && days < 2'958'466) return std::pair(i, days);
  }
  return std::nullopt;
}

std::string ColumnLetters(size_t index) {
  return (index < 26 ? "" : ColumnLetters(index / 26 - 1)) + static_cast<char>('A' + index % 26);
}

template <class... Parts>
std::string PartXml(const char* root, const char* schema, const Parts&... content) {
  return Concat(R"(<?xml version="1.0" encoding="UTF-8" standalone="yes"?><)", root, " xmlns=\"",
                kSchemas, schema, "\">", content..., "</", root, ">");
}

absl::StatusOr<std::string> SheetXml(const NewSheet& table,
                                     std::vector<DocumentWarning>& warnings) {
  std::string rows, columns;
  std::vector<size_t> widths(table.header.size());
  for (size_t row = 1; row <= table.rows + 1; ++row) {
    auto cells = row == 1 ? table.header : table.cells_of(row - 2);
    if (!cells.ok()) return cells.status();
    Append(rows, "<row r=\"", row, "\">");
    for (size_t column = 0; column < widths.size(); ++column) {
      std::string& text = cells->at(column);
      if (text.empty()) continue;
      if (CutToCell(text) && warnings.empty()) {
        warnings.push_back({"cut_cells", Concat("has cells that are cut to ", kMaxCellUnits,
                                                " characters, first in row ", row)});
      }
      // A long id would push the columns behind it off the screen.
      const bool is_id =
          text.size() > kMaxColumnWidth && text.find_first_not_of("0123456789abcdef") == text.npos;
      if (!is_id) widths[column] = std::max(widths[column], std::min(text.size(), kMaxColumnWidth));
      size_t style = row == 1 ? kHeaderStyle : is_id ? kIdStyle : kBodyStyle;
      if (column == table.coloured_column && table.colours.contains(text)) {
        style = kFirstColourStyle + std::distance(table.colours.begin(), table.colours.find(text));
      }
      auto value = row > 1 ? DateInCell(text) : std::nullopt;
      if (row > 1 && !value) value = NumberInCell(text, table.decimal_points);
      if (value) style = kFirstColourStyle + table.colours.size() + value->first;
      Append(rows, "<c r=\"", ColumnLetters(column), row, "\" s=\"", style);
      if (value) {
        Append(rows, "\"><v>", absl::StrFormat("%.17g", value->second), "</v></c>");
      } else {
        Append(rows, R"(" t="inlineStr"><is><t xml:space="preserve">)", XmlText(text),
               "</t></is></c>");
      }
    }
    rows += "</row>";
  }
  for (size_t i = 0; i < widths.size(); ++i) {
    constexpr size_t kFilterButton = 4;
    columns += absl::StrFormat(R"(<col min="%d" max="%d" width="%d" customWidth="1"/>)", i + 1,
                               i + 1, widths[i] + kFilterButton);
  }
  const std::string range =
      Concat(" ref=\"A1:", ColumnLetters(widths.size() - 1), table.rows + 1, "\"/>");
  return PartXml("worksheet", kSheetSchema, "<dimension", range,
                 R"(<sheetViews><sheetView workbookViewId="0"><pane ySplit="1" topLeftCell="A2" )"
                 R"(activePane="bottomLeft" state="frozen"/></sheetView></sheetViews><cols>)",
                 columns, "</cols><sheetData>", rows, "</sheetData><autoFilter", range);
}

// Excel reserves the first two fills. Each further fill has the position of its style.
std::string StylesXml(const NewSheet& table) {
  std::vector<unsigned> colours = {0xE7E6E6};
  for (const auto& [text, colour] : table.colours) colours.push_back(colour);
  std::string fills, styles, forms;
  for (const unsigned colour : colours) {
    fills += absl::StrFormat(
        R"(<fill><patternFill patternType="solid"><fgColor rgb="FF%06X"/></patternFill></fill>)",
        colour);
  }
  for (size_t i = 0; i < kHeaderStyle + colours.size(); ++i) {
    styles += absl::StrFormat(
        R"(<xf numFmtId="0" fontId="%d" fillId="%d" borderId="0" xfId="0" applyFont="1" )"
        R"(applyFill="1" applyAlignment="1"><alignment vertical="top" wrapText="%d"/></xf>)",
        i == kHeaderStyle, i < kHeaderStyle ? 0 : i, i == kBodyStyle);
  }
  for (int id = 164; const std::string& form : CellFormats()) {  // lower ids are built in
    forms += absl::StrFormat(R"(<numFmt numFmtId="%d" formatCode="%s"/>)", id, form);
    Append(styles, R"(<xf numFmtId=")", id++, R"(" fontId="0" fillId="0" borderId="0" xfId="0" )",
           R"(applyNumberFormat="1" applyAlignment="1"><alignment vertical="top"/></xf>)");
  }
  const char* font = R"(<sz val="11"/><name val="Calibri"/><family val="2"/></font>)";
  return PartXml(
      "styleSheet", kSheetSchema, "<numFmts>", forms, "</numFmts><fonts><font>", font, "<font><b/>",
      font,
      R"(</fonts><fills><fill><patternFill patternType="none"/></fill>)"
      R"(<fill><patternFill patternType="gray125"/></fill>)",
      fills,
      "</fills><borders><border><left/><right/><top/><bottom/><diagonal/></border></borders>"
      R"(<cellStyleXfs><xf numFmtId="0" fontId="0" fillId="0" borderId="0"/></cellStyleXfs>)",
      "<cellXfs>", styles,
      R"(</cellXfs><cellStyles><cellStyle name="Normal" xfId="0" builtinId="0"/></cellStyles>)");
}

}  // namespace

absl::StatusOr<Document> WriteWorkbook(const NewSheet& sheet) {
  Document out{"application/zip", ""};
  const absl::StatusOr<std::string> cells = SheetXml(sheet, out.warnings);
  if (!cells.ok()) return cells.status();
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
      type("styles", "styles"));
  const std::string workbook = PartXml(
      "workbook", kSheetSchema,
      R"(<bookViews><workbookView/></bookViews><sheets><sheet name="Sheet1" sheetId="1" )",
      R"(r:id="rId1" xmlns:r=")", kinds, R"("/></sheets><definedNames>)",
      R"(<definedName name="_xlnm._FilterDatabase" localSheetId="0" hidden="1">Sheet1!$A$1:$)",
      ColumnLetters(sheet.header.size() - 1), "$", sheet.rows + 1, "</definedName></definedNames>");
  out.content = office::Packed(
      {{"[Content_Types].xml", types},
       {"_rels/.rels", links(link(1, "officeDocument", "xl/workbook"))},
       {"xl/workbook.xml", workbook},
       {"xl/_rels/workbook.xml.rels",
        links(link(1, "worksheet", "worksheets/sheet1") + link(2, "styles", "styles"))},
       {"xl/styles.xml", StylesXml(sheet)},
       {"xl/worksheets/sheet1.xml", *cells}});
  if (out.content.empty()) return absl::ResourceExhaustedError("cannot pack the workbook; use CSV");
  return out;
}

}  // namespace decentd
