#include "tools/decentctl/view/text_table.h"

#include <algorithm>

#include "tools/decentctl/base/terminal_text.h"

namespace decentd {

void TextTable::Add(const std::vector<std::string>& cells) {
  std::vector<std::string> row(columns_.size());
  for (size_t i = 0; i < std::min(cells.size(), columns_.size()); ++i) {
    row[i] = Shorten(PrintableLine(cells[i]), columns_[i].max_width);
  }
  rows_.push_back(std::move(row));
}

size_t TextTable::WidthOf(size_t column) const {
  size_t width = DisplayWidth(columns_[column].title);
  for (const auto& row : rows_) width = std::max(width, DisplayWidth(row[column]));
  return width;
}

std::string TextTable::Folded(size_t indent, size_t width) const {
  size_t fitting = 1;
  for (size_t used = indent + WidthOf(0); fitting < columns_.size(); ++fitting) {
    used += 2 + WidthOf(fitting);
    if (width > 0 && used >= width && fitting > 1) break;
  }
  if (fitting == columns_.size()) return ToString(indent);
  TextTable first = *this, rest = *this;
  first.columns_.resize(fitting);
  rest.columns_.erase(rest.columns_.begin() + 1, rest.columns_.begin() + fitting);
  for (auto& row : rest.rows_) row.erase(row.begin() + 1, row.begin() + fitting);
  return first.ToString(indent) + "\n" + rest.Folded(indent, width);
}

std::string TextTable::ToString(size_t indent, size_t width) const {
  std::vector<std::string> titles;
  std::vector<size_t> widths;
  for (const Column& column : columns_) {
    titles.push_back(column.title);
    widths.push_back(WidthOf(widths.size()));
  }
  std::string out;
  const auto line = [&](const std::vector<std::string>& cells) {
    std::string text(indent, ' ');
    for (size_t i = 0; i < columns_.size(); ++i) {
      const std::string pad(widths[i] - DisplayWidth(cells[i]), ' ');
      if (i > 0) text += "  ";
      text += columns_[i].align == Align::kRight ? pad + cells[i] : cells[i] + pad;
    }
    text.erase(text.find_last_not_of(' ') + 1);
    out += (width == 0 ? text : Shorten(text, width - 1)) + "\n";
  };
  line(titles);
  for (const auto& row : rows_) line(row);
  return out;
}

}  // namespace decentd
