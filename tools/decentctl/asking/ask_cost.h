// The options of `ask` and `judge` that estimate and limit the cost.
#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>

#include "CLI/CLI.hpp"
#include "node/core/message.h"
#include "node/proof/verify.h"
#include "tools/decentctl/base/context.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/asking/query_options.h"

namespace decentd {

// The problem of a value, as CLI11 expects it.
std::string IsLimit(const std::string& text);

void AddCostOptions(CLI::App* command, AskOptions& options);

// Reduces the step's committee if a limit requires it. Returns the exit status if the step is not
// asked: after --estimate, or if the limits are too low. `further`: the bytes of other questions
// that count towards the same estimate.
std::optional<ExitCode> ApplyCostOptions(const Context& context, const AskOptions& options,
                                         const OnlineSetup& setup, Step& step,
                                         std::span<const size_t> further = {});

// "about $0.042" for the whole query. Empty if the nodes know no price.
std::string EstimatedPrice(const OnlineSetup& setup, const Query& query);

// Prints the warnings with which nodes have accepted questions.
void WarnOfNodes(const Context& context, const std::set<std::string>& warnings);

// Warns if --max-cost-usd has missed a part of the result's cost.
void WarnOfUnpriced(const Context& context, const AskOptions& options, const InquiryResult& result);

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
