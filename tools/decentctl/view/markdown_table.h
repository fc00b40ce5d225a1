// Draws a table of GitHub's Markdown. No cell is shortened, and no word or span of code is broken.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace decentd {

struct DrawnTable {
  size_t lines = 0;                 // of the source; 0: no table begins here
  std::vector<std::string> rows{};  // with the codes of styles
};

// The table that begins in the first line: a grid, or one record for each row if no grid fits. Each
// drawn row begins with a border, so a cell cannot pass for a line of decentctl. A table whose
// cells are ambiguous keeps its source. REQUIRES: printable lines, and at least 18 columns.
DrawnTable DrawTable(std::span<const std::string_view> lines, size_t columns, bool styled);

}  // namespace decentd
