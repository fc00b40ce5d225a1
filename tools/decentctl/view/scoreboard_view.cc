#include "tools/decentctl/view/scoreboard_view.h"

#include <algorithm>
#include <optional>
#include <set>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "node/questions/report/scoreboard_words.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {
namespace board_view {
namespace {

using Cells = std::vector<std::string>;

constexpr size_t kMaxCellColumns = 80, kResultColumns = 120;
constexpr size_t kMinTitleColumns = 4, kMaxTitleColumns = 40;

// A table whose titles can have several lines.
struct Grid {
  Cells titles;
  std::vector<Cells> rows{};
};

// The length of the first word. A model's version stays with the word before it.
size_t FirstWordOf(std::string_view title) {
  for (size_t next = 1; next < title.size(); ++next) {
    const bool follows_dash = title[next - 1] == '-' || title[next - 1] == '_';
    if (title[next - 1] == ' ' || (follows_dash && absl::ascii_isalpha(title[next]))) return next;
  }
  return title.size();
}

Cells LinesOf(std::string_view title, size_t columns) {
  Cells lines(1);
  while (!title.empty()) {
    const std::string_view part = title.substr(0, FirstWordOf(title));
    if (!lines.back().empty() && DisplayWidth(Trim(Concat(lines.back(), part))) > columns)
      lines.emplace_back();
    lines.back() += part;
    title.remove_prefix(part.size());
  }
  return lines;
}

TextTable TableOf(const Grid& grid, size_t title_columns) {
  std::vector<Cells> titles;
  for (const std::string& title : grid.titles) titles.push_back(LinesOf(title, title_columns));
  const size_t height = std::ranges::max(titles, {}, &Cells::size).size();
  std::vector<TextTable::Column> columns;
  for (Cells& lines : titles) {
    lines.insert(lines.begin(), height - lines.size(), "");
    const auto align = columns.empty() ? TextTable::Align::kLeft : TextTable::Align::kRight;
    columns.push_back({std::string(Trim(lines.front())), align, kMaxCellColumns});
  }
  TextTable table(columns);
  for (size_t line = 1; line < height; ++line) {
    Cells cells;
    for (const Cells& lines : titles) cells.push_back(lines[line]);
    table.Add(cells);
  }
  for (const Cells& row : grid.rows) table.Add(row);
  return table;
}

// With the longest lines of titles that fit.
std::optional<std::string> Fitting(const Grid& grid, size_t indent, const Screen& screen) {
  for (size_t columns = kMaxTitleColumns; columns >= kMinTitleColumns; --columns) {
    const std::string text = TableOf(grid, columns).ToString(indent);
    const auto fits = [&](std::string_view line) {
      return DisplayWidth(line) <= screen.MaxLineWidth();
    };
    if (std::ranges::all_of(Split(text, '\n'), fits)) return text;
  }
  return std::nullopt;
}

// As Fitting, but a narrow screen gets several tables.
std::string Continued(const Grid& grid, size_t indent, const Screen& screen) {
  const std::optional<std::string> text = Fitting(grid, indent, screen);
  return text ? *text : TableOf(grid, kMinTitleColumns).Folded(indent, screen.MaxLineWidth() + 1);
}

std::string Tenths(double points) { return absl::StrFormat("%.1f", points); }

std::string Counted(const Scoreboard::Cell& cell, double points) {
  return cell.left_out == Scoreboard::LeftOut::kNo ? Tenths(points)
                                                   : Concat("(", Tenths(points), ")");
}

std::string ScoreOrCause(const Scoreboard::Cell& cell) {
  if (cell.too_long) return "too long";
  return Concat(cell.unread ? "? " : "", Counted(cell, cell.score));
}

Cells EachScoreOf(const Scoreboard::Row& row) {
  Cells cells;
  for (const std::optional<Scoreboard::Cell>& cell : row.cells) {
    cells.push_back(cell ? Concat(cell->objects ? "! " : "", ScoreOrCause(*cell)) : "-");
  }
  return cells;
}

// Of the counted scores, or else of all.
Cells RangeOf(const Scoreboard::Row& row) {
  std::vector<Scoreboard::Cell> cells;
  const bool counts = !row.CountedScores().empty();
  bool objects = false;
  for (const std::optional<Scoreboard::Cell>& cell : row.cells) {
    objects |= cell && cell->objects;
    if (cell && (!counts || cell->left_out == Scoreboard::LeftOut::kNo)) cells.push_back(*cell);
  }
  const auto [lowest, highest] = std::ranges::minmax(cells, {}, &Scoreboard::Cell::score);
  return {Concat(objects ? "! " : "", Counted(lowest, lowest.score)),
          Counted(highest, highest.score)};
}

bool IsUnanimous(const Scoreboard& board) { return board.rows.front().shared == board.rows.size(); }

Grid GridOf(const Scoreboard& board, const MemberNames& names, const Cells& titles,
            Cells (*scores_of)(const Scoreboard::Row&)) {
  const bool has_results =
      !IsUnanimous(board) && std::ranges::any_of(board.rows, [](const Scoreboard::Row& row) {
        return row.shared.has_value();
      });
  Grid grid{{"answer of"}};
  grid.titles.insert(grid.titles.end(), titles.begin(), titles.end());
  if (!board.column.empty()) grid.titles.push_back(board.column);
  if (has_results) grid.titles.emplace_back("result");
  for (const Scoreboard::Row& row : board.rows) {
    Cells cells = scores_of(row);
    cells.insert(cells.begin(), names(row.name));
    if (row.score) cells.push_back(Tenths(*row.score));
    if (has_results) cells.push_back(row.shared ? row.group : "-");
    grid.rows.push_back(std::move(cells));
  }
  return grid;
}

std::string Table(const Scoreboard& board, const std::string& caption, const MemberNames& names,
                  const Screen& screen) {
  Cells judges;
  for (const Scoreboard::Judge& judge : board.judges) {
    judges.push_back(Concat(names(judge.name), judge.far ? "*" : "", judge.ranks_only ? "~" : ""));
  }
  if (const auto text = Fitting(GridOf(board, names, judges, EachScoreOf), 2, screen)) {
    return screen.Entry("", caption + ":") + *text;
  }
  const auto scored =
      static_cast<size_t>(std::ranges::count_if(board.judges, &Scoreboard::Judge::scored));
  return screen.Entry("", Concat(caption, ", as a range of ", FormatCount(scored, "judge"), ":")) +
         Continued(GridOf(board, names, {"lowest", "highest"}, RangeOf), 2, screen);
}

// A member's words stand last in their entry, so that they imitate no mark.
std::string Results(const Scoreboard& board, const MemberNames& names, const Screen& screen) {
  std::string text;
  std::set<std::string> listed;
  std::vector<std::string> rejected;
  for (const Scoreboard::Row& row : board.rows) {
    if (row.rejected) rejected.push_back(row.name);
    if (!row.shared || !listed.insert(row.group).second) continue;
    std::vector<std::string> parts;
    if (!IsUnanimous(board)) parts.push_back(Concat(*row.shared, " of ", board.asked, " members"));
    if (!row.noted_by.empty()) parts.push_back("according to " + names(row.noted_by));
    std::string words = Join(parts, ", ");
    if (!row.result.empty()) {
      Append(words, words.empty() ? "" : ": ", "\"",
             Shorten(PrintableLine(row.result), kResultColumns), "\"");
    }
    if (words.empty()) continue;
    text +=
        screen.Entry(absl::StrFormat("Result %-4s", IsUnanimous(board) ? "" : row.group), words);
  }
  if (!rejected.empty())
    text += screen.Entry("Rejected   ", "by the judges: " + names.List(rejected));
  if (!board.absent.empty())
    text += screen.Entry("Missing    ", "no answer from " + names.List(board.absent));
  return text;
}

}  // namespace
}  // namespace board_view

std::string DescribeScoreboard(const Scoreboard& board, const MemberNames& names,
                               const Screen& screen) {
  const ScoreboardWords words = ScoreboardInWords(board, names);
  std::string text =
      board_view::Results(board, names, screen) + screen.Entry("Winner     ", words.sentence);
  for (const std::string& note : words.notes) text += screen.Entry("           ", note);
  const std::string winner = names(board.rows.front().name) + "  ";
  Append(text, "\n",
         absl::StrReplaceAll(board_view::Table(board, words.caption, names, screen),
                             {{"\n  " + winner, "\n> " + winner}}));
  for (const auto& [mark, meaning] : words.legend)
    text += screen.Entry(Concat("  ", mark, " "), meaning);
  return text;
}

std::string DescribeCriteria(const Scoreboard& board, const std::string& author,
                             const MemberNames& names, const Screen& screen) {
  using board_view::Cells;
  if (board.rule == Rule::kMembersFirst) return "";
  const Scoreboard::Row& row = *std::ranges::find(board.rows, author, &Scoreboard::Row::name);
  board_view::Grid grid{{""}};
  for (const std::string& criterion : board.criteria)
    grid.titles.push_back(PrintableLine(criterion));
  for (size_t i = 0; i < board.judges.size(); ++i) {
    if (!row.cells[i]) continue;
    Cells& cells = grid.rows.emplace_back(Cells{names(board.judges[i].name)});
    for (const double points : row.cells[i]->criteria)
      cells.push_back(board_view::Counted(*row.cells[i], points));
  }
  if (!row.medians.empty()) grid.rows.push_back({board.column});
  for (const double points : row.medians) grid.rows.back().push_back(board_view::Tenths(points));
  return board_view::Continued(grid, 3, screen);
}

}  // namespace decentd
