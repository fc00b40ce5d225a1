#include "tools/decentctl/view/summary_view.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "node/core/limits.h"
#include "node/report/board_words.h"
#include "node/report/check_report.h"
#include "node/report/summary.h"
#include "node/text/text.h"
#include "re2/re2.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd {
namespace {

constexpr size_t kUsualScreenRows = 24;
constexpr size_t kMinRowsOfResult = 2;

size_t RowsIn(std::string_view text) { return static_cast<size_t>(std::ranges::count(text, '\n')); }

// The terminal wraps an advised command with a long path.
size_t RowsOnScreen(std::string_view text, const Screen& screen) {
  static const RE2 style("\x1b\\[\\d+m");
  size_t rows = 0;
  while (!text.empty()) {
    std::string line(TakeLine(text));
    RE2::GlobalReplace(&line, style, "");
    rows += 1 + DisplayWidth(line) / (screen.MaxLineWidth() + 1);
  }
  return rows;
}

// Enough for the longest reason in ordinary words. Escaped characters could fill the screen.
size_t MaxRowsOfRemark(const Screen& screen) {
  constexpr size_t kLabelColumns = 60, kUnusedColumns = 7, kMinColumns = 20;
  const size_t columns = std::max(screen.MaxLineWidth(), kMinColumns) - kUnusedColumns;
  return (limits::kMaxReasonBytes + kLabelColumns) / columns + 1;
}

std::string SummaryEntry(const std::string& mark, const std::string& words, const Screen& screen,
                         size_t max_rows) {
  const std::string line = PrintableLine(words);
  std::string rows = screen.Indented(line);
  for (size_t columns = max_rows * screen.MaxLineWidth(); RowsIn(rows) > max_rows; --columns) {
    rows = screen.Indented(Shorten(line, columns));
  }
  return rows.empty() ? "" : mark + rows.substr(1);
}

// A cell of the round's board can be the mean of the criteria, which is another number.
bool ShowsCriteria(const std::optional<Board>& board) {
  return board && board->rule != Rule::kMembersFirst;
}

// A person would take an "accepted" answer for the winner.
std::string OtherResultOn(const Screen& screen, OtherResult other, const MemberNames& names,
                          const std::optional<Board>& board) {
  if (!screen.terminal) return OtherResultInWords(other, names);
  if (other.standing == "accepted") other.standing = "judged good";
  const std::optional<JudgeRemark> remark = std::exchange(other.remark, std::nullopt);
  return OtherResultInWords(other, names) +
         (remark ? ". " + RemarkOn("that answer", *remark, names, ShowsCriteria(board)) : "");
}

// Each report names the causes of missing members itself, by their models.
std::vector<std::string> FurtherGapsOf(const RoundReport& report, CheckReport check) {
  for (const ReportedPhase& phase : report.phases) {
    for (const Cause& cause : phase.causes) {
      std::erase(check.missing, DescribeCause(cause, report.proof.roster, phase.phase));
    }
  }
  return check.missing;
}

std::string FindingsOfCheck(const RoundReport& report, const CheckReport& check,
                            const Screen& screen) {
  const MemberNames names(report);
  const auto entry = [&](const std::string& mark, const std::string& words) {
    return RemarkEntry(mark, words, screen);
  };
  std::string text = screen.Indented(PrintableLine(check.detail), 0);
  for (const std::string& gap : FurtherGapsOf(report, check)) text += entry("-", gap);
  for (const CheckReport::Opinion& one : check.opinions) {
    text += entry(
        one.objects ? screen.Striking("!") : "-",
        screen.terminal ? RemarkOn("the checked answer", one, names) : RemarkInWords(one, names));
  }
  if (!check.other_results.empty()) Append(text, screen.Striking("Other results"), "\n");
  for (const OtherResult& one : check.other_results) {
    text += entry("-", OtherResultOn(screen, one, names, std::nullopt));
  }
  return text;
}

}  // namespace

std::string RemarkEntry(const std::string& mark, const std::string& words, const Screen& screen) {
  return SummaryEntry(mark, words, screen, MaxRowsOfRemark(screen));
}

std::string RemarkOn(std::string_view subject, const JudgeRemark& remark, const MemberNames& names,
                     bool is_overall) {
  return Concat(names(remark.judge), " on ", subject, " (", std::floor(remark.points), " of 20",
                is_overall ? " overall)" : ")", remark.reason.empty() ? "" : ": ", remark.reason);
}

std::string WarningAbove(const RoundReport& report, const Screen& screen) {
  const std::optional<AnswerSummary> summary = SummaryOfAnswer(report);
  if (!screen.terminal || !summary || summary->warning.empty()) return "";
  // Small models get this line with each answer.
  if (report.confidence.basis == Basis::kUnchecked) {
    return screen.Faint(std::string(Trim(screen.Indented(summary->warning, 0)))) + "\n\n";
  }
  return screen.Striking(std::string(Trim(screen.Entry("! ", summary->warning)))) + "\n\n";
}

std::string RemarksBelow(const RoundReport& report, const Screen& screen) {
  if (const auto check = CheckOf(report)) return FindingsOfCheck(report, *check, screen);
  const std::optional<AnswerSummary> summary = SummaryOfAnswer(report);
  if (!screen.terminal || !summary) return "";
  const MemberNames names(report);
  const std::optional<Board> board = BoardOf(report);
  const std::string alert = screen.Striking("!");
  std::string text;
  const auto add = [&](const std::string& mark, const std::string& words) {
    text += RemarkEntry(mark, words, screen);
  };
  const auto on_answer = [&](const JudgeRemark& remark) {
    return RemarkOn("this answer", remark, names, ShowsCriteria(board));
  };
  add(alert, summary->detail);
  for (const JudgeRemark& one : summary->objections) add(alert, on_answer(one));
  if (summary->more_objections > 0) add(alert, MoreObjectionsInWords(summary->more_objections));
  if (board) add("-", BoardInWords(*board, names).others);
  if (summary->remark) add("-", on_answer(*summary->remark));
  return text;
}

std::string OtherResultsBelow(const RoundReport& report, const Screen& screen,
                              std::string_view beside) {
  const std::optional<AnswerSummary> summary = SummaryOfAnswer(report);
  if (!summary || summary->other_results.empty()) return "";
  const std::vector<OtherResult>& others = summary->other_results;
  const MemberNames names(report);
  const std::optional<Board> board = screen.terminal ? BoardOf(report) : std::nullopt;
  const size_t height = screen.height == 0 ? kUsualScreenRows : screen.height;
  size_t shown = others.size(), rows = MaxRowsOfRemark(screen);
  while (shown > 0) {
    std::string text = screen.Striking("Other results") + "\n";
    for (size_t i = 0; i < shown; ++i) {
      text += SummaryEntry("-", OtherResultOn(screen, others[i], names, board), screen, rows);
    }
    if (shown < others.size()) Append(text, "- and ", others.size() - shown, " more\n");
    if (RowsIn(text) + RowsOnScreen(beside, screen) < height)
      return text;  // the shell's prompt needs a row
    --(rows > kMinRowsOfResult ? rows : shown);
  }
  return screen.Striking(FormatCount(others.size(), "other result")) + "\n";
}

}  // namespace decentd
