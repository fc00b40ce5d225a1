// The options of `ask` and `judge` that estimate and limit the cost.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>

#include "CLI/CLI.hpp"
#include "node/core/message.h"
#include "node/proof/verify.h"
#include "node/questions/client/client.h"
#include "tools/decentctl/base/reporter.h"

namespace decentd {

// The problem of a value, as CLI11 expects it.
std::string IsLimit(const std::string& text);

struct CostOptions {
  CostLimits limits{};
  bool estimate = false;
};
void AddCostOptions(CLI::App* command, CostOptions& options);

// The output of --estimate.
struct EstimateReport {
  std::string table;  // or JSON
  std::string notes;  // for standard error
};
// `roster`: the trusted one, or null.
EstimateReport ReportOfEstimates(const CostEstimates& estimates, const Roster* roster,
                                 const Query& query, bool json);

// "about $0.042" for the whole query. Empty if the nodes know no price.
std::string EstimatedPrice(Client& client, const Roster* roster, const Query& query);

void WarnOfCostFit(const Reporter& reporter, const CostFit& fit);
// Prints the warnings with which nodes have accepted questions.
void WarnOfNodes(const Reporter& reporter, const std::set<std::string>& warnings);
// Warns if --max-cost-usd has missed a part of the result's cost.
void WarnOfUnpriced(const Reporter& reporter, const CostLimits& limits, const InquiryResult& result);

// A line that names the members with neither a list price nor a cost in `recent`. Can be empty.
std::string NoteOnGuessedPrices(const Roster& roster, std::span<const CheckedBundle> recent = {});

// Whether a member answers with the plan of an agent. Estimates count its calls as 0.
bool HasPlan(const Roster& roster);
inline constexpr char kOmitsPlan[] =
    "This omits the calls in your plan, which can bill usage credits.\n";

inline constexpr char kOmitsThinking[] =
    "Thinking is not included, because no recent round has measured each model. A model that "
    "thinks can cost several times as much.\n";

}  // namespace decentd
