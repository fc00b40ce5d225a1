#include "tools/decentctl/view/summary_layout.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

using EntryKind = SummaryEntry::Kind;

constexpr Screen kUsualScreen{.width = 80};
constexpr size_t kSummaryMargin = 3;
// Escaped characters could otherwise fill the screen.
constexpr size_t kRowsOfWholeEntry = 7;
constexpr size_t kMaxRowsOfObjection = 4, kMaxRowsOfOtherEntry = 2;
constexpr size_t kUsualObjections = 2;  // larger councils need more to include an honest judge's

size_t RowsIn(std::string_view text) { return static_cast<size_t>(std::ranges::count(text, '\n')); }

std::string MarkOfEntry(EntryKind kind, const Screen& screen) {
  if (kind == EntryKind::kObjection) return screen.Striking("!");
  return kind == EntryKind::kOtherResult ? Symbol("≠", "~") : "-";
}

std::string EntryText(const SummaryEntry& entry, const Screen& screen) {
  const std::string rows = screen.Indented(entry.words, kSummaryMargin);
  if (rows.empty()) return "";
  if (entry.kind == EntryKind::kNote) return rows.substr(kSummaryMargin);
  return MarkOfEntry(entry.kind, screen) + rows.substr(1);
}

size_t RowsOfEntry(const SummaryEntry& entry) { return RowsIn(EntryText(entry, kUsualScreen)); }

SummaryEntry CutToRows(SummaryEntry entry, size_t rows) {
  entry.words = PrintableLine(entry.words);
  for (size_t columns = rows * kUsualScreen.width; RowsOfEntry(entry) > rows; --columns) {
    entry.words = Shorten(entry.words, columns);
  }
  return entry;
}

// Joins the parts with dots, and begins a new row before a part that does not fit.
std::string PackedRows(const std::vector<std::string>& parts, std::string_view margin,
                       const Screen& screen) {
  std::string text;
  for (const std::string& part : parts) {
    const std::string joined = Concat(Symbol(" · ", " | "), part);
    const size_t columns = DisplayWidth(text.substr(text.rfind('\n') + 1) + joined);
    if (text.empty()) {
      text = part;
    } else {
      text += screen.width == 0 || columns < screen.width ? joined : Concat("\n", margin, part);
    }
  }
  return text;
}

std::string FactsText(const Summary& summary, const Screen& screen) {
  std::vector<std::string> parts = summary.facts;
  parts.at(0).insert(0, Symbol("── ", "-- "));
  // A fact can be longer than a narrow screen.
  for (std::string& part : parts) part = Trim(screen.Indented(part, kSummaryMargin));
  const std::string rows = PackedRows(parts, std::string(kSummaryMargin, ' '), screen);
  return (summary.is_calm ? screen.Faint(rows) : screen.Striking(rows)) + "\n";
}

// A command stays on one line, so that it can be copied.
std::string StepsText(const Summary& summary, const Screen& screen) {
  std::vector<std::string> parts;
  parts.reserve(summary.steps.size());
  for (const auto& [title, command] : summary.steps) parts.push_back(Concat(title, ": ", command));
  return parts.empty() ? "" : screen.Faint(PackedRows(parts, "", screen)) + "\n";
}

// The terminal wraps an advised command with a long path.
size_t RowsOnUsualScreen(std::string_view text) {
  size_t rows = 0;
  while (!text.empty()) rows += 1 + DisplayWidth(TakeLine(text)) / kUsualScreen.width;
  return rows;
}

// The number of rows of each entry. REQUIRES: their words are printable lines.
std::vector<size_t> ShareRows(const Summary& summary) {
  const std::vector<SummaryEntry>& entries = summary.entries;
  const auto objections =
      static_cast<size_t>(std::ranges::count(entries, EntryKind::kObjection, &SummaryEntry::kind));
  const size_t limit = kMaxSummaryRows + 2 * (objections - std::min(objections, kUsualObjections));
  size_t used = entries.size() + RowsOnUsualScreen(FactsText(summary, kUsualScreen) +
                                                   StepsText(summary, kUsualScreen));
  std::vector<size_t> rows(entries.size(), 1);
  const auto grow = [&](EntryKind kind, size_t max_rows) {
    for (size_t row = 2; row <= max_rows; ++row) {
      for (size_t i = 0; i < entries.size() && used < limit; ++i) {
        if (entries[i].kind != kind || RowsOfEntry(entries[i]) < row) continue;
        ++rows[i];
        ++used;
      }
    }
  };
  grow(EntryKind::kNote, kMaxRowsOfOtherEntry);
  grow(EntryKind::kObjection, kMaxRowsOfObjection);
  grow(EntryKind::kOtherResult, kMaxRowsOfOtherEntry);
  grow(EntryKind::kRemark, kMaxRowsOfOtherEntry);
  return rows;
}

}  // namespace

std::string SummaryText(Summary summary, const Screen& screen) {
  for (SummaryEntry& entry : summary.entries) entry.words = PrintableLine(entry.words);
  std::erase_if(summary.entries, [](const SummaryEntry& one) { return one.words.empty(); });
  const std::vector<size_t> rows = ShareRows(summary);
  // No style of an earlier text can hide these lines.
  std::string text = Concat(screen.color ? "\x1b[0m" : "", FactsText(summary, screen));
  for (size_t i = 0; i < rows.size(); ++i) {
    text += EntryText(CutToRows(summary.entries[i], rows[i]), screen);
  }
  return Concat(text, summary.list, StepsText(summary, screen));
}

std::string WholeEntry(const SummaryEntry& entry, const Screen& screen) {
  return EntryText(CutToRows(entry, kRowsOfWholeEntry), screen);
}

}  // namespace decentd
