// Common options of the commands that ask nodes or check proofs: the nodes and the trusted roster,
// from flags and client.yaml.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "CLI/CLI.hpp"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "crypto/ed25519_signer.h"
#include "node/config/client_config.h"
#include "node/core/roster.h"
#include "node/questions/client/council_client.h"
#include "tools/decentctl/base/context.h"

namespace decentd {

struct TrustOptions {
  std::string config;  // client.yaml
  std::string roster;  // overrides client.yaml, as do the options below
};
struct OnlineOptions : TrustOptions {
  std::vector<std::string> nodes;
  std::string tls_authority;
  std::string api_key_file;
  bool json = false;
  std::optional<MemberList> member_limit{};  // as NewQuery::Limit
};

void AddTrustOptions(CLI::App* command, TrustOptions& options);
void AddOnlineOptions(CLI::App* command, OnlineOptions& options);

struct OnlineSetup {
  std::optional<ClientConfig> config;  // absent if there is no client.yaml
  std::optional<Roster> roster;        // absent if no trusted roster was given
  CouncilClients clients;              // at least one
  std::vector<Roster> earlier{};       // earlier_rosters of client.yaml
  std::string roster_file{};           // of `roster`
  std::string first_url{};             // of the first node, before PutSilentNodesLast

  const Roster* trusted() const { return roster ? &*roster : nullptr; }
  // For a stored round: the earlier roster with this id, or else trusted().
  const Roster* TrustedFor(const Digest& cluster_id) const;
  // Asks the nodes for the id of the round's roster.
  const Roster* TrustedFor(const RoundId& round) const;
};

// Errors are about the configuration and state what was expected. client.yaml may be missing if
// --node is given. For some invocations, it offers to start a stopped council; see OfferToStart.
absl::StatusOr<OnlineSetup> SetUpOnline(const OnlineOptions& options, const Invocation& invocation);
absl::StatusOr<OnlineSetup> SetUpWithoutNodes(const OnlineOptions& options);
// As SetUpOnline, for commands that sign nothing. In the folder of a node, they use the operator's
// socket, which needs neither an API key nor TLS; see ChooseCouncilToRead.
absl::StatusOr<OnlineSetup> SetUpForReading(const OnlineOptions& options,
                                            const Invocation& invocation);

// Moves the first nodes to the end while they do not reply in time. Otherwise a frozen node would
// delay each long request, such as one for a proof, by a minute.
void PutSilentNodesLast(OnlineSetup& setup);

// The flags that select the same council in another command.
std::vector<std::string> FlagsOf(const OnlineOptions& options);

// The roster for checking proofs: --roster, else client.yaml's. Absent if neither is given.
// If the proof `fits` one of client.yaml's earlier rosters, the result is that roster.
absl::StatusOr<std::optional<Roster>> LoadTrustedRoster(
    const TrustOptions& options, const std::function<bool(const Roster&)>& fits = nullptr);

// Reports an error of a CouncilClient.
ExitCode FailOfCouncil(const absl::Status& status, const Context& context);

// Adds a command that uses nodes. `Options` derives from OnlineOptions. The exit status is the
// result of action(context, options, setup).
template <class Options, class Action>
std::pair<CLI::App*, std::shared_ptr<Options>> AddOnlineCommand(CLI::App& parent, Context& context,
                                                                const char* name, const char* help,
                                                                Action action) {
  auto options = std::make_shared<Options>();
  CLI::App* command = parent.add_subcommand(name, help);
  AddOnlineOptions(command, *options);
  SetAction(command, context, [&context, options, action] {
    absl::StatusOr<OnlineSetup> setup = SetUpForReading(*options, context.invocation);
    if (!setup.ok()) return context.Fail(setup.status());
    PutSilentNodesLast(*setup);
    return action(context, *options, *setup);
  });
  return {command, options};
}

// A reply, and the URL of the node that sent it.
template <class T>
struct Replied {
  std::string url;
  T value;
};

// The reply of the first reachable node. Errors of AskInTurn.
template <class T, class Call>
absl::StatusOr<Replied<T>> AskOneOf(const OnlineSetup& setup, Call call) {
  return AskInTurn<Replied<T>>(
      setup.clients, [&](const CouncilClient& client) -> absl::StatusOr<Replied<T>> {
        absl::StatusOr<T> reply = call(client);
        if (!reply.ok()) return reply.status();
        return Replied<T>{client.url(), *std::move(reply)};
      });
}

}  // namespace decentd
