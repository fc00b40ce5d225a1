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
#include "node/codec/peer_codec.h"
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

void PrintEstimates(const Context& context, const AskOptions& options,
                    const std::vector<CostEstimate>& estimates, bool has_plan) {
  const bool includes_thinking = estimates.front().includes_thinking;
  if (options.json) {
    Json list = Json::array();
    for (const CostEstimate& estimate : estimates) {
      list.emplace_back(ToJson(estimate))["includes_thinking"] = includes_thinking;
    }
    context.out << DumpJson(list);
    return;
  }
  using Align = TextTable::Align;
  TextTable table({{"MEMBERS"}, {"TOKENS", Align::kRight}, {"USD", Align::kRight}});
  for (const CostEstimate& estimate : estimates) {
    const Cost& cost = estimate.cost;
    std::string usd = cost.usd ? FormatUsd(*cost.usd) : "unknown";
    if (has_plan && cost.usd == 0) usd = "in your plan";
    table.Add({estimate.committee == 0 ? "all" : absl::StrCat(estimate.committee),
               cost.total_tokens ? absl::StrFormat("%.0f", *cost.total_tokens) : "unknown", usd});
  }
  context.out << table.ToString();
  if (has_plan) context.err << kOmitsPlan;
  if (!includes_thinking) context.err << kOmitsThinking;
}

void AddEstimates(const std::vector<CostEstimate>& more, std::vector<CostEstimate>& sum) {
  for (size_t i = 0; i < sum.size() && i < more.size(); ++i) {
    for (const auto unit : {&Cost::total_tokens, &Cost::usd}) {
      if (sum[i].cost.*unit) *(sum[i].cost.*unit) += (more[i].cost.*unit).value_or(0);
    }
  }
}

auto EstimatesOf(const OnlineSetup& setup, const Query& query, std::span<const size_t> further) {
  std::optional<Roster> asked;
  if (setup.roster) asked = setup.roster->Chosen(query.members);
  const size_t question_bytes = QuestionBytes(query, EncodeBody(query), asked ? &*asked : nullptr);
  using Estimates = std::vector<CostEstimate>;
  return AskOneOf<Estimates>(setup, [&](const CouncilClient& client) {
    const auto estimate = [&](size_t bytes) {
      return client.GetEstimates(bytes, !query.candidates.empty(), query.members);
    };
    absl::StatusOr<Estimates> sum = estimate(question_bytes);
    for (size_t i = 0; sum.ok() && i < further.size(); ++i) {
      absl::StatusOr<Estimates> more = estimate(further[i]);
      if (!more.ok()) return more;
      AddEstimates(*more, *sum);
    }
    return sum;
  });
}

bool AsksPlan(const OnlineSetup& setup, const Query& query) {
  return setup.roster && HasPlan(setup.roster->Chosen(query.members));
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

void AddCostOptions(CLI::App* command, AskOptions& options) {
  command
      ->add_option("--max-cost-usd", options.cost_limits.max_cost_usd,
                   "Maximum expected cost; if necessary, a smaller committee is asked")
      ->check(IsLimit);
  command
      ->add_option("--max-total-tokens", options.cost_limits.max_total_tokens,
                   "The same for the number of tokens of all members")
      ->check(IsLimit);
  command->add_flag("--estimate", options.estimate,
                    "Print the expected cost for the council and its committees, and do not ask");
}

std::optional<ExitCode> ApplyCostOptions(const Context& context, const AskOptions& options,
                                         const OnlineSetup& setup, Step& step,
                                         std::span<const size_t> further) {
  const Query& query = step.query;
  if (!options.estimate && !options.cost_limits.any()) return std::nullopt;
  const auto estimates = EstimatesOf(setup, query, further);
  if (!estimates.ok()) return FailOfCouncil(estimates.status(), context);
  if (options.estimate) {
    PrintEstimates(context, options, estimates->value, AsksPlan(setup, query));
    const bool has_sum = !estimates->value.empty() && estimates->value.front().cost.usd > 0;
    if (has_sum && setup.roster && !options.json) {
      context.err << NoteOnGuessedPrices(setup.roster->Chosen(query.members));
    }
    return ExitCode::kOk;
  }
  const uint32_t wanted = query.committee;
  if (const auto overrun = step.Afford(estimates->value, setup.trusted())) {
    return context.Fail(ExitCode::kRefused,
                        overrun->message + "; --estimate shows the expected costs");
  }
  if (options.cost_limits.max_cost_usd && !estimates->value.front().cost.usd) {
    context.Warn(UnpricedWarning("--max-cost-usd", {}));
  }
  if (query.committee != 0 && query.committee != wanted) {
    context.Warn(absl::StrCat("only ", query.committee, " members are asked because of the limit"));
  }
  return std::nullopt;
}

std::string EstimatedPrice(const OnlineSetup& setup, const Query& query) {
  const auto estimates = EstimatesOf(setup, query, {});
  if (!estimates.ok() || estimates->value.empty()) return "";
  const std::optional<double> usd = estimates->value.front().cost.usd;
  if (!usd) return "";
  const bool omits_thinking = *usd > 0 && !estimates->value.front().includes_thinking;
  return Concat(*usd > 0 ? "about " + FormatUsd(*usd) : "$0",
                omits_thinking ? " without thinking" : "",
                AsksPlan(setup, query) ? " and calls in your plan" : "");
}

void WarnOfNodes(const Context& context, const std::set<std::string>& warnings) {
  for (const std::string& warning : warnings) context.Warn(Shorten(PrintableLine(warning), 1000));
}

void WarnOfUnpriced(const Context& context, const AskOptions& options, const InquiryResult& result) {
  if (!options.cost_limits.max_cost_usd) return;
  const std::set<std::string> members = UnpricedMembers(result);
  if (!members.empty()) context.Warn(UnpricedWarning("--max-cost-usd", members));
}

}  // namespace decentd
