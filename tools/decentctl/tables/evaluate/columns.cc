#include "tools/decentctl/tables/evaluate/columns.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "tools/decentctl/tables/rows.h"

namespace decentd::evaluation {
namespace {

constexpr size_t kMaxListedColumns = 12;

bool LooksLikeAnswer(const std::string& name) {
  return ContainsAny(ColumnKey(name), {"answer", "expected", "truth", "option", "choice"});
}

}  // namespace

Columns::Columns(const Texts& names, const QuestionOptions& options)
    : graded_(!options.grader.empty()) {
  for (const std::string& name : names) keys_.insert(ColumnKey(name));
  const auto has = [&](const std::string& name) {
    const std::string key = ColumnKey(name);
    return keys_.contains(key) || keys_.contains(key.substr(0, key.find('.')));
  };
  for (const auto& [flag, given] : {std::pair("--option-columns", &options.option_columns),
                                    {"--context-columns", &options.context_columns},
                                    {"--ignore-columns", &options.ignored_columns}}) {
    for (const std::string& name : *given) {
      if (!has(name)) problems_.push_back(Concat(flag, ": the file has no column '", name, "'"));
    }
  }
  for (const std::string& name : options.ignored_columns) keys_.erase(ColumnKey(name));
  // Rare names have other meanings beside a usual one.
  const auto present = [&](const std::string& given, Texts usual, Texts rare) {
    if (!given.empty()) return has(given) ? Texts{given} : Texts();
    for (Texts* keys : {&usual, &rare}) {
      std::erase_if(*keys, [&](const std::string& key) { return !has(key); });
    }
    return usual.empty() ? rare : usual;
  };
  questions_ = present(
      options.question_column,
      {"question.stem", "question", "questions", "prompt", "problem", "query", "input", "messages"},
      {"questiontext", "questionstem", "stem", "qtext", "inputs", "goal", "ctx", "startphrase",
       "sentence", "sent1"});
  if (!options.prompt.empty()) {
    const RowPrompt prompt(options.prompt, names);
    questions_ = prompt.fits() ? prompt.columns() : Texts();
    // The models must not read the right answer.
    for (const std::string& name : questions_) keys_.erase(ColumnKey(name));
  }
  answers_ =
      present(options.answer_column,
              {"correctanswer", "expectedanswer", "expected", "groundtruth", "answer", "answers",
               "answerkey", "finalanswer", "reference", "target", "ideal", "label", "solution",
               "toolcalls", "answerindex", "answer.value", "answers.text", "findings"},
              {"bestanswer",
               "correctanswers",
               "rightanswer",
               "goldanswer",
               "referenceanswer",
               "expectedoutput",
               "expected1",
               "correctoption",
               "correctchoice",
               "correctanswernum",
               "answeridx",
               "correctindex",
               "correctidx",
               "finaldecision",
               "mc1targets",
               "mc2targets",
               "targetscores",
               "multiplechoicescores",
               "targets",
               "labels",
               "gold",
               "cop",
               "correct"});
}

void Columns::NoteUnused(const std::vector<Cell>& cells) {
  static const re2::RE2 bookkeeping(
      R"((?:question|q|task|unique|record|source)?(?:id|idx|ind|index|no|nr|number|#)?|unnamed.*|)"
      R"((?:sub)?(?:category|subject|topic|domain)|type|level|difficulty|split|src|language|tags)");
  for (const Cell& cell : cells) {
    if (cell.value.empty() || !noted_.insert(cell.key).second) continue;
    if (!re2::RE2::FullMatch(cell.key, bookkeeping)) unused_.push_back(cell.name);
  }
}

Texts Columns::Warnings() const {
  Texts warnings, rivals = answers_, names = unused_;
  std::erase_if(rivals, [&](const std::string& key) { return !keys_.contains(key); });
  if (rivals.size() > 1 && !LooksLikeAnswer(rivals[0])) {
    warnings.push_back(Concat("the column '", rivals[0], "' counts as the answer, not '", rivals[1],
                              "'; --answer-column names another one"));
  }
  if (names.empty()) return warnings;
  const auto others = std::ranges::stable_partition(names, LooksLikeAnswer);
  const size_t count = names.size(), shown = std::max(count - others.size(), kMaxListedColumns);
  if (count > shown) {
    names.resize(shown);
    names.push_back(Concat("and ", count - shown, " more"));
  }
  warnings.push_back(Concat(
      graded_ ? "columns that only the grader sees: " : "unused columns: ", Join(names, ", "),
      "; see --option-columns, --context-columns and --ignore-columns"));
  return warnings;
}

}  // namespace decentd::evaluation
