#include "tools/decentctl/tables/evaluate/choice_notation.h"

#include <re2/re2.h>

#include <algorithm>

#include "node/base/text/text.h"
#include "tools/decentctl/tables/rows.h"

namespace decentd::evaluation {

std::string OptionLetter(size_t position) { return {static_cast<char>('A' + position)}; }

const std::map<std::string, Notation>& NotationsByName() {
  static const std::map<std::string, Notation> names = {{"letter", Notation::kLabel},
                                                        {"text", Notation::kText},
                                                        {"from0", Notation::kFromZero},
                                                        {"from1", Notation::kFromOne}};
  return names;
}

Readings ReadingsOf(const std::string& answer, const Choices& choices) {
  static const re2::RE2 lettered(R"((?i:option |choice )?\(?([A-Za-z])(?:[.)](?: (.*))?)?)"),
      whole(R"((\d{1,3})(?:\.0+)?(?:[eE]\+0+)?)");  // pandas writes 2.0 if a column has gaps
  Readings readings;
  const auto add = [&](Notation notation, size_t position) {
    if (position < (choices.texts.empty() ? kMaxOptions : choices.texts.size()))
      readings[notation] = position;
  };
  const auto find = [&](Notation notation, const std::vector<std::string>& texts,
                        const std::string& text, auto spelling) {
    const auto found = std::ranges::find(texts, text, spelling);
    if (found != texts.end()) add(notation, static_cast<size_t>(found - texts.begin()));
  };
  find(Notation::kLabel, choices.labels, answer, Trim);
  if (!readings.empty()) return readings;
  find(Notation::kText, choices.texts, answer, Trim);
  // An option such as "E. coli" only resembles a letter with a text.
  std::string letter, text;
  if (re2::RE2::FullMatch(answer, lettered, &letter, &text) && (text.empty() || readings.empty())) {
    const auto position = static_cast<size_t>(LowerCase(letter)[0] - 'a');
    const auto& texts = choices.texts;
    if (text.empty() || std::ranges::count(texts, text) == 0 ||
        (position < texts.size() && texts[position] == text)) {
      add(Notation::kLabel, position);
    }
  }
  if (size_t number = 0; re2::RE2::FullMatch(answer, whole, &number)) {
    add(Notation::kFromZero, number);
    if (number > 0 && !choices.from_zero) add(Notation::kFromOne, number - 1);
    return readings;
  }
  if (readings.empty()) find(Notation::kLabel, choices.columns, ColumnKey(answer), Trim);
  if (readings.empty()) find(Notation::kText, choices.texts, LowerCase(answer), LowerCase);
  return readings;
}

void FileNotation::Observe(const Readings& readings, size_t line) {
  ++answers_;
  from_one_ += readings.count(Notation::kFromOne);
  if (readings.size() == 1) first_lines_.emplace(readings.begin()->first, line);
}

bool FileNotation::Shows(Notation notation) const {
  if (given_) return notation == *given_;
  // Among texts or letters, a lone 4 is a mistake.
  return first_lines_.contains(notation) &&
         (notation != Notation::kFromOne || 2 * from_one_ > answers_);
}

std::set<size_t> FileNotation::Options(const Readings& readings) const {
  std::set<size_t> all, shown;
  for (const auto& [notation, position] : readings) {
    if (readings.size() > 1 || notation != Notation::kFromOne) all.insert(position);
    if (Shows(notation)) shown.insert(position);
  }
  return shown.empty() && !given_ ? all : shown;
}

std::string FileNotation::Contradiction() const {
  if (!Shows(Notation::kFromZero) || !Shows(Notation::kFromOne)) return "";
  return Concat("the answer in line ", first_lines_.at(Notation::kFromZero),
                " counts from 0, but the one in line ", first_lines_.at(Notation::kFromOne),
                " from 1; use --answer-notation from0 or from1");
}

}  // namespace decentd::evaluation
