// The steps that `ask`, `judge`, `evaluate` and `mcp` share. They know no stored conversation.
// Errors go to the context.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "node/questions/client/ask.h"
#include "node/questions/report/round_report.h"
#include "tools/decentctl/asking/query_options.h"
#include "tools/decentctl/asking/receivers.h"

namespace decentd {

using ProofOrExit = std::variant<FetchedBundle, ExitCode>;

// Without a client.yaml, the key is a temporary one.
absl::StatusOr<std::unique_ptr<Ed25519Identity>> LoadClientKey(const OnlineSetup& setup);

// The exit status and a printable message.
std::pair<ExitCode, std::string> ExplainFailure(const FetchFailure& failure,
                                                const Invocation& invocation);

// SelectModel for the flag --model. An empty name changes nothing, and "decent" chooses all
// members. `roster`: the trusted one, or null.
absl::Status ApplyModelFlag(const OnlineOptions& options, const std::string& model,
                            const Roster* roster, NewQuery& query);
inline constexpr char kModelFlagHelp[] =
    "Ask only the member with this model or name. Or choose how the council is asked: decent (all "
    "members), decent-auto (more members only if needed), decent-merge (combines the answers), "
    "decent-guarded (one judge can hold a tool call), decent-review or decent-K (K members)";

// NewQuery::Choose for the flag --members.
absl::Status ApplyMembersFlag(const OnlineOptions& options, const std::vector<std::string>& members,
                              const Roster* roster, NewQuery& query);
void AddMembersOption(CLI::App* command, std::vector<std::string>& members);
inline constexpr char kMembersFlagHelp[] =
    "Only these members answer and judge, by name or model. Only their providers receive the "
    "question. All nodes store it, unless it goes only to your own node in a shared council";

struct Answered : InquiryResult {
  std::string from{};          // the node that has sent the last proof
  bool has_text = false;       // the terminal already shows the text of the only answer
  bool is_remembered = false;  // `ask --continue` sends the answer, or a check's findings
};

// A question with its council, before its first round.
struct PreparedInquiry {
  OnlineSetup setup;
  InquiryRequest request;  // with the options' choice
  absl::Time deadline;
};
// A person can complete the names of members in `options`.
std::variant<PreparedInquiry, ExitCode> PrepareInquiry(const Context& context, AskOptions& options,
                                                       Transcript text);

// A question that a person has stopped with Ctrl-C.
struct StoppedTurn {
  const Query& query;
  const std::string& body;  // of the signed query
  std::string text;         // that a solo has shown
};
// Called if the round is cancelled, before a signal ends the program. Null unless a person has
// stopped the round.
using OnCancelled = std::function<void(const StoppedTurn*)>;

// Drives the inquiry, and shows the progress.
std::variant<Answered, ExitCode> Inquire(const Context& context, const AskOptions& options,
                                         PreparedInquiry prepared, const OnCancelled& on_cancelled);
// Both steps.
std::variant<Answered, ExitCode> Inquire(const Context& context, AskOptions options,
                                         Transcript text);

// The command that shows this round of the same council.
std::string ExplainCommand(const RoundReport& report, const Invocation& invocation);

// Whether the user still reads a withheld answer under its warning, so that follow-ups mean it.
bool ShowsWithheldAnswer(const AskOptions& options, const Delivery& delivery);

// Also depends on withheld answers and calls, and on --min-score, so that it serves as a gate.
ExitCode ExitCodeFor(const Context& context, const AskOptions& options, const RoundReport& report);

}  // namespace decentd
