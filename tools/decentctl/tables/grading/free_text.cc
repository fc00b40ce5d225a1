#include "tools/decentctl/tables/grading/free_text.h"

#include <re2/re2.h>

#include <algorithm>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "tools/decentctl/tables/grading/final_result.h"

namespace decentd::evaluation {
namespace {

using re2::RE2;

// "U.S.A.", "McDonald's" and "1,000km" become "usa", "mcdonalds" and "1000 km".
std::string JoinedWords(std::string text) {
  static const RE2 initial(R"(\b([A-Za-z])\.\b)"), apostrophe(R"(\b['’]\b)"),
      group(R"(\b,(\d{3})\b)"), unit(R"((\d)([kcm]?[mgl]|ft|lbs?|mph)\b)");
  RE2::GlobalReplace(&text, apostrophe, "");
  RE2::GlobalReplace(&text, initial, R"(\1)");
  RE2::GlobalReplace(&text, unit, R"(\1 \2)");
  RE2::GlobalReplace(&text, group, R"(\1)");
  return PlainWords(text);
}

// A wrong answer can repeat the question's alternatives, so only the first one that it affirms
// counts. All arguments are plain words.
bool Affirms(std::string words, const std::string& wanted, const std::string& asked) {
  static const RE2 alternatives(R"(( \S+ )(?:or|vs|versus)(?: a)?( \S+ ))");
  std::string left = wanted, right = wanted;
  RE2::PartialMatch(asked, alternatives, &left, &right);
  for (const char* link : {"or", "and"})
    words = absl::StrReplaceAll(words, {{left + link + right, " "}, {right + link + left, " "}});
  for (const std::string& name : {wanted, left, right}) {
    for (const char* denial : {" than", " not", " unlike"})
      words = absl::StrReplaceAll(words, {{denial + name, " "}});
  }
  const auto precedes = [&](const std::string& rival) {
    return !ContainsAny(wanted, {rival}) && words.find(rival) < words.find(wanted);
  };
  return ContainsAny(words, {wanted}) && !precedes(left) && !precedes(right);
}

}  // namespace

bool GivesAnswer(const std::string& text, const std::vector<std::string>& accepted,
                 const std::string& question) {
  static const RE2 letter_a(R"(\bA(?:[^\w ]|\s*$)|\w A\b)");  // not the article
  const std::string marked = MarkedResult(text);
  const auto in_spelling = [&](auto words_of) {
    const std::string words = words_of(text), asked = words_of(question);
    return std::ranges::any_of(accepted, [&](const std::string& one) {
      if (one == "A") return RE2::PartialMatch(text, letter_a);
      const std::string wanted = words_of(one);
      if (IsBlank(wanted)) return !one.empty() && ContainsAny(text, {one});
      if (!ContainsAny(asked, {wanted})) return ContainsAny(words, {wanted});
      return Affirms(marked.empty() ? words : words_of(marked), wanted, asked);
    });
  };
  return in_spelling(PlainWords) || in_spelling(JoinedWords);
}

}  // namespace decentd::evaluation
