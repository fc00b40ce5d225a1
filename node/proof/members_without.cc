#include "node/proof/members_without.h"

#include <algorithm>
#include <optional>
#include <variant>
#include <vector>

#include "node/core/aggregate/members_first.h"
#include "node/core/aggregate/same_result.h"
#include "node/core/assurance.h"
#include "node/core/second_pass.h"
#include "node/proof/delivery.h"
#include "node/proof/facts.h"

namespace decentd::members {
namespace {

size_t PositionOfAuthor(const AggregateInput& input, NodeIndex author) {
  const auto found = std::ranges::find(input.answers, author, &AggregateAnswer::author);
  return static_cast<size_t>(found - input.answers.begin());
}

// The digests stay, because they decide the lot between equal scores.
void RemoveMember(AggregateInput& input, NodeIndex member) {
  const auto is_own = [member](const auto& part) { return part.author == member; };
  std::erase_if(input.answers, is_own);
  std::erase_if(input.sheets, is_own);
  for (AggregateSheet& sheet : input.sheets) std::erase_if(sheet.entries, is_own);
}

// Each node computes this for each member of each round. The rest of an AggregateResult would need
// more time than the round of a large council. REQUIRES: `input` comes from AsRankedBy.
size_t OnlyWinnerOf(const Roster& roster, Rule rule, const AggregateInput& input) {
  if (rule != Rule::kMembersFirst || input.sheets.empty()) {
    return WinnerIn(Aggregate(roster, rule, input));
  }
  const aggregate::ScoreTable table(roster, input);
  return aggregate::MembersFirst(roster, input, table).ranking().front();
}

bool HasVeto(const CheckedBundle& proof, const AggregateInput& input, size_t winner) {
  AggregateResult result;  // the veto reads only the winner
  result.ranking = {winner};
  return IsSubjectToVeto(proof) && VetoOf(proof.roster, input, result) != Veto::kNone;
}

// Whether a program would receive the winner of `input`. This is the round's input, from which a
// member can be `left_out`. DeliveryOf needs a whole proof, so this asks its rules of the core.
bool Delivers(const CheckedBundle& proof, const AggregateInput& input, size_t winner,
              std::optional<NodeIndex> left_out) {
  const Query& query = proof.query;
  const size_t position = PositionOfAuthor(*proof.input, input.answers[winner].author);
  if (query.parent) {
    std::vector<const Sheet*> sheets;
    for (const auto& [judge, propose] : proof.sheets) {
      const auto* sheet = std::get_if<Sheet>(&propose.payload);
      if (sheet != nullptr && judge != left_out) sheets.push_back(sheet);
    }
    return PreferencesOf(proof.roster, query, *proof.input, position, sheets).replaces() &&
           !HasVeto(proof, input, winner);
  }
  if (!query.candidates.empty()) {
    // One objection stops a call that the hook submits. Other clients choose their own minimum.
    return !query.judge_harm || std::ranges::none_of(input.sheets, [&](const auto& sheet) {
      return ObjectsTo(proof.roster, input, sheet, winner);
    });
  }
  const Answer& answer = AnswerAt(proof, position);
  if (answer.tool_calls.empty()) return !HasVeto(proof, input, winner);
  const std::vector<bool> required = RequireAgreed(query.offer, answer);
  if (Assure(proof.roster, input, winner, required).withheld != Withheld::kNo) return false;
  const Guard guard = GuardOf(query.offer, answer);
  // A guard would also hold the call because the sheet that was left out is missing.
  return guard == Guard::kNone ||
         std::ranges::all_of(Assure(proof.roster, input, winner, required, guard).objections,
                             [&](const Objection& one) { return one.judge == left_out; });
}

bool ChangesWithout(const CheckedBundle& proof, bool delivered, const AggregateInput& rest,
                    NodeIndex member) {
  if (rest.answers.empty() || (rest.sheets.empty() && !proof.verdict.unjudged())) {
    return delivered || !proof.query.parent;
  }
  const size_t winner = OnlyWinnerOf(proof.roster, proof.verdict.rule, rest);
  if (Delivers(proof, rest, winner, member) != delivered) return true;
  if (proof.query.parent && !delivered) return false;  // the first winner stays in both cases
  return !HasWinningResult(*proof.aggregate,
                           PositionOfAuthor(*proof.input, rest.answers[winner].author));
}

}  // namespace

bool HasWinningResult(const AggregateResult& result, size_t answer) {
  return std::ranges::count(result.support[WinnerIn(result)], answer) > 0;
}

bool ObjectsTo(const Roster& roster, const AggregateInput& input, const AggregateSheet& sheet,
               size_t answer) {
  const AggregateAnswer& judged = input.answers[answer];
  for (size_t i = 0; i < input.answers.size(); ++i) {
    const AggregateAnswer& other = input.answers[i];
    if (judged.calls.empty() ? other.result != judged.result : other.calls != judged.calls)
      continue;
    const SheetEntry& entry = sheet.entries[i];
    if (entry.declined || PointsUnder(roster, entry) < roster.parameters().min_call_score) {
      return true;
    }
  }
  return false;
}

NodeSet DecisiveAmong(const CheckedBundle& proof, const NodeSet& members) {
  const AggregateInput all = aggregate::AsRankedBy(proof.verdict.rule, *proof.input);
  AggregateInput rest;  // outside the loop, so that each copy reuses the memory of its n^2 entries
  const bool delivered = Delivers(proof, *proof.input, WinnerIn(*proof.aggregate), std::nullopt);
  NodeSet decisive;
  members.ForEach([&](NodeIndex member) {
    rest = all;
    RemoveMember(rest, member);
    if (ChangesWithout(proof, delivered, rest, member)) decisive.Add(member);
  });
  return decisive;
}

}  // namespace decentd::members
