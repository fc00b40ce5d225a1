#include "node/proof/delivery.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "node/core/equal_answers.h"
#include "node/text/text.h"

namespace decentd {
namespace {

std::string WhyNotAgreed(const Assurance& assurance, const Answer& winner) {
  const auto call = std::ranges::find_if(assurance.calls, [](const Assurance::Call& one) {
    return one.require_agreed && one.level != Level::kAgreed;
  });
  return Concat(winner.tool_calls[call - assurance.calls.begin()].name,
                " needs the same call from ", assurance.min_proposers,
                " members (require_agreed), but has it from ", call->proposers,
                "; make the request more specific, or name its prose_arguments");
}

}  // namespace

const Answer& AnswerAt(const CheckedBundle& bundle, size_t position) {
  const auto slot = std::ranges::find(bundle.answers, bundle.input->answers[position].author,
                                      &std::pair<NodeIndex, Propose>::first);
  return std::get<Answer>(slot->second.payload);
}

Answer DeliveredAnswer(const CheckedBundle& bundle) {
  const size_t best = bundle.aggregate->ranking.front();
  Answer winner = AnswerAt(bundle, best);
  if (!bundle.verdict.unjudged() || winner.tool_calls.empty()) return winner;
  const auto authors = std::ranges::count_if(bundle.aggregate->support[best], [&](size_t other) {
    return AnswerAt(bundle, other).text == winner.text;
  });
  if (authors <= bundle.roster.faulty_members()) winner.text.clear();
  return winner;
}

std::optional<Assurance> AssuranceOf(const CheckedBundle& bundle) {
  if (!bundle.aggregate || !bundle.query.candidates.empty()) return std::nullopt;
  const ToolOffer& offer = bundle.query.offer;
  const size_t winner = bundle.aggregate->ranking.front();
  std::vector<bool> required;
  for (const ToolCall& call : AnswerAt(bundle, winner).tool_calls) {
    const auto tool = std::ranges::find(offer.tools, call.name, &Tool::name);
    // The client can have tools that it did not offer. No honest member calls them.
    required.push_back(tool == offer.tools.end() || tool->require_agreed);
  }
  if (required.empty()) return std::nullopt;
  AggregateInput input = *bundle.input;
  if (!bundle.roster.Allows(Feature::kToolPolicy)) {
    for (size_t i = 0; i < input.answers.size(); ++i) {
      AggregateAnswer& answer = input.answers[i];
      answer = ToAggregate(answer.author, answer.digest, AnswerAt(bundle, i), offer);
    }
  }
  return Assure(bundle.roster, input, winner, required);
}

std::string WhyWithheld(const CheckedBundle& bundle) {
  const std::optional<Assurance> assurance = AssuranceOf(bundle);
  const uint32_t points = bundle.roster.parameters().min_call_score;
  switch (assurance ? assurance->withheld : Withheld::kNo) {
    case Withheld::kNo:
      break;
    case Withheld::kRejected:
      return Concat("at least half of the judges gave the winning call fewer than ", points,
                    " points (min_call_score); 'decentctl explain' shows their reasons");
    case Withheld::kOutvoted:
      return Concat("the rule ", RuleName(bundle.verdict.rule),
                    " chose this call although more members agree on another step; ask again, or "
                    "change to guarded_duels with 'decentctl roster upgrade'");
    case Withheld::kNotAgreed:
      return WhyNotAgreed(*assurance, AnswerAt(bundle, bundle.aggregate->ranking.front()));
    case Withheld::kNotReviewed:
      return Concat("too few members proposed the winning call, and only ", assurance->approvals,
                    " of the other judges read all of it and gave it at least ", points,
                    " points (min_call_score); 'decentctl explain' shows their reasons");
  }
  return "";
}

bool PassesGate(const CheckedBundle& bundle, size_t position, double min_score) {
  return static_cast<double>(bundle.aggregate->shown_scores[position]) / 1e6 >= min_score &&
         IsVouchedFor(bundle.roster, *bundle.input, position, min_score);
}

}  // namespace decentd
