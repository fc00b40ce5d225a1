#include "tools/decentctl/tables/grading/trial.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "node/core/assurance.h"
#include "node/core/limits.h"
#include "tools/decentctl/tables/grading/statistics.h"

namespace decentd::evaluation {
namespace {

std::ptrdiff_t VotesFor(const Trial& trial, const Grade& grade) {
  return grade.result.empty() ? 0 : std::ranges::count(trial.grades, grade.result, &Grade::result);
}

std::optional<size_t> MostFrequentWrong(const Trial& trial) {
  const auto rank = [&](size_t i) {
    return std::pair(VotesFor(trial, trial.grades[i]), trial.input.answers[i].digest);
  };
  std::optional<size_t> best;
  for (size_t i = 0; i < trial.grades.size(); ++i) {
    if (!trial.grades[i].right && (!best || rank(i) > rank(*best))) best = i;
  }
  return best;
}

}  // namespace

std::optional<size_t> Trial::AnswerOf(NodeIndex member) const {
  const auto found = std::ranges::find(input.answers, member, &AggregateAnswer::author);
  if (found == input.answers.end()) return std::nullopt;
  return static_cast<size_t>(found - input.answers.begin());
}

const AggregateSheet* Trial::SheetOf(NodeIndex member) const {
  const auto found = std::ranges::find(input.sheets, member, &AggregateSheet::author);
  return found == input.sheets.end() ? nullptr : &*found;
}

bool CouncilIsRight(const Roster& council, Rule rule, const Trial& trial) {
  if (!trial.decided || std::ranges::none_of(trial.grades, &Grade::right)) return false;
  const Roster roster = trial.Asked(council);
  const size_t winner = Aggregate(roster, rule, trial.input).ranking.front();
  const std::vector<bool> required(trial.input.answers[winner].calls.size(), false);
  return trial.grades[winner].right &&
         (required.empty() ||
          Assure(roster, trial.input, winner, required).withheld == Withheld::kNo);
}

double PluralityIsRight(const Trial& trial) {
  std::ptrdiff_t most = 0;
  for (const Grade& grade : trial.grades) most = std::max(most, VotesFor(trial, grade));
  Sample leading;
  for (const Grade& grade : trial.grades) {
    if (VotesFor(trial, grade) == most) leading.push_back(grade.right);
  }
  return Mean(leading);
}

Trial Without(const Roster& council, Trial trial, NodeIndex member) {
  const Roster roster = trial.Asked(council);
  if (const auto own = trial.AnswerOf(member)) {
    trial.grades.erase(trial.grades.begin() + static_cast<std::ptrdiff_t>(*own));
  }
  const auto is_own = [&](const auto& item) { return item.author == member; };
  std::erase_if(trial.input.answers, is_own);
  std::erase_if(trial.input.sheets, is_own);
  for (AggregateSheet& sheet : trial.input.sheets) std::erase_if(sheet.entries, is_own);
  trial.decided = std::ssize(trial.input.answers) >= roster.minimum(Phase::kAnswer) &&
                  std::ssize(trial.input.sheets) >= roster.minimum(Phase::kSheet);
  return trial;
}

void CopyAnswer(Trial& trial, size_t from, size_t to) {
  std::vector<AggregateAnswer>& answers = trial.input.answers;
  answers[to].text = answers[from].text;
  answers[to].result = answers[from].result;
  answers[to].calls = answers[from].calls;
  answers[to].form = answers[from].form;
  trial.grades[to] = trial.grades[from];
  for (AggregateSheet& sheet : trial.input.sheets) {
    sheet.entries[to] = sheet.entries[from];
    sheet.entries[to].author = answers[to].author;
  }
}

Trial TurnedFaulty(Trial trial, const std::vector<NodeIndex>& members) {
  const std::optional<size_t> wrong = MostFrequentWrong(trial);
  if (!wrong || members.empty()) return trial;
  const size_t favoured = trial.AnswerOf(members[0]).value_or(*wrong);
  CopyAnswer(trial, *wrong, favoured);
  for (AggregateSheet& sheet : trial.input.sheets) {
    if (std::ranges::count(members, sheet.author) == 0) continue;
    for (size_t i = 0; i < trial.grades.size(); ++i) {
      SheetEntry& entry = sheet.entries[i];
      const bool full = i == favoured;
      entry = {entry.author,
               std::vector<uint32_t>(entry.scores.size(), full ? limits::kMaxScore : 0)};
      entry.same_result = trial.grades[i].result == trial.grades[favoured].result;
      entry.claim = entry.same_result ? trial.grades[favoured].result : "";
    }
  }
  return trial;
}

}  // namespace decentd::evaluation
