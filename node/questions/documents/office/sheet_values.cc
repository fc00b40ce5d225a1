#include "node/questions/documents/office/sheet_values.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/questions/documents/office/office.h"
#include "node/questions/documents/office/package.h"

namespace decentd::office {

SheetCell TextCell(std::string text) {
  if (text.empty()) return {};
  return {SheetCell::Type::kText, std::move(text)};
}

// XML lacks most control characters. Readers decode "_x0001_", so such a text needs an escape too.
std::string XmlText(std::string_view rest) {
  static const re2::RE2 escape("^_x[[:xdigit:]]{4}");
  std::string xml;
  for (; !rest.empty(); rest.remove_prefix(1)) {
    const auto byte = static_cast<unsigned char>(rest[0]);
    if (byte == '<' || byte == '>' || byte == '&' || byte == '"' || byte == '\r') {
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

// A row that is out of order follows the one before it, as in the text of ReadSheet.
void SheetValues::BeginRow(size_t number) {
  first_entries_.resize(std::max(number, first_entries_.size() + 1), entries_.size());
}

void SheetValues::Add(size_t column, const SheetCell& cell, size_t style) {
  entries_.push_back({static_cast<uint32_t>(texts_.size()),
                      static_cast<uint32_t>(cell.value.size()),
                      static_cast<uint32_t>(cell.runs.size()), static_cast<uint32_t>(style),
                      static_cast<uint16_t>(column), cell.type});
  Append(texts_, cell.value, cell.runs);
  // Stored numbers and runs are longer than their shown text.
  CheckLimit(texts_.size(), 4 * kMaxTableBytes, "bytes of values");
}

SheetRow SheetValues::Row(size_t number, size_t columns) const {
  SheetRow row(columns);
  if (number == 0 || number > first_entries_.size()) return row;
  const size_t end = number < first_entries_.size() ? first_entries_[number] : entries_.size();
  for (size_t i = first_entries_[number - 1]; i < end; ++i) {
    const Entry& entry = entries_[i];
    if (entry.column >= columns) continue;
    SheetCell& cell = row[entry.column];
    cell.type = entry.type;
    cell.value = texts_.substr(entry.offset, entry.value_bytes);
    cell.runs = texts_.substr(entry.offset + entry.value_bytes, entry.runs_bytes);
    if (entry.style < formats.size()) cell.format = formats[entry.style];
  }
  return row;
}

SheetRow SheetValues::TakeRow() {
  size_t columns = 0;
  for (const Entry& entry : entries_) columns = std::max(columns, size_t{entry.column} + 1);
  SheetRow row = Row(first_entries_.size(), columns);
  entries_.clear();
  texts_.clear();
  return row;
}

}  // namespace decentd::office
