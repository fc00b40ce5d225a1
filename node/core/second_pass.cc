#include "node/core/second_pass.h"

#include <algorithm>
#include <utility>

#include "node/core/aggregate/support.h"
#include "node/core/points.h"

namespace decentd {
namespace {

bool WasRead(const SheetEntry& entry) { return !entry.declined && !entry.partial; }

bool ClearlyPrefers(const SheetEntry& one, const SheetEntry& other) {
  return WasRead(one) &&
         Points(one, Reading::kOverall).IsClearlyAbove(Points(other, Reading::kOverall));
}

}  // namespace

bool IsCheck(const Query& query) {
  if (!query.parent || query.policy != kCheckModelName || query.messages.empty()) return false;
  const Parent& parent = *query.parent;
  const ChatMessage& last = query.messages.back();
  return parent.round == RoundId{} && parent.shared && parent.prompt_version == 0 &&
         parent.winner.size() <= limits::kMaxPayloadBytes && last.role == "user" &&
         last.content == kLastMessageOfCheck && last.images.empty();
}

void SeparateFirstWinner(Sheet& sheet) {
  if (sheet.entries.empty() || sheet.entries.back().author != kFirstWinner) return;
  sheet.parent_winner = std::move(sheet.entries.back());
  sheet.parent_winner->author = {};
  sheet.entries.pop_back();
}

int EnoughJudges(const Roster& roster) {
  return std::min(static_cast<int>(aggregate::MinMembers(roster)), roster.minimum(Phase::kSheet));
}

Preferences PreferencesOf(const Roster& roster, const Query& query, const AggregateInput& input,
                          size_t position, std::span<const Sheet* const> sheets) {
  Preferences out{.needed = EnoughJudges(roster)};
  const AggregateAnswer& answer = input.answers[position];
  if (!answer.calls.empty() || answer.form == AggregateAnswer::Form::kInvalid) return out;
  for (const Sheet* sheet : sheets) {
    if (!sheet->parent_winner || !WasRead(*sheet->parent_winner)) continue;
    const SheetEntry &first = *sheet->parent_winner, &fresh = sheet->entries[position];
    // A CLAIM names only the main part of a structured answer.
    const bool same_result = !first.claim.empty() && first.claim == fresh.claim &&
                             query.sampling.response_format.empty();
    const bool may_replace =
        !query.parent->shared || same_result || Points(first, Reading::kOverall) < kGoodPoints;
    out.for_new += may_replace && ClearlyPrefers(fresh, first);
    out.for_first += ClearlyPrefers(first, fresh);
  }
  return out;
}

}  // namespace decentd
