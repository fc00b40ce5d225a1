// The records of CSV. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace decentd {

struct TextCursor {
  std::string_view rest;
  size_t line = 1;

  std::string_view Take(size_t bytes);
  void Skip(std::string_view any_of) { Take(rest.find_first_not_of(any_of)); }
  bool Consume(char c) { return rest.starts_with(c) && !Take(1).empty(); }
};

struct CsvStyle {
  char separator = ',';
  bool quotes = true;      // otherwise quotation marks are text
  bool trim = true;        // removes the outer spaces of each cell
  bool empty_end = false;  // keeps the empty cells at the end
};

// No value if a quotation mark leaves the end of its cell in doubt.
std::optional<std::vector<std::string>> CsvRecord(TextCursor& in, const CsvStyle& style);

std::string QuotedCsvCell(const std::string& text);

}  // namespace decentd
