#include "tools/decentctl/tables/evaluate/row_choices.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <utility>

#include "crypto/digest.h"
#include "tools/decentctl/tables/grading/final_result.h"

namespace decentd::evaluation {
namespace {

using re2::RE2;

// The columns with a common stem and a last letter or number. A and 1 have the position 1.
using Series = std::map<size_t, Cell>;

std::map<std::string, Series> SeriesByStem(const std::vector<Cell>& cells) {
  static const RE2 numbered(R"((\D*?)[.(#]?(?:(\d\d?)|([a-z]))[).:]?)");
  std::map<std::string, Series> all;
  for (const Cell& cell : cells) {
    std::string stem, number, letter;
    if (!RE2::FullMatch(cell.key, numbered, &stem, &number, &letter)) continue;
    all[stem][letter.empty() ? std::stoul(number) : static_cast<size_t>(letter[0] - 'a' + 1)] =
        cell;
  }
  for (auto& [stem, series] : all) {
    // After a gap, a late letter has another meaning, as in Q or "answers".
    size_t last = 9;
    while (series.contains(last) && series.contains(last + 1)) ++last;
    std::erase_if(series, [&](const auto& member) {
      return member.first > last && member.second.key.find_first_of("0123456789") == stem.npos;
    });
  }
  std::erase_if(all, [](const auto& named) {
    return named.second.size() < 2 || named.second.begin()->first > 2;
  });
  return all;
}

// Blank cells at the end are no options. `names` has an empty name for a missing column.
Choices ChoicesInColumns(Cells& cells, const Texts& names) {
  Choices choices;
  for (size_t i = 0; i < names.size(); ++i) {
    const Cell cell = names[i].empty() ? Cell() : cells.Take({names[i]});
    if (cell.value.is_null()) continue;
    if (i > choices.texts.size()) {
      throw BadRow("the option ", OptionLetter(choices.texts.size()), " is empty");
    }
    choices.texts.push_back(CellText(cell.value));
    choices.columns.push_back(cell.key);
  }
  return choices;
}

// "a ) 12 , b ) 15" or "(A) Rome (B) Lima".
Texts LetteredParts(const std::string& text) {
  static const RE2 lettered(R"((?:^|[\s,;]+)\(?([A-Za-z]) ?[).:] )");
  Texts parts;
  const char* start = nullptr;
  re2::StringPiece match[2];
  for (size_t at = 0; lettered.Match(text, at, text.size(), RE2::UNANCHORED, match, 2);) {
    at = static_cast<size_t>(match[0].data() - text.data()) + match[0].size();
    if (LowerCase({match[1].data(), 1}) != LowerCase(OptionLetter(parts.size()))) continue;
    if (start != nullptr) parts.back().assign(start, match[0].data());
    start = text.data() + at;
    parts.emplace_back(start);
  }
  return parts;
}

Choices ChoicesInList(Cells& cells, const Cell& cell) {
  const Texts label_names = {"label", "labels"};
  const Json list = UnpackedList(cell.value);
  Choices choices;
  if (list.contains("text")) return {CellTexts(list["text"]), CellTexts(Member(list, label_names))};
  if (list.is_primitive()) {
    choices.texts = LetteredParts(CellText(list));
    if (choices.texts.size() >= 2) return choices;
    throw BadRow("expected a list such as [\"one\", \"two\"] in the column '", cell.name,
                 "'; --option-columns names other columns, and --ignore-columns leaves it out");
  }
  for (const auto& item : list.items()) {
    const Json& option = item.value();
    const Json text = Member(option, {"text", "atext", "content", "value"});
    choices.texts.push_back(CellText(text.is_null() ? option : text));
    if (list.is_object()) choices.labels.push_back(item.key());
    if (!text.is_null()) choices.labels.push_back(CellText(Member(option, {"label", "aid", "id"})));
  }
  if (choices.labels.empty()) {
    const Cell labels = cells.Take({"choices.label", "choices.labels", "options.label", "labels"});
    choices.labels = CellTexts(Unpacked(labels.value));
    // 0 and 1 mark wrong and right options.
    const auto is_mark = [](const std::string& label) { return label == "0" || label == "1"; };
    if (std::ranges::all_of(choices.labels, is_mark)) choices.labels.clear();
  }
  return choices;
}

Texts WrongAnswers(Cells& cells) {
  static const RE2 wrong(R"((?:(?:incorrect|wrong|false)(?:answer|option|choice)|distractor))"
                         R"((?:(s)|\d*|[a-z]))");
  Texts texts = CellTexts(cells.Take({"bestincorrectanswer"}).value);
  if (!texts.empty()) return texts;
  for (const Cell& cell : cells.Unused()) {
    std::string plural;
    if (!RE2::FullMatch(cell.key, wrong, &plural)) continue;
    const Json value = cells.Take({cell.key}).value;
    for (const std::string& text : CellTexts(plural.empty() ? value : UnpackedList(value))) {
      const bool joined = !plural.empty() && value.is_string() && text == CellText(value);
      for (const std::string_view part : Split(text, joined ? ';' : '\0')) {
        if (!IsBlank(part)) texts.emplace_back(Trim(part));
      }
    }
  }
  return texts;
}

// Each option, and whether it is right.
std::map<std::string, bool> MarksOf(Cells& cells, const Cell& answer, const Choices& listed) {
  static const RE2 scored(R"(mc\dtargets|targetscores|multiplechoicescores|labels)");
  std::map<std::string, bool> marks;
  if (RE2::FullMatch(answer.key, scored)) {
    Json scores = Unpacked(answer.value);
    Texts texts = listed.texts;
    if (scores.contains("choices")) {
      texts = CellTexts(scores["choices"]);
      scores = Member(scores, {"labels"});
    } else if (scores.is_object()) {
      texts.clear();
      for (const auto& item : scores.items()) texts.push_back(item.key());
    }
    if (!scores.is_structured()) return marks;
    size_t count = 0;
    for (const Json& score : scores) {
      if ((score != 0 && score != 1) || scores.size() != texts.size()) {
        throw BadRow("expected 0 or 1 for each option in the column '", answer.name, "'");
      }
      marks[texts[count++]] |= score == 1;
    }
  } else if (listed.texts.empty() && !answer.value.empty() && !answer.value.is_object()) {
    for (const std::string& text : WrongAnswers(cells)) marks[text] = false;
    if (!marks.empty()) marks[CellTexts(answer.value).front()] = true;
  }
  return marks;
}

}  // namespace

Choices ListedChoices(Cells& cells, const Texts& columns, bool has_answer) {
  if (columns.size() > 1) return ChoicesInColumns(cells, columns);
  const Cell list =
      cells.Take(!columns.empty() ? columns
                                  : Texts{"options", "choices", "choices.text", "options.text",
                                          "question.choices", "endings", "multiplechoicetargets",
                                          "answerchoices", "answeroptions"});
  if (!list.value.is_null()) return ChoicesInList(cells, list);
  if (!columns.empty()) return {};
  Texts stems = {"option", "choice", "options", "choices", "opt", "ending", "mcanswer", ""};
  if (has_answer) {
    stems.insert(stems.end(), {"op", "answer", "ans", "sol", "solution", "alternative"});
  }
  const std::map<std::string, Series> all = SeriesByStem(cells.Unused());
  for (const std::string& stem : stems) {
    const auto found = all.find(stem);
    if (found == all.end()) continue;
    const Series& series = found->second;
    const bool from_zero = series.contains(0);
    // "answer" and "answer2" are no series.
    if (!from_zero && !series.contains(1) && stem == "answer") continue;
    Texts names(series.rbegin()->first + 1);
    for (const auto& [position, cell] : series) names[position] = cell.key;
    if (!from_zero) names.erase(names.begin());
    Choices choices = ChoicesInColumns(cells, names);
    choices.from_zero = from_zero;
    if (!choices.texts.empty()) return choices;
  }
  return {};
}

Choices MarkedChoices(Cells& cells, const Cell& answer, Choices listed, const std::string& seed) {
  std::map<Digest, std::pair<std::string, bool>> sorted;
  for (const auto& mark : MarksOf(cells, answer, listed)) {
    sorted.emplace(Sha256(Concat(seed, "\n", mark.first)), mark);
  }
  if (sorted.empty()) return listed;
  Choices choices;
  for (const auto& [hash, mark] : sorted) {
    if (mark.second) choices.right.push_back(choices.texts.size());
    choices.texts.push_back(mark.first);
  }
  if (choices.right.empty() || choices.right.size() == sorted.size()) {
    throw BadRow("expected at least one right and one wrong option");
  }
  return choices;
}

Texts SuspectedChoices(const std::vector<Cell>& unused, const std::string& answer) {
  static const RE2 reference(R"(\(?[A-Ja-j\d]\)?)");
  const bool refers = RE2::FullMatch(answer, reference);
  Texts names;
  for (const Cell& cell : unused) {
    if (cell.value.empty()) continue;
    const bool named = ContainsAny(cell.key, {"option", "choice"});
    const std::string text = cell.value.is_string() ? CellText(cell.value) : "";
    const bool list = cell.value.is_array() || (text.starts_with('[') && text.ends_with(']'));
    if (list && (named || ContainsAny(cell.key, {"candidate", "alternative", "classes"})) &&
        !ContainsAny(cell.key, {"answer"})) {
      return {cell.name};
    }
    if (named) names.push_back(cell.name);
  }
  if (names.size() >= 2) return names;
  for (const auto& [stem, series] : SeriesByStem(unused)) {
    names.clear();
    bool has_answer = false;
    for (const auto& [position, cell] : series) {
      // Operands and measurements are numbers.
      if (!cell.value.is_string() || WholeNumber(CellText(cell.value))) continue;
      names.push_back(cell.name);
      has_answer |= CellText(cell.value) == answer;
    }
    if (names.size() >= 2 && (refers || has_answer)) return names;
  }
  return {};
}

}  // namespace decentd::evaluation
