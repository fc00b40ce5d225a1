// Reads DOCX, XLSX and PPTX, and writes XLSX. Errors are those of document.h. Thread-safe.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/documents/document.h"

namespace decentd {

inline constexpr size_t kMaxTableBytes = 256 << 20;
// The limits of Excel.
inline constexpr size_t kMaxSheetRows = 1 << 20, kMaxSheetColumns = 1 << 14;

// Also true for other ZIP archives, and for an Office file with a password.
bool MayBeOffice(std::string_view bytes);

absl::StatusOr<Document> ReadOffice(std::string_view bytes, std::function<bool()> cancelled = {});

// One sheet as CSV with commas, in which record N is row N. `sheet` is a name, a position from 1,
// or empty for the first visible sheet with cells.
absl::StatusOr<Document> ReadSheet(std::string_view bytes, const std::string& sheet);

struct NewSheet {
  std::vector<std::string> header{};
  size_t rows = 0;
  std::function<absl::StatusOr<std::vector<std::string>>(size_t row)> cells_of{};
  bool decimal_points = true;  // otherwise 1.234 can mean 1234, and stays a text
  size_t coloured_column = 0;
  std::map<std::string, unsigned> colours{};  // 0xRRGGBB by the cell's text
};

// The content is a workbook with a frozen header and a filter. Each cell is a text, or a number
// that looks the same, and never a formula.
absl::StatusOr<Document> WriteWorkbook(const NewSheet& sheet);

}  // namespace decentd
