// Columns of text for a terminal.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace decentd {

class TextTable {
 public:
  enum class Align { kLeft, kRight };
  struct Column {
    std::string title;
    Align align = Align::kLeft;
    size_t max_width = 48;  // longer text is shortened
  };

  explicit TextTable(std::vector<Column> columns) : columns_(std::move(columns)) {}

  // Makes each cell printable on one line. Missing cells are empty, additional cells are ignored.
  void Add(const std::vector<std::string>& cells);
  size_t rows() const { return rows_.size(); }

  // Each line starts with `indent` spaces and has no spaces at its end.
  // `width`: of the terminal, to which lines are shortened; 0: unknown.
  std::string ToString(size_t indent = 0, size_t width = 0) const;
  // Columns beyond `width` continue in a further table, which repeats the first column.
  std::string Folded(size_t indent, size_t width) const;

 private:
  size_t WidthOf(size_t column) const;

  std::vector<Column> columns_;
  std::vector<std::vector<std::string>> rows_;
};

}  // namespace decentd
