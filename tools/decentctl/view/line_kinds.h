// Tells prose from code in a model's text, line by line. Pure.
#pragma once

#include <string>
#include <string_view>

namespace decentd {

inline constexpr std::string_view kMarksOfLine = " \t>-*+#0123456789.)";

// The indentation, and the marks of lists, quotations and headings.
std::string_view MarksOf(std::string_view line);
// The backticks or tildes of a line that can open or close a block of code.
std::string_view FenceOf(std::string_view line);
// Models also write code without a fence, so a line is prose only if it begins, ends or reads as a
// sentence, or has a formula.
bool IsProse(std::string_view line);

// Finds the lines of formulas that stand alone, between "$$" or between "\[" and "\]".
class DisplayedFormula {
 public:
  // Call it once for each line outside of code. An empty line ends an unclosed formula.
  bool Has(std::string_view line);

 private:
  bool is_open_ = false;
};

// Finds the end of a fenced block of code.
class CodeBlock {
 public:
  // REQUIRES: the line has a fence.
  explicit CodeBlock(std::string_view opening);

  // The columns before the opening fence, in a list or in a quotation.
  const std::string& margin() const { return margin_; }
  // Call it once for each further line.
  bool EndsWith(std::string_view line);

 private:
  std::string fence_, margin_;
  bool nests_;  // models nest equal fences when they quote Markdown
  int depth_ = 1;
};

}  // namespace decentd
