#include "node/questions/documents/csv.h"

#include <algorithm>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"

namespace decentd {

std::string_view TextCursor::Take(size_t bytes) {
  const std::string_view taken = rest.substr(0, bytes);
  rest.remove_prefix(taken.size());
  for (const char c : taken) line += c == '\n' ? 1 : 0;
  return taken;
}

std::optional<std::vector<std::string>> CsvRecord(TextCursor& in, const CsvStyle& style) {
  const std::string ends{style.separator, '\n'};
  std::vector<std::string> cells;
  bool valid = true;
  do {
    const std::string_view spaces = in.Take(in.rest.find_first_not_of(' '));
    std::string cell;
    const bool quoted = style.quotes && in.Consume('"');
    while (quoted) {
      cell += in.Take(in.rest.find('"'));
      valid &= in.Consume('"');
      if (!in.Consume('"')) break;
      cell += '"';
    }
    const std::string_view plain = in.Take(in.rest.find_first_of(ends));
    if (quoted && !IsBlank(plain)) {  // as in: "Hi" he said
      valid &= Concat(cell, plain).find_first_of(ends + '"') == std::string::npos;
      cell = Concat(spaces, "\"", cell, "\"", plain);
    }
    if (!quoted) Append(cell, spaces, plain);
    cells.emplace_back(style.trim ? Trim(cell) : std::string_view(cell));
  } while (in.Consume(style.separator));
  in.Consume('\n');
  while (!style.empty_end && !cells.empty() && cells.back().empty()) cells.pop_back();
  if (!valid) return std::nullopt;
  return cells;
}

std::string QuotedCsvCell(const std::string& text) {
  return Concat("\"", absl::StrReplaceAll(text, {{"\"", "\"\""}}), "\"");
}

}  // namespace decentd
