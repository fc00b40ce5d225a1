#include "tools/decentctl/view/answer_text.h"

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/line_kinds.h"
#include "tools/decentctl/view/markdown.h"
#include "tools/decentctl/view/markdown_table.h"

namespace decentd {
namespace {

// A word or a span of code that is longer than a row stays whole.
void AppendProseRows(std::vector<std::string>& rows, std::string_view line, size_t columns) {
  const size_t marks = MarksOf(line).size(), hanging = std::min(marks, columns / 2);
  rows.emplace_back(line.substr(0, marks));
  size_t used = marks;
  for (size_t start = marks, end = marks; start < line.size(); start = end) {
    end += NextPiece(line.substr(start));
    std::string_view piece = line.substr(start, end - start);
    if (IsBlank(piece)) return;
    if (start > marks && used + MaxColumnsOf(piece) > columns) {
      piece.remove_prefix(piece.find_first_not_of(' '));
      rows.emplace_back(hanging, ' ');
      used = hanging;
    }
    rows.back() += piece;
    used += MaxColumnsOf(piece);
  }
}

// Appends the block that opens in the first line, and returns its number of lines. Code in a list
// or in a quotation loses the margin that all its lines share with the fence.
size_t AppendCodeRows(std::vector<std::string>& rows, std::span<const std::string_view> lines) {
  CodeBlock block(lines[0]);
  std::string margin = block.margin();
  const auto close = std::find_if(lines.begin() + 1, lines.end(),
                                  [&](std::string_view line) { return block.EndsWith(line); });
  const std::span<const std::string_view> code(lines.begin() + 1, close);
  for (const std::string_view line : code) {
    while (!line.starts_with(margin) && !margin.starts_with(line)) margin.pop_back();
  }
  rows.emplace_back(lines[0]);
  for (const std::string_view line : code) {
    rows.emplace_back(line.substr(std::min(margin.size(), line.size())));
  }
  if (close != lines.end()) rows.emplace_back(*close);
  return code.size() + 2;
}

bool FitsColumns(const std::string& row, size_t columns) {
  return row.find('\t') == row.npos && MaxColumnsOf(row) <= columns;
}

bool IsStructure(const MarkdownLine& line) { return line.is_item || line.heading_marks > 0; }

// In such a text, "#" and "-" can begin a comment, an item of YAML or a line of a patch.
bool HasUnfencedCode(std::span<const std::string_view> lines,
                     const std::vector<MarkdownLine>& marked) {
  std::vector<std::string> unused;
  DisplayedFormula formula;
  for (size_t i = 0; i < lines.size();) {
    const std::string_view line = Trim(lines[i]);
    const bool has_fence = !FenceOf(lines[i]).empty();
    const bool is_layout = line.starts_with('|') || line.find_first_not_of('-') == line.npos;
    const bool is_text = formula.Has(line) || IsProse(lines[i]) || IsStructure(marked[i]);
    if (!has_fence && !is_layout && !is_text) return true;
    i += has_fence ? AppendCodeRows(unused, lines.subspan(i)) : 1;
  }
  return false;
}

// An item that is no sentence can be a command, so only prose is broken.
void AppendMarkdownRows(std::vector<std::string>& rows, MarkdownLine line, bool keeps_marks,
                        bool is_prose, size_t columns) {
  if (line.heading_marks > 0) {
    std::erase(line.text, kBoldCode);
    // One mark before a small letter can be the prompt of root, as in "# apt purge foo".
    const bool keeps = line.text.starts_with("# ") &&
                       (keeps_marks || !absl::ascii_isupper(line.text[line.heading_marks]));
    line.text = kBoldCode + line.text.substr(keeps ? 0 : line.heading_marks) + kBoldCode;
  }
  const size_t first = rows.size();
  is_prose ? AppendProseRows(rows, line.text, columns) : rows.push_back(line.text);
  if (line.bullet && !keeps_marks) rows[first].replace(*line.bullet, 1, Symbol("•", "-"));
}

// The rows have the codes of styles.
std::vector<std::string> LayOutAnswer(std::string_view text, size_t columns, bool styled,
                                      bool tables) {
  std::string printable = PrintableText(text);
  printable.erase(printable.find_last_not_of(" \t\n") + 1);
  printable.erase(0, printable.find_first_not_of('\n'));
  if (printable.empty()) return {};
  const std::vector<std::string_view> lines = Split(printable, '\n');
  const std::vector<MarkdownLine> marked =
      styled ? MarkdownLines(printable) : std::vector<MarkdownLine>();
  const bool keeps_marks = styled && HasUnfencedCode(lines, marked);
  std::vector<std::string> rows;
  DisplayedFormula formula;
  for (size_t i = 0; i < lines.size(); ++i) {
    const bool is_prose = IsProse(lines[i]);
    if (!FenceOf(lines[i]).empty()) {
      i += AppendCodeRows(rows, std::span(lines).subspan(i)) - 1;
    } else if (formula.Has(lines[i])) {  // its "-" and "*" are signs
      AppendProseRows(rows, lines[i], columns);
    } else if (const DrawnTable table =
                   tables ? DrawTable(std::span(lines).subspan(i), columns, styled) : DrawnTable();
               table.lines > 0) {
      rows.insert(rows.end(), table.rows.begin(), table.rows.end());
      i += table.lines - 1;
    } else if (styled && (is_prose || IsStructure(marked[i]))) {
      AppendMarkdownRows(rows, marked[i], keeps_marks, is_prose, columns);
    } else if (is_prose) {
      AppendProseRows(rows, lines[i], columns);
    } else {
      rows.emplace_back(lines[i]);
      // A script without a fence can quote a table.
      tables &= !ContainsAny(lines[i], {"<<", R"(""")", "'''"});
    }
  }
  return rows;
}

}  // namespace

std::string AnswerText(std::string_view text, const Screen& screen) {
  if (IsBlank(text)) return "";
  if (!screen.terminal) {
    const std::string printable = PrintableText(text);
    return printable.ends_with('\n') ? printable : printable + "\n";
  }
  std::vector<std::string> rows =
      LayOutAnswer(text, ProseColumns(screen), screen.color, /*tables=*/screen.width > 0);
  PaintRows(rows);
  return Join(rows, "\n") + "\n";
}

std::string AnswerAndCalls(const Answer& answer, const Screen& screen) {
  std::string text = AnswerText(answer.text, screen);
  for (const ToolCall& call : answer.tool_calls) {
    text += AnswerText(Concat("calls ", call.name, " ", call.arguments), Screen());
  }
  return text;
}

std::vector<std::string> FittedRows(std::string_view text, size_t columns, bool styled) {
  const Screen narrow{.terminal = true, .width = columns + 1};
  std::vector<std::string> rows;
  for (std::string& row : LayOutAnswer(text, columns, styled, /*tables=*/true)) {
    if (FitsColumns(row, columns)) {
      rows.push_back(std::move(row));
      continue;
    }
    // Screen::Indented would show the codes. They follow it, so that later rows keep their style.
    const auto codes = std::ranges::stable_partition(
        row, [](char c) { return c != kBoldCode && c != kItalicCode; });
    std::string broken = narrow.Indented(std::string(row.begin(), codes.begin()), 0);
    if (broken.ends_with('\n')) broken.pop_back();
    for (const std::string_view part : Split(broken, '\n')) rows.emplace_back(part);
    rows.back().append(codes.begin(), codes.end());
  }
  PaintRows(rows);
  return rows;
}

}  // namespace decentd
