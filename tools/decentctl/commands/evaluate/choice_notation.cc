#include "tools/decentctl/commands/evaluate/choice_notation.h"

#include <re2/re2.h>

#include <algorithm>

#include "node/text/text.h"

namespace decentd::evaluation {

Readings ReadingsOf(const std::string& answer, bool is_number, const Choices& choices) {
  static const re2::RE2 lettered(R"(\(?([A-Za-z])(?:[.)]( .*)?)?)");
  Readings readings;
  const auto add = [&](Notation notation, size_t position) {
    if (position < (choices.texts.empty() ? kMaxOptions : choices.texts.size()))
      readings[notation] = position;
  };
  const auto find = [&](Notation notation, const std::vector<std::string>& texts) {
    const auto found = std::ranges::find(texts, answer);
    if (found != texts.end()) add(notation, static_cast<size_t>(found - texts.begin()));
  };
  find(Notation::kLabel, choices.labels);
  if (!readings.empty()) return readings;
  if (!is_number) find(Notation::kText, choices.texts);
  // An option such as "E. coli" only resembles a letter with a text.
  std::string letter, text;
  if (re2::RE2::FullMatch(answer, lettered, &letter, &text) && (text.empty() || readings.empty()))
    add(Notation::kLabel, static_cast<size_t>(LowerCase(letter)[0] - 'a'));
  if (size_t index = 0; ParseNumber(answer, index)) add(Notation::kIndex, index);
  return readings;
}

void FileNotation::Observe(const Readings& readings) {
  if (readings.size() != 1) return;
  const auto [notation, position] = *readings.begin();
  // Without a 0, positions could count from 1.
  if (notation != Notation::kIndex || position == 0) shown_.insert(notation);
}

std::set<size_t> FileNotation::Options(const Readings& readings) const {
  std::set<size_t> all, shown;
  for (const auto& [notation, position] : readings) {
    if (notation != Notation::kIndex || readings.size() > 1) all.insert(position);
    if (shown_.contains(notation)) shown.insert(position);
  }
  return shown.empty() ? all : shown;
}

}  // namespace decentd::evaluation
