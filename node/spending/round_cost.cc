#include "node/spending/round_cost.h"

#include <algorithm>
#include <variant>

#include "node/proof/bill.h"

namespace decentd::spending {
namespace {

// The model calls of a round, as its proof shows them.
struct CallCounts {
  int64_t planned = 0, reported = 0;
  int64_t unfinished = 0;  // providers bill them too, and a client can cause them
  int64_t uncounted = 0;   // complete, but without tokens
};

bool IsUnfinishedCall(const Propose* propose) {
  if (propose == nullptr || propose->cancellation() != nullptr) return true;
  const auto* abstain = std::get_if<Abstain>(&propose->payload);
  return abstain != nullptr && abstain->reason == AbstainReason::kModelTimedOut;
}

CallCounts CountCallsIn(const CheckedBundle& proof) {
  CallCounts calls;
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    proof.roster.panel(phase).ForEach([&](NodeIndex member) {
      ++calls.planned;
      if (!WasAsked(proof, phase, member)) return;
      const Propose* propose = ProposalOf(proof, phase, member);
      if (propose != nullptr && ReportedUsage(*propose).prompt_tokens > 0U) {
        ++calls.reported;
      } else if (propose != nullptr && propose->usable()) {
        ++calls.uncounted;
      } else if (IsUnfinishedCall(propose)) {
        ++calls.unfinished;
      }
    });
  }
  return calls;
}

}  // namespace

Row CostOfEndedRound(const CheckedBundle* proof, const Amount& forecast) {
  if (proof == nullptr) return {.estimated = forecast};
  const Bill bill = BillOf(*proof);
  const CallCounts calls = CountCallsIn(*proof);
  const Amount reported{calls.reported, static_cast<int64_t>(bill.total_tokens()),
                        static_cast<int64_t>(bill.cost_micro_usd)};
  const Outcome outcome = proof->verdict.outcome;
  const bool interrupted =
      outcome == Outcome::kCancelled || (outcome != Outcome::kDecided && !bill.tokens_known);
  const int64_t missing = calls.unfinished + calls.uncounted;
  const auto estimate = [&](int64_t Amount::*measure) {
    const int64_t share = forecast.*measure * missing / std::max<int64_t>(1, calls.planned);
    const int64_t rest = std::max<int64_t>(0, forecast.*measure - reported.*measure);
    if (interrupted) return rest;
    // The one paid model of a council can be the one without counts.
    return calls.uncounted > 0 ? std::max(share, rest) : share;
  };
  const bool lacks_dollars = interrupted || !bill.cost_known;
  return {.reported = reported,
          .estimated = {missing, estimate(&Amount::tokens),
                        lacks_dollars ? estimate(&Amount::micro_usd) : 0}};
}

}  // namespace decentd::spending
