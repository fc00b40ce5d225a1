// Reads DOCX, XLSX and PPTX. Errors are those of document.h. Thread-safe.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/questions/documents/document.h"
#include "node/questions/documents/office/sheet_values.h"

namespace decentd {

inline constexpr size_t kMaxTableBytes = 256 << 20;
// The limits of Excel.
inline constexpr size_t kMaxSheetRows = 1 << 20, kMaxSheetColumns = 1 << 14;

// Also true for other ZIP archives, and for an Office file with a password.
bool MayBeOffice(std::string_view bytes);

// The text that Word, Excel or PowerPoint shows, with a note if the file hides further parts.
absl::StatusOr<Document> ReadOffice(std::string_view bytes, std::function<bool()> cancelled = {});

// One sheet as CSV with commas, in which record N is row N. `sheet` is a name, a position from 1,
// or empty for the first visible sheet with cells. `values` receives the same cells as they are
// stored.
absl::StatusOr<Document> ReadSheet(std::string_view bytes, const std::string& sheet,
                                   office::SheetValues* values = nullptr);

// Visits the rows with cells of the sheet `preferred`, or else of the first visible one. Unlike
// ReadSheet, it keeps only one row in memory. Returns the names of all sheets.
using SheetRowVisitor = std::function<void(size_t number, const std::vector<std::string>& shown,
                                           const office::SheetRow& stored)>;
absl::StatusOr<std::vector<std::string>> VisitSheet(std::string_view bytes,
                                                    const std::string& preferred,
                                                    const SheetRowVisitor& visit);

}  // namespace decentd
