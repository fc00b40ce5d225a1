#include "node/proof/uncompared.h"

#include <algorithm>

#include "node/core/confidence.h"
#include "node/proof/delivery.h"
#include "node/proof/facts.h"

namespace decentd {
namespace {

// The sheets that note one result for two answers, and those that tell the answers apart.
struct SheetsOnPair {
  int joining = 0, separating = 0;
};

SheetsOnPair CountSheetsOnPair(const CheckedBundle& proof, size_t a, size_t b) {
  const std::vector<AggregateAnswer>& answers = proof.input->answers;
  const auto is_unread = [](const SheetEntry& one) { return one.partial && one.claim.empty(); };
  SheetsOnPair sheets;
  const auto count = [&](bool is_same) { ++(is_same ? sheets.joining : sheets.separating); };
  for (const AggregateSheet& sheet : proof.input->sheets) {
    const SheetEntry &one = sheet.entries[a], &other = sheet.entries[b];
    if (is_unread(one) || is_unread(other)) continue;
    if (proof.roster.Allows(Feature::kClaims)) {
      if (!one.claim.empty() || !other.claim.empty()) count(one.claim == other.claim);
    } else if (proof.roster.Allows(Feature::kSheetNotes)) {
      if (sheet.author == answers[a].author) count(other.same_result);
      if (sheet.author == answers[b].author) count(one.same_result);
    }
  }
  return sheets;
}

}  // namespace

std::vector<size_t> UncomparedAnswers(const CheckedBundle& proof) {
  const AggregateInput& input = *proof.input;
  const size_t winner = WinnerIn(*proof.aggregate);
  const auto is_text = [&](size_t position) {
    const AggregateAnswer& answer = input.answers[position];
    return answer.calls.empty() && answer.form == AggregateAnswer::Form::kText;
  };
  if (input.sheets.empty() || LacksReaders(proof.roster, input) || !is_text(winner)) return {};
  // Essays need no comparison, and a format shows a difference without judges.
  const bool needs_sheets = proof.query.sampling.response_format.empty() &&
                            StatesResult(proof.roster, input, winner, AnswerAt(proof, winner));
  std::vector<size_t> uncompared;
  for (size_t i = 0; i < input.answers.size(); ++i) {
    if (!is_text(i) || std::ranges::binary_search(proof.aggregate->support[winner], i)) continue;
    const auto [joining, separating] = CountSheetsOnPair(proof, winner, i);
    if (joining > separating || (separating == 0 && needs_sheets)) uncompared.push_back(i);
  }
  return uncompared;
}

}  // namespace decentd
