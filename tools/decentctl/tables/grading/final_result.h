// Finds the final result in a model's text, without knowing the right one. Pure, thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace decentd::evaluation {

// The words without case, Latin accents, punctuation and English articles. Spaces surround each
// word.
std::string PlainWords(std::string_view text);

// The text after the last mark such as "the answer is", or in the last \boxed{}. Otherwise empty.
std::string MarkedResult(const std::string& text);

// The value of a text that is one number, such as "-1,234.5", "3,5", "1/4" or "$12".
std::optional<double> WholeNumber(std::string text);
// The marked number, or else the last one.
std::optional<double> FinalNumber(const std::string& text);

// A capital letter, or empty if the text chooses no option or several. `options` may be unknown.
std::string FinalChoice(const std::string& text, const std::vector<std::string>& options);

// "yes", "no" or empty: the marked verdict, or else the one that begins the text, or else the last.
std::string FinalYesOrNo(const std::string& text);

struct Equation {
  std::string subject{};  // a variable or a function before "=", or empty
  std::string value{};

  // True for x and y, and for the sine and the cosine. y and f(x) can be the same.
  bool HasOtherSubject(const Equation& other) const;
};

// One spelling for a formula in LaTeX. It does not recognise equal values of different formulas.
Equation PlainEquation(std::string text);
// The marked formula, or else the one in the last line, in that spelling.
Equation FinalEquation(const std::string& text);

// The marked result of an unknown kind, in one spelling. Empty if the mark precedes prose or code.
std::string MarkedVote(const std::string& text);

// One word for each free text: the name or number that it shares with most of the other texts.
// Words of the question count only if the text has no others.
std::vector<std::string> KeyWords(const std::string& question,
                                  const std::vector<std::string>& texts);

}  // namespace decentd::evaluation
