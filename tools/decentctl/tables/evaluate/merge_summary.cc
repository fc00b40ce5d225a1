#include "tools/decentctl/tables/evaluate/merge_summary.h"

#include "node/questions/report/json.h"
#include "tools/decentctl/tables/grading/analysis.h"

namespace decentd::evaluation {
namespace {

struct PairedSamples {
  Sample first{}, merged{};

  void Add(double before, double after) {
    first.push_back(before);
    merged.push_back(after);
  }
  Paired Estimates() const { return {Share(first), Share(merged), Difference(merged, first)}; }
};

Json PairedJson(const Paired& paired) {
  if (paired.first.questions == 0) return {};
  return {
      {"first_pass", paired.first}, {"merged", paired.merged}, {"difference", paired.difference}};
}

}  // namespace

std::optional<MergeSummary> SummariseMerge(const std::vector<const GradedRound*>& rounds) {
  MergeSummary out;
  PairedSamples right, findings;
  Bill first_passes, second_passes;
  for (const GradedRound* round : rounds) {
    if (!round->merge) continue;
    const Grade before = round->delivered(), after = round->merge->grade;
    right.Add(before.right, after.right);
    if (round->question->reference.grading == Grading::kFindings) {
      findings.Add(before.found, after.found);
    }
    out.repaired += !before.right && after.right;
    out.spoiled += before.right && !after.right;
    ++out.statuses[round->merge->status];
    first_passes += round->bill;
    second_passes += round->merge->bill;
  }
  if (right.first.empty()) return std::nullopt;
  out.right = right.Estimates();
  out.findings = findings.Estimates();
  const auto questions = static_cast<double>(right.first.size());
  if (first_passes.total_tokens() > 0) {
    const auto extra = static_cast<double>(second_passes.total_tokens());
    out.extra_tokens = extra / questions;
    out.token_ratio = 1 + extra / static_cast<double>(first_passes.total_tokens());
  }
  if (first_passes.any_cost && second_passes.usd())
    out.extra_usd = *second_passes.usd() / questions;
  return out;
}

nlohmann::ordered_json MergeSummaryJson(const MergeSummary& summary) {
  return {{"right", PairedJson(summary.right)},
          {"findings", PairedJson(summary.findings)},
          {"repaired", summary.repaired},
          {"spoiled", summary.spoiled},
          {"statuses", summary.statuses},
          {"extra_tokens", decentd::OrNull(summary.extra_tokens)},
          {"extra_cost_usd", decentd::OrNull(summary.extra_usd)},
          {"token_ratio", decentd::OrNull(summary.token_ratio)}};
}

}  // namespace decentd::evaluation
