#include "node/spending/round_plan.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "node/base/text/text.h"
#include "node/spending/tariff.h"

namespace decentd::spending {
namespace {

// A higher forecast could exclude all questions, and no later sheet would correct it.
constexpr int kMinRoundsInLimit = 3;

std::string NoteOfAdmission(const std::string& node) { return node + " admitted"; }

bool HasNote(const Notes& notes, const std::string& note) {
  return std::ranges::count(notes, note) > 0;
}

Amount ForecastOfSheet(const RoundPlanner& planner, const ModelRates& rates, int judges) {
  const SheetShape& shape = planner.round.sheet;
  const Rates& of_judge = rates[static_cast<size_t>(Phase::kSheet)];
  const Tokens added = planner.history.SheetForecast(shape.answers);
  const Amount uncertain = of_judge.Of(std::llround(shape.requests * added.prompt),
                                       std::llround(shape.requests * added.reply));
  return of_judge.Of(shape.requests * shape.known_tokens, 0) +
         planner.allowance.WithinPart(uncertain, kMinRoundsInLimit * judges);
}

}  // namespace

std::string NoteOfEnd(const std::string& node, Phase phase, bool cut) {
  return Concat(node, phase == Phase::kAnswer ? " answer" : " sheet", cut ? " cut" : " whole");
}

PricedRequest RoundPlanner::Price(const Request& request, const Notes& notes) const {
  const Phase phase = request.phase;
  const bool is_answer = phase == Phase::kAnswer;
  const int64_t cut_at = request.reply->cut_at;
  PricedRequest priced{phase, request.prompt_tokens, history.UsualReply(request),
                       history.LimitsFor(request), cut_at > 0};
  // After the admission, a further member must not displace an admitted one.
  if (notes.empty()) priced.spare_members = round.spare_members;
  priced.opens_round = notes.empty() && is_answer;
  std::vector<RoundMember> others = round.others;
  std::erase_if(others, [&](const RoundMember& member) {
    const bool stays_out = !notes.empty() && !HasNote(notes, NoteOfAdmission(member.name));
    return stays_out || !sharing_nodes.contains(member.name);
  });
  const auto judges = static_cast<int>(1 + std::ranges::count(others, true, &RoundMember::judges));

  MemberCost own{node, WithSurcharge(own_rates[static_cast<size_t>(phase)], request.surcharge)};
  if (is_answer) own.sheet = ForecastOfSheet(*this, own_rates, judges);
  priced.members.push_back(std::move(own));
  for (const RoundMember& member : others) {
    const ModelRates& rates = sharing_nodes.at(member.name);
    MemberCost& cost = priced.members.emplace_back(MemberCost{member.name});
    if (is_answer && member.judges) cost.sheet = ForecastOfSheet(*this, rates, judges);
    const bool is_asked = is_answer ? member.answers : member.judges;
    if (!is_asked || HasNote(notes, NoteOfEnd(member.name, phase, /*cut=*/false))) continue;
    cost.call = rates[static_cast<size_t>(phase)];
    if (cut_at > 0 && !HasNote(notes, NoteOfEnd(member.name, phase, /*cut=*/true))) {
      cost.likely_cut = cost.call->Of(request.prompt_tokens, cut_at);
    }
  }
  if (!round.sheet.only_in_dispute) return priced;
  for (MemberCost& member : priced.members) priced.dispute += std::exchange(member.sheet, {});
  return priced;
}

PlannedRequest RoundPlanner::Plan(const Request& request, const Notes& notes,
                                  bool has_begun) const {
  PricedRequest priced = Price(request, notes);
  Notes admissions;
  if (!has_begun && !HasNote(notes, NoteOfAdmission(node))) {
    const auto admitted = allowance.Admit(priced);
    if (const auto* wait = std::get_if<Wait>(&admitted)) return {*wait};
    const auto& paying = std::get<PayingMembers>(admitted);
    for (const std::string& name : paying.names) admissions.push_back(NoteOfAdmission(name));
    if (paying.refusal) return {*paying.refusal, admissions};
    std::erase_if(priced.members, [&](const MemberCost& member) {
      return std::ranges::count(paying.names, member.name) == 0;
    });
  }
  const auto granted = allowance.Grant(priced);
  if (const auto* wait = std::get_if<Wait>(&granted)) return {*wait};
  if (const auto* refusal = std::get_if<Refusal>(&granted)) return {*refusal};
  return {Start{std::get<int64_t>(granted), priced.members.front().sheet, priced.dispute},
          admissions};
}

}  // namespace decentd::spending
