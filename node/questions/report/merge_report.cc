#include "node/questions/report/merge_report.h"

#include <array>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/proof/causes.h"
#include "node/proof/facts.h"
#include "node/proof/merge.h"
#include "node/questions/asking/council_models.h"

namespace decentd {
namespace {

using StatusAndText = std::pair<const char*, const char*>;

MergeReport OfSecondPass(const CheckedBundle& second, bool has_first_proof) {
  MergeReport merge{"failed", "The second pass failed, so the first winner stays.",
                    second.query.parent->round, second.round};
  merge.quotation_checked = has_first_proof && KnowsMergePrompt(*second.query.parent);
  if (second.aggregate) {
    const Preferences& votes = merge.preferences.emplace(PreferencesIn(second));
    merge.unconfirmed = UnconfirmedAnswerOf(second);
    merge.status = votes.replaces() ? "replaced" : "kept";
    merge.text = Concat(votes.replaces() ? "The second pass replaces the first winner: "
                                         : "The first winner stays: ",
                        votes.for_new, " of ", second.input->sheets.size(),
                        " judges clearly prefer the best new answer (", votes.needed,
                        " needed), and ", votes.for_first, " the first winner.");
  } else {
    merge.cause = WhyFailed(second);
  }
  if (!KnowsMergePrompt(*second.query.parent)) {
    Append(merge.text, " Not checked: the quotation has version ",
           second.query.parent->prompt_version, " of the prompt, which needs a newer release.");
  }
  if (has_first_proof) return merge;
  Append(merge.text, " Not checked: only the proof of round ", merge.first_round.Hex(),
         " shows whether its answers and its winner were quoted correctly.");
  return merge;
}

StatusAndText WithoutSecondProof(const RoundReport& report) {
  // In the order of NoMerge.
  constexpr std::array<StatusAndText, 4> kSkipped{
      {{"no_answer", "No second pass, because the first round failed."},
       {"candidates", "No second pass, because the answers are the client's."},
       {"tool_calls", "No second pass, because tool calls are never merged."},
       {"equal_answers", "No second pass, because the members wrote equal texts."}}};
  if (const auto why = WhyNoMerge(report.proof)) return kSkipped[static_cast<size_t>(*why)];
  if (report.later_round) {
    return {"unfinished", "The second pass has no proof in time, so the first winner stays."};
  }
  if (report.over_limit) return {"cost_limit", "No second pass, because a cost limit forbids it."};
  return {"absent", "This is the first round alone. No second pass is known to this report."};
}

}  // namespace

std::optional<MergeReport> MergeOf(const RoundReport& report) {
  const CheckedBundle& proof = report.proof;
  if (IsMergePass(proof.query)) return OfSecondPass(proof, report.earlier != nullptr);
  if (report.later != nullptr && report.later->query.parent)
    return OfSecondPass(*report.later, true);
  if (proof.query.policy != kMergeModelName) return std::nullopt;
  const auto [status, text] = WithoutSecondProof(report);
  return MergeReport{status, text, proof.round,
                     WhyNoMerge(proof) ? std::nullopt : report.later_round};
}

Json MergeJson(const MergeReport& merge) {
  Json judges;
  if (const auto& votes = merge.preferences) {
    judges = {
        {"for_new", votes->for_new}, {"for_first", votes->for_first}, {"needed", votes->needed}};
  }
  return {{"status", merge.status},
          {"text", merge.text},
          {"cause", merge.cause.empty() ? Json() : Json(merge.cause)},
          {"first_round", merge.first_round.Hex()},
          {"second_round", merge.second_round ? Json(merge.second_round->Hex()) : Json()},
          {"judges", std::move(judges)},
          {"quotation_checked", OrNull(merge.quotation_checked)},
          {"unconfirmed", UnconfirmedAnswerJson(merge.unconfirmed)}};
}

}  // namespace decentd
