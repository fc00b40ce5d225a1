#include "tools/decentctl/view/line_kinds.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

// Words such as "-v" and "--all", outside spans of code.
size_t CountOptions(std::string_view line) {
  size_t options = 0;
  bool in_code = false;
  for (const std::string_view word : Split(line, ' ')) {
    const size_t dashes = word.find_first_not_of('-');
    options += !in_code && (dashes == 1 || dashes == 2) && absl::ascii_isalpha(word[dashes]);
    if (std::ranges::count(word, '`') % 2 == 1) in_code = !in_code;
  }
  return options;
}

// The gap between both ranges has the symbols of formulas, trees and diagrams.
bool BeginsWithOtherScript(std::string_view line) {
  return (line >= "\u00C0" && line < "\u2000") || (line >= "\u3001" && line < "\uD7FF");
}

bool EndsAsChineseSentence(std::string_view line) {
  return line.ends_with("。") || line.ends_with("！") || line.ends_with("？") ||
         line.ends_with("：");
}

// A sentence can begin and end with a formula, a quotation or a symbol. Code has English only in
// its strings and comments.
bool HasWordsOrFormula(std::string_view line) {
  if (ContainsAny(line, {"\\frac", "\\cdot", "\\times", "\\approx", "\\text{"})) return true;
  const bool quotes = absl::ascii_islower(line[0]) && ContainsAny(line, {"\"", " '"});
  if (quotes || ContainsAny(line, {"=\"", "(\"", "('", " = \"", "// ", " # ", " -- "}))
    return false;
  return ContainsAny(line, {" the ", " you ", " that ", " with ", " of "}) &&
         ContainsAny(line, {" is ", " are ", " to ", " in ", " and ", " a ", " of the ", " if "});
}

}  // namespace

std::string_view MarksOf(std::string_view line) {
  const size_t end = line.find_first_not_of(kMarksOfLine);
  return line.substr(0, line.substr(0, end).find_last_of(" \t") + 1);
}

std::string_view FenceOf(std::string_view line) {
  line.remove_prefix(MarksOf(line).size());
  if (!line.starts_with("```") && !line.starts_with("~~~")) return {};
  const std::string_view fence = line.substr(0, line.find_first_not_of(line.front()));
  return line.find(line.front(), fence.size()) == line.npos ? fence : std::string_view();
}

bool IsProse(std::string_view line) {
  const std::string_view marks = MarksOf(line);
  if (line.find('\t') != line.npos || (IsBlank(marks) && marks.size() >= 4)) return false;
  line.remove_prefix(marks.size());
  if (line.starts_with("**") || marks.starts_with("##")) return true;
  line = line.substr(0, line.find_last_not_of(" *") + 1);
  if (line.size() < 2 || CountOptions(line) >= 2) return false;
  const size_t word = line.find_first_not_of("abcdefghijklmnopqrstuvwxyz", 1);
  const bool is_capital =
      absl::ascii_isupper(line[0]) &&
      (word == line.npos || std::string_view(" ,:'").find(line[word]) != line.npos);
  const bool begins =
      (is_capital || BeginsWithOtherScript(line)) && line.find_first_of("=|\\\"") == line.npos;
  const bool ends = std::string_view(".!?").find(line.back()) != line.npos &&
                    std::string_view(" ./$").find(line[line.size() - 2]) == line.npos;
  return begins || ends || EndsAsChineseSentence(line) || HasWordsOrFormula(line);
}

bool DisplayedFormula::Has(std::string_view line) {
  line = Trim(line);
  const bool opens = !is_open_ && (line.starts_with("$$") || line.starts_with("\\["));
  if (!opens && !is_open_) return false;
  is_open_ = !line.empty() && !ContainsAny(line.substr(opens ? 2 : 0), {"$$", "\\]"});
  return !line.empty();
}

CodeBlock::CodeBlock(std::string_view opening)
    : fence_(FenceOf(opening)),
      margin_(MarksOf(opening)),
      nests_(Trim(opening).ends_with("markdown") || Trim(opening).ends_with("`md")) {
  for (char& c : margin_) c = c == '\t' || c == '>' ? c : ' ';
}

bool CodeBlock::EndsWith(std::string_view line) {
  const size_t marks = MarksOf(line).size();
  if (marks >= margin_.size() + 4 || !FenceOf(line).starts_with(fence_) ||
      line.find_first_not_of(" \t>") != marks) {
    return false;
  }
  depth_ += FenceOf(line) == Trim(line.substr(marks)) ? -1 : static_cast<int>(nests_);
  return depth_ == 0;
}

}  // namespace decentd
