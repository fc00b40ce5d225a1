#include "node/proof/too_long.h"

#include <algorithm>

#include "node/base/text/text.h"
#include "node/core/candidates.h"
#include "node/core/long_answers.h"
#include "node/proof/delivery.h"
#include "node/proof/facts.h"

namespace decentd {
namespace {

// No release skips an answer of this size, so only a faulty judge can state that it does.
constexpr size_t kNeverSkippedBytes = 8'192;

std::vector<size_t> SkippedAnswers(const CheckedBundle& proof) {
  std::vector<size_t> positions;
  for (size_t i = 0; proof.aggregate && i < proof.input->answers.size(); ++i) {
    if (!JudgesSkipping(proof, i).empty()) positions.push_back(i);
  }
  return positions;
}

}  // namespace

bool SkipsForLength(const CheckedBundle& proof, size_t sheet, size_t position) {
  const SheetEntry& entry = proof.input->sheets[sheet].entries[position];
  if (!entry.declined || IsCandidate(proof.input->answers[position].author)) return false;
  const Answer& answer = AnswerAt(proof, position);
  // The sheets of the oldest rosters have no reasons.
  return AnswerBytes(answer.text, answer.tool_calls) > kNeverSkippedBytes &&
         (entry.reason.starts_with(kTooLongReason) || !proof.roster.Allows(Feature::kSheetNotes));
}

std::vector<std::string> JudgesSkipping(const CheckedBundle& proof, size_t position) {
  std::vector<std::string> names;
  for (size_t i = 0; proof.aggregate && i < proof.input->sheets.size(); ++i) {
    if (!SkipsForLength(proof, i, position)) continue;
    names.push_back(proof.roster.node(proof.input->sheets[i].author).name);
  }
  return names;
}

bool IsMostlySkipped(const CheckedBundle& proof, size_t position) {
  const size_t skipping = JudgesSkipping(proof, position).size();
  return skipping > 0 && 2 * skipping >= proof.input->sheets.size();
}

Acceptance AcceptanceByReaders(const CheckedBundle& proof, size_t position) {
  AggregateInput read{proof.input->answers, {}, {}};
  for (size_t i = 0; i < proof.input->sheets.size(); ++i) {
    if (!SkipsForLength(proof, i, position)) read.sheets.push_back(proof.input->sheets[i]);
  }
  return AcceptanceOf(proof.roster, read, position);
}

std::vector<std::string> AuthorsOfTooLongAnswers(const CheckedBundle& proof) {
  std::vector<std::string> names;
  for (const size_t position : SkippedAnswers(proof)) {
    names.push_back(proof.roster.node(proof.input->answers[position].author).name);
  }
  return names;
}

std::string TooLongWarning(const CheckedBundle& proof) {
  std::vector<std::string> clauses;
  for (const size_t position : SkippedAnswers(proof)) {
    const std::vector<std::string> judges = JudgesSkipping(proof, position);
    std::string who = "the judges";
    if (judges.size() < proof.input->sheets.size()) {
      who = Concat(judges.size() == 1 ? "the judge of " : "the judges of ", Join(judges, " and "));
    }
    clauses.push_back(
        Concat(who, " did not read the answer of ",
               ModelAndName(proof.roster.node(proof.input->answers[position].author))));
  }
  if (clauses.empty()) return "";
  return Concat("Too long: ", Join(clauses, ", and "), ". To read it, run: decentctl explain ",
                proof.round.Hex().substr(0, 8), " --answer ",
                AuthorsOfTooLongAnswers(proof).front());
}

}  // namespace decentd
