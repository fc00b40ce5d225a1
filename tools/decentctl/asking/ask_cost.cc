#include "tools/decentctl/asking/ask_cost.h"

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/config/family_prices.h"
#include "node/proof/bill.h"
#include "node/questions/asking/cost.h"
#include "node/questions/asking/unpriced.h"
#include "node/questions/report/json.h"
#include "node/spending/forecast.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {
namespace {

std::string EstimatesAsJson(const CostEstimates& estimates) {
  Json list = Json::array();
  for (const CostEstimate& estimate : estimates) {
    list.emplace_back(ToJson(estimate))["includes_thinking"] = estimates.front().includes_thinking;
  }
  return DumpJson(list);
}

std::string TableOfEstimates(const CostEstimates& estimates, bool has_plan) {
  using Align = TextTable::Align;
  TextTable table({{"MEMBERS"}, {"TOKENS", Align::kRight}, {"USD", Align::kRight}});
  for (const CostEstimate& estimate : estimates) {
    const Cost& cost = estimate.cost;
    std::string usd = cost.usd ? FormatUsd(*cost.usd) : "unknown";
    if (has_plan && cost.usd == 0) usd = "in your plan";
    table.Add({estimate.committee == 0 ? "all" : absl::StrCat(estimate.committee),
               cost.total_tokens ? absl::StrFormat("%.0f", *cost.total_tokens) : "unknown", usd});
  }
  return table.ToString();
}

bool AsksPlan(const Roster* roster, const Query& query) {
  return roster != nullptr && HasPlan(roster->Chosen(query.members));
}

}  // namespace

bool HasPlan(const Roster& roster) {
  bool found = false;
  roster.panel(Phase::kAnswer).ForEach([&](NodeIndex member) {
    found |= IsPlanModel(roster.node(member).model_family);
  });
  return found;
}

std::string NoteOnGuessedPrices(const Roster& roster, std::span<const CheckedBundle> recent) {
  const MemberNames names(&roster);
  std::vector<std::string> unpriced;
  (roster.panel(Phase::kAnswer) | roster.panel(Phase::kSheet)).ForEach([&](NodeIndex member) {
    const auto shows_price = [&](const CheckedBundle& proof) {
      const auto answer = spending::PastCallOf(proof, Phase::kAnswer, member, 0);
      const auto sheet = spending::PastCallOf(proof, Phase::kSheet, member, 0);
      return (answer && answer->micro_usd) || (sheet && sheet->micro_usd);
    };
    const RosterNode& node = roster.node(member);
    if (ListRatesOfFamily(node.model_family) || std::ranges::any_of(recent, shows_price)) return;
    unpriced.push_back(names.WithName(node.name));
  });
  if (unpriced.empty()) return "";
  return Concat("No list price is known for ", Join(unpriced, ", "),
                ". Until a model reports its cost, it counts like the most expensive member.\n");
}

std::string IsLimit(const std::string& text) {
  double value = 0;
  return absl::SimpleAtod(text, &value) && std::isfinite(value) && value > 0
             ? ""
             : "expected a number above 0";
}

void AddCostOptions(CLI::App* command, CostOptions& options) {
  command
      ->add_option("--max-cost-usd", options.limits.max_cost_usd,
                   "Maximum expected cost; if necessary, a smaller committee is asked")
      ->check(IsLimit);
  command
      ->add_option("--max-total-tokens", options.limits.max_total_tokens,
                   "The same for the number of tokens of all members")
      ->check(IsLimit);
  command->add_flag("--estimate", options.estimate,
                    "Print the expected cost for the council and its committees, and do not ask");
}

EstimateReport ReportOfEstimates(const CostEstimates& estimates, const Roster* roster,
                                 const Query& query, bool json) {
  if (json) return {EstimatesAsJson(estimates), ""};
  const bool has_plan = AsksPlan(roster, query);
  std::string notes = Concat(has_plan ? kOmitsPlan : "",
                             estimates.front().includes_thinking ? "" : kOmitsThinking);
  if (roster != nullptr && estimates.front().cost.usd > 0) {
    notes += NoteOnGuessedPrices(roster->Chosen(query.members));
  }
  return {TableOfEstimates(estimates, has_plan), notes};
}

std::string EstimatedPrice(Client& client, const Roster* roster, const Query& query) {
  const OrFailure<CostEstimates> reply = client.Estimate(query, {});
  const auto* estimates = std::get_if<CostEstimates>(&reply);
  if (estimates == nullptr || estimates->empty()) return "";
  const std::optional<double> usd = estimates->front().cost.usd;
  if (!usd) return "";
  const bool omits_thinking = *usd > 0 && !estimates->front().includes_thinking;
  return Concat(*usd > 0 ? "about " + FormatUsd(*usd) : "$0",
                omits_thinking ? " without thinking" : "",
                AsksPlan(roster, query) ? " and calls in your plan" : "");
}

void WarnOfCostFit(const Reporter& reporter, const CostFit& fit) {
  if (fit.is_unpriced) reporter.Warn(UnpricedWarning("--max-cost-usd", {}));
  if (fit.committee == 0) return;
  reporter.Warn(absl::StrCat("only ", fit.committee, " members are asked because of the limit"));
}

void WarnOfNodes(const Reporter& reporter, const std::set<std::string>& warnings) {
  for (const std::string& warning : warnings) reporter.Warn(Shorten(PrintableLine(warning), 1000));
}

void WarnOfUnpriced(const Reporter& reporter, const CostLimits& limits, const InquiryResult& result) {
  if (!limits.max_cost_usd) return;
  const std::set<std::string> members = UnpricedMembers(result);
  if (!members.empty()) reporter.Warn(UnpricedWarning("--max-cost-usd", members));
}

}  // namespace decentd
