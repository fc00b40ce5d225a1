#include "tools/decentctl/commands/rounds/cancel_command.h"

#include <string>

#include "absl/time/clock.h"
#include "node/client/cancel.h"
#include "node/report/json.h"
#include "node/text/text.h"
#include "tools/decentctl/asking/asking.h"
#include "tools/decentctl/asking/cancel_mark.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd {
namespace {

struct CancelOptions : OnlineOptions {
  std::string id;
};

// A round that is nearly decided accepts the cancellation, and still ends with its answer.
void AwaitEnd(const CouncilClients& nodes, RoundSummary& round) {
  const absl::Time latest = absl::Now() + absl::Seconds(2);
  const auto get = [&](const CouncilClient& node) { return node.GetRound(round.id); };
  while (round.state == RoundSummary::State::kRunning && absl::Now() < latest) {
    absl::SleepFor(absl::Milliseconds(50));
    const auto seen = AskInTurn<RoundSummary>(nodes, get);
    if (seen.ok() && seen->state != RoundSummary::State::kRunning) round = *seen;
  }
}

std::string EffectInWords(const RoundSummary& round, const Invocation& invocation) {
  if (round.expired) {
    return "is cancelled, but it can stay open for a week, because it expired before enough nodes "
           "joined.";
  }
  if (round.state == RoundSummary::State::kRunning) {
    return "is still open. If enough nodes take part, it will end as cancelled, unless it was "
           "nearly decided.";
  }
  if (round.cancelled) return "is cancelled.";
  return "has already ended. To check for a later round, run: " + invocation.Advised("rounds ls");
}

ExitCode RunCancel(const Context& context, const CancelOptions& options, const OnlineSetup& setup) {
  const absl::StatusOr<RoundId> id = FindRound(setup.clients, options.id);
  if (absl::IsInvalidArgument(id.status())) return context.Fail(ExitCode::kUsage, id.status());
  if (!id.ok()) return FailOfCouncil(id.status(), context);
  // Without client.yaml, the API key can still cancel the rounds that a node has signed for it.
  const auto key = LoadClientKey(options, setup);
  if (!key.ok() && setup.config) return context.Fail(key.status());
  absl::StatusOr<RoundSummary> round =
      CancelRound(setup.clients, key.ok() ? key->get() : nullptr, setup.TrustedFor(*id), *id);
  if (!round.ok()) {
    return FailOfCouncil({round.status().code(), PrintableLine(MessageOf(round.status()))},
                         context);
  }
  const CancelMark mark(*id);
  mark.Set();
  AwaitEnd(setup.clients, *round);
  if (round->cancelled && round->state != RoundSummary::State::kRunning) mark.Clear();
  if (options.json) {
    context.out << DumpJson(ToJson(*round));
  } else {
    context.out << "Round " << id->Hex().substr(0, 12) << " "
                << EffectInWords(*round, context.invocation) << "\n";
  }
  return ExitCode::kOk;
}

}  // namespace

void AddCancelCommand(CLI::App& rounds, Context& context) {
  const auto [cancel, options] = AddOnlineCommand<CancelOptions>(
      rounds, context, "cancel", "Stop the model calls of your own round", RunCancel);
  cancel->add_option("id", options->id, "Id of the round, at least its first 4 digits")->required();
  AddJsonFlag(cancel, options->json);
  SetExamples(cancel, {"decentctl rounds cancel 1f3a9c"});
}

}  // namespace decentd
