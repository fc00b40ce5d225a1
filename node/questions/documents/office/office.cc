#include "node/questions/documents/office/office.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "node/questions/documents/csv.h"
#include "node/questions/documents/office/prose.h"
#include "node/questions/documents/office/workbook.h"

namespace decentd {
namespace {

using office::Package;
using office::Workbook;

// With a password, Office stores the archive as a stream in a container of its older formats.
bool IsEncryptedOffice(std::string_view bytes) {
  using namespace std::string_view_literals;
  return bytes.starts_with("\xD0\xCF\x11\xE0") &&
         bytes.find("E\0n\0c\0r\0y\0p\0t\0e\0d\0P\0a\0c\0k\0a\0g\0e"sv) != bytes.npos;
}

// `read` receives the main part, and the name of its root.
template <class Reader>
absl::StatusOr<Document> WithPackage(std::string_view bytes, std::function<bool()> cancelled,
                                     Reader read) try {
  if (IsEncryptedOffice(bytes)) return absl::PermissionDeniedError(kHasPassword);
  Package package(bytes, std::move(cancelled));
  const std::string part = office::PartOfKind(package.LinksOf(""), "officeDocument");
  const std::string kind = part.ends_with(".bin") ? "" : package.Read(part, {}, {}).name;
  absl::StatusOr<Document> document = read(package, part, kind);
  if (document.ok()) document->warnings = package.warnings();
  return document;
} catch (const office::Unreadable& unreadable) {
  return unreadable.status;
}

// `text`: all that the program shows of `package`.
absl::StatusOr<Document> ShownDocument(const Package& package, const char* type, std::string text) {
  if (text.empty()) {
    return absl::FailedPreconditionError(
        package.has_left_out() ? "has only hidden text; unhide the parts that models should read"
                               : "has no text; send pictures separately");
  }
  if (package.has_left_out()) office::AddText(text, "[Hidden parts of this file are left out.]\n");
  return Document{Concat("application/vnd.openxmlformats-officedocument.", type), std::move(text)};
}

std::string SheetAsCsv(Workbook& workbook, const Workbook::Sheet& sheet,
                       office::SheetValues* values) {
  std::string text;
  size_t records = 0;
  workbook.ReadRows(sheet, values, [&](const Workbook::Row& row) {
    while (++records < row.number) text += '\n';
    for (const std::string& cell : row.cells) {
      Append(text, cell.empty() ? cell : QuotedCsvCell(cell), ",");
    }
    text.back() = '\n';
    office::CheckLimit(text.size(), kMaxTableBytes, "bytes of text");
  });
  return text;
}

absl::StatusOr<Document> ChosenSheet(Package& package, Workbook workbook, std::string wanted,
                                     office::SheetValues* values) {
  const std::vector<Workbook::Sheet>& sheets = workbook.sheets();
  const auto is_wanted = [&](const Workbook::Sheet& sheet) {
    return wanted.empty() ? !sheet.hidden : LowerCase(Trim(sheet.name)) == LowerCase(Trim(wanted));
  };
  if (size_t position = 0; std::ranges::none_of(sheets, is_wanted) &&
                           ParseNumber(wanted, position) && position - 1 < sheets.size()) {
    wanted = sheets[position - 1].name;
  }
  std::vector<std::string> names;
  for (const auto& sheet : sheets) {
    names.push_back(Concat("\"", sheet.name, sheet.hidden ? "\" (hidden)" : "\""));
  }
  const std::string advice = "; --sheet chooses among " + OneLine(Join(names, ", "), 1000);
  for (const auto& sheet : sheets) {
    std::string text = is_wanted(sheet) ? SheetAsCsv(workbook, sheet, values) : "";
    if (text.empty()) continue;
    const office::Links links = package.LinksOf(sheet.part);
    package.Read(PartOfKind(links, "comments"), {"comment"}, [&](const office::Element& note) {
      package.Warn("unread_content", "has comments, which the models do not read",
                   OneLine(note.Get("ref"), 30));
    });
    if (std::ranges::any_of(links, [](const auto& link) { return !link.second.address.empty(); })) {
      package.Warn("unread_content", "has links, whose targets the models do not read");
    }
    if (wanted.empty() && sheets.size() > 1) {
      package.Warn("unread_content", Concat("is read from its sheet \"", sheet.name, "\"", advice));
    }
    return Document{"text/csv", std::move(text)};
  }
  return InvalidArgument("has no ", wanted.empty() ? "visible sheet" : "sheet " + wanted,
                         " with cells", advice);
}

}  // namespace

bool MayBeOffice(std::string_view bytes) {
  return bytes.starts_with("PK\3\4") || IsEncryptedOffice(bytes);
}

absl::StatusOr<Document> ReadOffice(std::string_view bytes, std::function<bool()> cancelled) {
  const auto read = [](Package& package, const std::string& part,
                       const std::string& kind) -> absl::StatusOr<Document> {
    if (kind == "document")
      return ShownDocument(package, "wordprocessingml.document", WordText(package, part));
    if (kind == "workbook")
      return ShownDocument(package, "spreadsheetml.sheet", Workbook(package, part).Text());
    if (kind != "presentation") return UnsupportedFormat("OpenDocument, XLSB, EPUB or ZIP");
    return ShownDocument(package, "presentationml.presentation", SlidesText(package, part));
  };
  return WithPackage(bytes, std::move(cancelled), read);
}

absl::StatusOr<Document> ReadSheet(std::string_view bytes, const std::string& sheet,
                                   office::SheetValues* values) {
  const auto read = [&](Package& package, const std::string& part,
                        const std::string& kind) -> absl::StatusOr<Document> {
    if (kind == "workbook") return ChosenSheet(package, Workbook(package, part), sheet, values);
    return InvalidArgument("is OpenDocument, XLSB, DOCX, PPTX or ZIP; unpack it, or save the ",
                           "table as XLSX or CSV");
  };
  return WithPackage(bytes, {}, read);
}

absl::StatusOr<std::vector<std::string>> VisitSheet(std::string_view bytes,
                                                    const std::string& preferred,
                                                    const SheetRowVisitor& visit) {
  std::vector<std::string> names;
  const auto read = [&](Package& package, const std::string& part,
                        const std::string& kind) -> absl::StatusOr<Document> {
    if (kind != "workbook") return InvalidArgument("is no workbook; save it as XLSX");
    Workbook workbook(package, part);
    std::vector<Workbook::Sheet> sheets = workbook.sheets();
    for (const Workbook::Sheet& sheet : sheets) names.push_back(sheet.name);
    std::ranges::stable_sort(sheets, {}, [&](const Workbook::Sheet& sheet) {
      return std::pair(sheet.name != preferred, sheet.hidden);
    });
    bool has_rows = false;
    office::SheetValues values;
    for (size_t i = 0; i < sheets.size() && !has_rows; ++i) {
      workbook.ReadRows(sheets[i], &values, [&](const Workbook::Row& row) {
        has_rows = true;
        visit(row.number, row.cells, values.TakeRow());
      });
    }
    return Document();
  };
  if (const auto done = WithPackage(bytes, {}, read); !done.ok()) return done.status();
  return names;
}

}  // namespace decentd
