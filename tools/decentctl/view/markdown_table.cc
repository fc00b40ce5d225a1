#include "tools/decentctl/view/markdown_table.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "node/base/text/text.h"
#include "re2/re2.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/markdown.h"

namespace decentd {
namespace markdown_table {
namespace {

using Texts = std::vector<std::string>;
using Widths = std::vector<size_t>;

constexpr size_t kMinWrappedColumns = 10;  // narrower prose is harder to read than a record

// `whole_code`: a bar in a span of code is text. Models often omit its backslash.
Texts CellsOf(std::string_view line, bool whole_code = false) {
  static const re2::RE2 line_break("(?i)^<br ?/?>");
  line = Trim(line);
  Texts cells(1);
  for (size_t i = line.starts_with('|'), code_end = 0; i < line.size(); ++i) {
    const bool in_code = i < code_end;
    if (!in_code) code_end = EndOfCode(line, i);
    const std::string_view rest = line.substr(i);
    if (rest.starts_with("\\|")) {
      cells.back() += line[++i];
    } else if (rest[0] == '|' && !(whole_code && in_code)) {
      if (rest.size() > 1) cells.emplace_back();
    } else if (!in_code && rest[0] == '<' &&
               re2::RE2::PartialMatch({rest.data(), rest.size()}, line_break)) {
      cells.back() += '\n';
      i += rest.find('>');
    } else {
      cells.back() += rest[0] == '\t' ? ' ' : rest[0];
    }
  }
  // A tag alone is the cell's subject, as in a table about HTML.
  for (std::string& cell : cells)
    cell = IsBlank(cell) && ContainsAny(cell, {"\n"}) ? "<br>" : std::string(Trim(cell));
  return cells;
}

// A style ends with each row, so that it does not reach the next cell.
Texts Wrapped(std::string_view cell, size_t width) {
  Texts rows;
  for (std::string_view line : Split(cell, '\n')) {
    rows.emplace_back();
    while (!IsBlank(line)) {
      const std::string_view piece = line.substr(0, NextPiece(line));
      const size_t used = DisplayWidth(rows.back());
      if (used > 0 && used + DisplayWidth(piece) > width) rows.emplace_back();
      rows.back() += rows.back().empty() ? Trim(piece) : piece;
      line.remove_prefix(piece.size());
    }
  }
  for (const char code : {kBoldCode, kItalicCode}) {
    for (size_t i = 0; i + 1 < rows.size(); ++i) {
      if (std::ranges::count(rows[i], code) % 2 == 0) continue;
      rows[i] += code;
      rows[i + 1].insert(0, 1, code);
    }
  }
  return rows;
}

size_t Widest(const auto& rows) {
  size_t width = 0;
  for (const std::string_view row : rows) width = std::max(width, DisplayWidth(row));
  return width;
}

// Each column holds its longest word, and all grow in turn. Empty if no grid fits.
Widths ShareColumns(const std::vector<Texts>& table, size_t columns) {
  Widths widths(table[0].size()), wanted(widths);
  size_t reserve = 0;  // for terminals that draw emoji wider
  for (const Texts& cells : table) {
    const std::string all = Join(cells, "");
    reserve = std::max(reserve, MaxColumnsOf(all) - DisplayWidth(all));
    for (size_t i = 0; i < cells.size(); ++i) {
      widths[i] = std::max(widths[i], Widest(Wrapped(cells[i], kMinWrappedColumns)));
      wanted[i] = std::max(wanted[i], Widest(Split(cells[i], '\n')));
    }
  }
  size_t used = std::accumulate(widths.begin(), widths.end(), 3 * widths.size() + 1 + reserve);
  for (size_t i = 0; used < columns && widths != wanted; i = (i + 1) % widths.size()) {
    if (widths[i] == wanted[i]) continue;
    ++widths[i];
    ++used;
  }
  return used > columns ? Widths() : widths;
}

std::string Border(const Widths& widths, const char* left, const char* middle, const char* right) {
  std::string row;
  for (const size_t width : widths) {
    row += Symbol(row.empty() ? left : middle, "+");
    for (size_t i = 0; i < width + 2; ++i) row += Symbol("─", "-");
  }
  return row + Symbol(right, "+");
}

// `ruler`: such as "--:", for each column.
Texts GridRows(const Texts& cells, const Widths& widths, const Texts& ruler) {
  std::vector<Texts> wrapped(widths.size());
  for (size_t i = 0; i < cells.size(); ++i) wrapped[i] = Wrapped(cells[i], widths[i]);
  Texts rows(std::ranges::max(wrapped, {}, &Texts::size).size(), Symbol("│", "|"));
  for (size_t i = 0; i < widths.size(); ++i) {
    wrapped[i].resize(rows.size());
    for (size_t row = 0; row < rows.size(); ++row) {
      const size_t spare = widths[i] - DisplayWidth(wrapped[i][row]);
      const size_t left = ruler[i].ends_with(':') ? spare / (ruler[i][0] == ':' ? 2 : 1) : 0;
      Append(rows[row], std::string(left + 1, ' '), wrapped[i][row],
             std::string(spare - left + 1, ' '), Symbol("│", "|"));
    }
  }
  return rows;
}

Texts RecordRows(const Texts& cells, const Texts& titles, size_t columns) {
  Texts rows;
  for (size_t i = 0; i < cells.size(); ++i) {
    const char* indent = " ";
    const std::string text = Concat(titles[i], titles[i].empty() ? "" : ": ", cells[i]);
    for (const std::string& row : Wrapped(text, columns - 4)) {
      rows.push_back(Concat(Symbol("│", "|"), std::exchange(indent, "   "), row));
    }
  }
  return rows;
}

// Empty if no form fits. The first row of `table` has the titles.
Texts Drawn(std::vector<Texts> table, const Texts& ruler, size_t columns) {
  Widths widths = ShareColumns(table, columns);
  const bool grid = !widths.empty();
  if (!grid) {
    // Records repeat the titles, so long ones would multiply the text.
    if (table.size() == 1 ||
        std::ranges::max(table[0], {}, &std::string::size).size() > 4 * columns)
      return {};
    table[1].resize(ruler.size());  // shows each title
    widths = {columns - 4};
  }
  std::vector<Texts> blocks;
  for (const Texts& cells : std::span(table).subspan(grid ? 0 : 1)) {
    blocks.push_back(grid ? GridRows(cells, widths, ruler) : RecordRows(cells, table[0], columns));
  }
  const bool tall = !grid || std::any_of(blocks.begin() + 1, blocks.end(),
                                         [](const Texts& one) { return one.size() > 1; });
  Texts rows = {Border(widths, "╭", "┬", grid ? "╮" : "─")};
  for (size_t i = 0; i < blocks.size(); ++i) {
    if (i == 1 || (i > 1 && tall)) rows.push_back(Border(widths, "├", "┼", grid ? "┤" : "─"));
    rows.insert(rows.end(), blocks[i].begin(), blocks[i].end());
  }
  rows.push_back(Border(widths, "╰", "┴", grid ? "╯" : "─"));
  return rows;
}

void Style(std::string& cell, bool is_title) {
  Texts lines;
  for (const MarkdownLine& line : MarkdownLines(cell)) lines.push_back(line.text);
  cell = Join(lines, "\n");
  if (!is_title || cell.empty()) return;
  std::erase(cell, kBoldCode);
  cell = kBoldCode + cell + kBoldCode;
}

}  // namespace
}  // namespace markdown_table

DrawnTable DrawTable(std::span<const std::string_view> lines, size_t columns, bool styled) {
  using markdown_table::CellsOf, markdown_table::Texts;
  // Four spaces begin code. A table can stand in a list or in a quotation.
  static const re2::RE2 ruler_line(R"(( {0,3}(?:> ?){0,3})\|?(?: *:?-+:? *\|)* *:?-+:? *\|? *)");
  std::string margin;
  if (lines.size() < 2 || lines[1].starts_with("    ") ||
      !re2::RE2::FullMatch({lines[1].data(), lines[1].size()}, ruler_line, &margin)) {
    return {};
  }
  const auto is_row = [&](std::string_view line) {
    if (!line.starts_with(margin)) return false;
    line = Trim(line.substr(margin.size()));
    return line.starts_with('|') || (lines[1][margin.size()] != '|' && ContainsAny(line, {"|"}) &&
                                     !ContainsAny(line, {"```", "~~~"}));
  };
  const std::span source(lines.begin(), std::ranges::find_if_not(lines, is_row));
  if (source.size() < 2) return {};
  const Texts ruler = CellsOf(source[1].substr(margin.size()));
  DrawnTable drawn{source.size(), {source.begin(), source.end()}};
  std::vector<Texts> table;
  for (const std::string_view line : source) {
    Texts cells = CellsOf(line.substr(margin.size()));
    if (cells.size() > ruler.size())
      cells = CellsOf(line.substr(margin.size()), /*whole_code=*/true);
    // GitHub drops further cells, but their bars can belong to a formula such as |x|.
    if (cells.size() > ruler.size() || (table.empty() && cells.size() < ruler.size())) return drawn;
    for (size_t i = 0; styled && i < cells.size(); ++i)
      markdown_table::Style(cells[i], table.empty());
    table.push_back(std::move(cells));
  }
  table.erase(table.begin() + 1);
  Texts rows = markdown_table::Drawn(std::move(table), ruler, columns - margin.size());
  for (std::string& row : rows) row.insert(0, margin);
  if (!rows.empty()) drawn.rows = std::move(rows);
  return drawn;
}

}  // namespace decentd
