#include "tools/decentctl/view/growing_text.h"

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/answer_text.h"
#include "tools/decentctl/view/markdown.h"
#include "tools/decentctl/view/markdown_table.h"

namespace decentd {
namespace {

// Bounds the delay of a word, and the work for each one.
constexpr size_t kMaxHeldBytes = 400;

bool HasUnclosed(std::string_view text, std::string_view mark) {
  bool open = false;
  for (size_t at = text.find(mark); at != text.npos; at = text.find(mark, at + mark.size())) {
    open = !open;
  }
  return open;
}

// The words that stand before them make the parser read no block, and keep "2 **3** 4" a formula.
std::string WithEmphasis(const std::string& words, bool after_digit) {
  return MarkdownLines((after_digit ? "0 " : "x ") + words).front().text.substr(2);
}

}  // namespace

std::string GrowingText::Add(std::string_view piece, const Screen& screen) {
  screen_ = screen;
  if (piece.empty()) return "";
  if (std::exchange(after_return_, piece.ends_with('\r')) && piece.starts_with('\n')) {
    piece.remove_prefix(1);
  }
  const std::string printable = PrintableText(piece);
  for (std::string_view rest = printable; !rest.empty();) {
    const std::string_view character = rest.substr(0, Utf8CharacterLength(rest));
    rest.remove_prefix(character.size());
    character == "\n" ? EndLine() : AddCharacter(character);
  }
  return std::exchange(out_, "");
}

std::string GrowingText::Finish(const Screen& screen) {
  screen_ = screen;
  if (!line_.head.empty()) EndLine();
  EndTable();
  return std::exchange(out_, "");
}

void GrowingText::AddCharacter(std::string_view character) {
  const std::string& held = line_.held;
  if (line_.kind != Kind::kTableRow && !held.empty()) {
    const bool begins_word = BeginsWordWithoutSpace(character) && !ContainsAny(held, {"://"});
    const bool ends_word = (character == " " || begins_word) && held.back() != ' ';
    const bool is_full = held.size() >= kMaxHeldBytes;
    if (ends_word || is_full) Release(/*now=*/is_full);
  }
  line_.held += character;
  if (line_.head.size() < kMaxHeldBytes) line_.head += character;
  // No later character moves the letters with which a text begins, and the reader waits for them.
  in_first_word_ &= absl::ascii_isalpha(character[0]) && line_.head.size() < ProseColumns(screen_);
  if (in_first_word_) Release(/*now=*/false);
}

void GrowingText::Release(bool now) {
  if (!line_.begun) {
    if (!now && line_.held.find_first_not_of(kMarksOfLine) == std::string::npos) return;
    BeginLine();
  }
  if (line_.kind == Kind::kTableRow) return;
  const std::string& held = line_.held;
  if (!now && !code_ && (HasUnclosed(held, "`") || HasUnclosed(held, "**"))) return;
  // Prose and code look alike until a word has emphasis, or exceeds the row.
  const bool differs =
      ContainsAny(held, {"**"}) || line_.used + MaxColumnsOf(held) > ProseColumns(screen_);
  if (line_.kind == Kind::kUndecided && differs) {
    const bool is_prose = IsProse(line_.head);
    if (!is_prose && !now) return;
    line_.kind = is_prose ? Kind::kProse : Kind::kOther;
  }
  WriteHeld();
}

void GrowingText::BeginLine() {
  std::string& held = line_.held;
  const std::string marks(MarksOf(held));
  line_.begun = true;
  if (!code_ && held.compare(marks.size(), 1, "|") == 0) {
    line_.kind = Kind::kTableRow;
  } else {
    EndTable();
  }
  out_.append(has_line_ ? blank_lines_ : 0, '\n');
  blank_lines_ = 0;
  has_line_ = true;
  if (code_) {
    line_.kind = Kind::kOther;
    const auto shared = std::ranges::mismatch(held, code_->margin()).in1;
    if (FenceOf(held).empty()) held.erase(held.begin(), shared);
    return;
  }
  const bool is_heading =
      marks.starts_with('#') && marks.find_first_not_of('#') + 1 == marks.size();
  line_.has_marks = !IsBlank(marks);
  line_.heading = screen_.color && is_heading && line_.kind != Kind::kTableRow;
  if (line_.heading && marks.starts_with("##")) held.erase(0, marks.size());
  line_.hanging = line_.heading ? 0 : std::min(marks.size(), ProseColumns(screen_) / 2);
}

void GrowingText::WriteHeld() {
  std::string words = std::exchange(line_.held, "");
  const bool is_prose = line_.kind == Kind::kProse;
  if (screen_.color && (is_prose || line_.has_marks) && ContainsAny(words, {"**"})) {
    words = WithEmphasis(words, line_.after_digit);
  }
  line_.after_digit = !words.empty() && absl::ascii_isdigit(words.back());
  if (line_.heading) std::erase(words, kBoldCode);
  std::vector<std::string> rows(1, line_.heading ? std::string(1, kBoldCode) : "");
  for (std::string_view rest = words; !rest.empty();) {
    std::string_view piece = rest.substr(0, NextPiece(rest));
    rest.remove_prefix(piece.size());
    const bool is_word = piece.starts_with(' ') || BeginsWordWithoutSpace(piece);
    const bool fits = line_.used + MaxColumnsOf(piece) <= ProseColumns(screen_);
    if (is_prose && is_word && !fits && line_.used > line_.hanging) {
      if (IsBlank(piece)) continue;
      piece.remove_prefix(piece.find_first_not_of(' '));
      rows.emplace_back(line_.hanging, ' ');
      line_.used = line_.hanging;
    }
    rows.back() += piece;
    line_.used += MaxColumnsOf(piece);
  }
  PaintRows(rows);
  out_ += Join(rows, "\n");
}

void GrowingText::EndLine() {
  in_first_word_ = false;
  if (!code_ && !line_.begun && IsBlank(line_.held)) {
    EndTable();
    ++blank_lines_;
  } else {
    Release(/*now=*/true);
    line_.kind == Kind::kTableRow ? table_.push_back(line_.held) : out_.push_back('\n');
  }
  if (!code_ && !FenceOf(line_.head).empty()) {
    code_.emplace(line_.head);
  } else if (code_ && code_->EndsWith(line_.head)) {
    code_.reset();
  }
  line_ = {};
}

void GrowingText::EndTable() {
  const std::vector<std::string_view> lines(table_.begin(), table_.end());
  for (size_t i = 0; i < lines.size();) {
    DrawnTable table = DrawTable(std::span(lines).subspan(i), ProseColumns(screen_), screen_.color);
    if (table.lines == 0) table = {1, {table_[i]}};
    PaintRows(table.rows);
    Append(out_, Join(table.rows, "\n"), "\n");
    i += table.lines;
  }
  table_.clear();
}

}  // namespace decentd
