// Shows a cell's number as a spreadsheet does in English (ECMA-376, part 1, 18.8.31). Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace decentd::office {

// A date whose form depends on the reader's country gets the unambiguous form of ISO 8601.
std::string_view BuiltInFormat(size_t id);

class NumberFormat {
 public:
  explicit NumberFormat(std::string_view code = "");

  // `stored`: the number as the file spells it. Without a format, an integer keeps all its digits.
  std::string Show(const std::string& stored, bool from_1904 = false) const;

  // Whether the section for texts lacks the cell's text, as in ";;;".
  bool hides_text() const { return hides_text_; }

  struct Token {
    // '"' text, '0' a digit, 'G' General, 'E' exponent, 'A' AM/PM, '[' elapsed time, 'n' minutes,
    // or one of "ymdhs.,/%".
    char kind;
    std::string text;
  };

 private:
  struct Section {
    std::vector<Token> tokens{};
    std::string comparison{};  // with `bound`, as in [>=100]
    double bound = 0;
  };
  void AddBracket(const std::string& content);

  std::vector<Section> sections_;
  bool hides_text_ = false;
};

}  // namespace decentd::office
