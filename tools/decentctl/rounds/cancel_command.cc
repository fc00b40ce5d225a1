#include "tools/decentctl/rounds/cancel_command.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <string>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/questions/client/cancel.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/asking/cancel_mark.h"
#include "tools/decentctl/asking/connection.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/rounds/node_folders.h"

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
  const auto key = LoadClientKey(setup);
  if (!key.ok()) return context.Fail(key.status());
  absl::StatusOr<RoundSummary> round =
      CancelRound(setup.clients, setup.config ? key->get() : nullptr, *id);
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

// Over its socket, a node cancels each round that it has signed, whichever API key has asked.
CouncilClients OperatorSockets(const CancelOptions& options, const Roster* trusted) {
  CouncilClients sockets;
  for (const std::string& folder : OwnNodeFolders(options)) {
    const absl::StatusOr<OperatorClient> node = ConnectToNode({.file = folder + "/node.yaml"});
    if (!node.ok()) continue;
    const auto keys = node->AsClient().ListKeys();
    const auto is_member = [&](const PublicKey& key) {
      return trusted == nullptr || trusted->FindKey(key);
    };
    if (!keys.ok() || std::ranges::none_of(*keys, is_member)) continue;
    sockets.push_back(std::make_unique<CouncilClient>(node->AsClient()));
  }
  return sockets;
}

ExitCode ConnectAndCancel(const Context& context, const CancelOptions& options) {
  // In a node's folder, its operator can cancel without --dir.
  const auto choice = ChooseCouncilToRead(options.config, options.nodes);
  if (!choice.ok()) return context.Fail(choice.status());
  absl::StatusOr<OnlineSetup> setup = SetUpOnline(options, context.invocation);
  CouncilClients nodes = OperatorSockets(options, setup.ok() ? setup->trusted() : nullptr);
  // An operator needs neither client.yaml nor an API key.
  if (!setup.ok() && nodes.empty()) return context.Fail(setup.status());
  if (!setup.ok()) setup = OnlineSetup{};
  std::ranges::move(setup->clients, std::back_inserter(nodes));
  setup->clients = std::move(nodes);
  PutSilentNodesLast(*setup);
  return RunCancel(context, options, *setup);
}

}  // namespace

void AddCancelCommand(CLI::App& rounds, Context& context) {
  const auto options = std::make_shared<CancelOptions>();
  CLI::App* cancel = rounds.add_subcommand(
      "cancel", "Stop the model calls of your own round, or of one that your node has signed");
  AddOnlineOptions(cancel, *options);
  SetAction(cancel, context, [&context, options] { return ConnectAndCancel(context, *options); });
  cancel->add_option("id", options->id, "Id of the round, at least its first 4 digits")->required();
  AddJsonFlag(cancel, options->json);
  SetExamples(cancel, {"decentctl rounds cancel 1f3a9c"});
}

}  // namespace decentd
