#include "tools/decentctl/base/online_setup.h"

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/config/earlier_rosters.h"
#include "node/config/files.h"
#include "node/config/node_config.h"
#include "node/config/roster_file.h"
#include "node/config/stored_keys.h"
#include "node/council/operator_actions.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/reporter.h"
#include "tools/decentctl/base/start_offer.h"
#include "tools/decentctl/cluster/background_process.h"

namespace decentd {
namespace {

// The operator's commands have the same option, but expect the folder of a node.
std::string AdviceForMissingClient(const std::string& file) {
  const up::fs::path folder = up::CouncilFolder(file).value_or("").parent_path();
  if (up::Exists(folder / "node.yaml")) {
    return Concat("this folder has a node, but no client; run '", up::CommandFor("join", folder),
                  "' with the members' cards, or replace this option by --node ADDRESS");
  }
  return "set --dir to the folder of 'up', 'join' or 'client init'";
}

// The nodes of `up` share the client of their council.
up::fs::path ClientFileOfFlag(const std::string& folder) {
  const up::fs::path council = up::CouncilOfNode(up::CouncilFolder(folder).value_or(""));
  return up::ClientFileIn(council.empty() ? up::fs::path(folder) : council);
}

absl::StatusOr<ClientConfig> LoadClient(const std::string& file) {
  absl::StatusOr<LoadedClientConfig> loaded = LoadClientConfig(file);
  if (absl::IsNotFound(loaded.status()) && !up::Exists(file)) {
    return absl::NotFoundError(
        absl::StrCat(loaded.status().message(), "; ", AdviceForMissingClient(file)));
  }
  if (!loaded.ok()) return loaded.status();
  for (const auto& warning : loaded->warnings) std::cerr << "decentctl: warning: " << warning << "\n";
  return std::move(loaded->config);
}

absl::Status LoadRosters(const TrustOptions& options, ClientConfig config, OnlineSetup& setup) {
  if (!options.roster.empty()) {
    config.roster = options.roster;
    config.earlier_rosters.clear();
  }
  if (config.roster.empty()) return absl::OkStatus();
  absl::StatusOr<Roster> roster = LoadRoster(config.roster);
  if (!roster.ok()) return roster.status();
  setup.roster = *std::move(roster);
  setup.roster_file = config.roster;
  for (const std::string& path : config.earlier_rosters) {
    absl::StatusOr<Roster> earlier = LoadRoster(path);
    if (!earlier.ok()) return earlier.status();
    setup.earlier.push_back(*std::move(earlier));
  }
  return absl::OkStatus();
}

// The settings and rosters, without clients.
absl::StatusOr<OnlineSetup> LoadChoice(const TrustOptions& options,
                                       const absl::StatusOr<CouncilChoice>& choice) {
  if (!choice.ok()) return choice.status();
  OnlineSetup setup;
  ClientConfig trusted;
  if (!choice->client.empty()) {
    const absl::StatusOr<ClientConfig> client = LoadClient(choice->client);
    if (!client.ok()) return client.status();
    trusted = *client;
    setup.config = *client;
  } else if (!choice->node.empty()) {
    const absl::StatusOr<NodeConfig> node = LoadNode({choice->node});
    if (!node.ok()) return node.status();
    trusted.roster = node->roster;
    trusted.earlier_rosters = EarlierRosterFiles(node->roster);
  }
  if (absl::Status status = LoadRosters(options, trusted, setup); !status.ok()) return status;
  return setup;
}

absl::StatusOr<std::string> ReadApiKeyOfClient(const std::string& file) {
  const std::vector<std::string> owners = OwnersOfKeyFile(file, ProcessEnvironment());
  if (owners.empty()) return ReadApiKeyFile(file);
  return absl::FailedPreconditionError(
      Concat("the API key for the nodes is your stored key for ", owners.front(),
             ", which only models use; set api_key_file or --api-key-file to the file with the "
             "key from the node's operator"));
}

absl::Status AddSocketOfNode(const up::fs::path& folder, OnlineSetup& setup) {
  const absl::StatusOr<NodeConfig> node = LoadNode({folder});
  if (!node.ok()) return node.status();
  const absl::StatusOr<std::string> socket = OperatorSocket(node->data_directory);
  if (!socket.ok()) return socket.status();
  setup.clients.push_back(std::make_unique<CouncilClient>(
      NodeAddress{"http://" + node->http.listen, *socket}, HttpClientOptions{}));
  return absl::OkStatus();
}

// The council of `up` or `join` can be stopped, and another one can have its ports.
absl::Status CheckOwnCouncil(const OnlineSetup& setup, const Invocation& invocation) {
  const up::fs::path home = up::CouncilFolder(setup.roster_file).value_or("").parent_path();
  const bool of_join = up::Exists(home / "node.yaml");
  const up::fs::path folder = of_join ? home : home.parent_path();
  // While the folder's own process runs, it holds the ports.
  if (!up::Exists(folder / "run") || !up::Exists(up::ClientFileIn(folder)) ||
      BackgroundProcess{folder / "run/node1.pid"}.Pid()) {
    return absl::OkStatus();
  }
  const auto keys = AskOneOf<std::vector<PublicKey>>(setup, std::mem_fn(&CouncilClient::ListKeys));
  if (IsUnreachable(keys.status()) &&
      up::OfferToStart(of_join ? "join" : "up", folder, invocation) &&
      LoadRoster(setup.roster_file).value_or(*setup.roster).cluster_id() !=
          setup.roster->cluster_id()) {
    return absl::FailedPreconditionError(
        "the council has started with a new roster; repeat the command");
  }
  const auto is_member = [&](const PublicKey& key) { return setup.roster->FindKey(key).has_value(); };
  if (!keys.ok() || std::ranges::any_of(keys->value, is_member)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      Concat("the council in ", up::ShellWord(folder), " is stopped, and another council uses ",
             keys->url, "\n  Stop that one, and run ",
             up::CommandFor(of_join ? "join" : "up", folder)));
}

absl::StatusOr<OnlineSetup> Connect(const OnlineOptions& options,
                                    const absl::StatusOr<CouncilChoice>& choice,
                                    const Invocation& invocation) {
  absl::StatusOr<OnlineSetup> loaded = LoadChoice(options, choice);
  if (!loaded.ok()) return loaded;
  OnlineSetup setup = *std::move(loaded);
  if (!choice->node.empty() && options.nodes.empty()) {
    if (absl::Status added = AddSocketOfNode(choice->node, setup); !added.ok()) return added;
    return setup;
  }
  ClientConfig settings = setup.config.value_or(ClientConfig{});
  if (!options.nodes.empty()) settings.nodes = options.nodes;
  if (!options.tls_authority.empty()) settings.tls_authority = options.tls_authority;
  if (!options.api_key_file.empty()) settings.api_key_file = options.api_key_file;
  if (settings.nodes.empty()) {
    return absl::NotFoundError(
        absl::StrCat("no node is configured: --node is not set, and ",
                     std::string(FindClientConfig("", ProcessEnvironment()).status().message())));
  }
  HttpClientOptions http{.tls_authority = settings.tls_authority};
  if (!settings.api_key_file.empty()) {
    absl::StatusOr<std::string> key = ReadApiKeyOfClient(settings.api_key_file);
    if (!key.ok()) return key.status();
    http.api_key = *std::move(key);
  }
  for (const std::string& node : settings.nodes) {
    const absl::StatusOr<NodeAddress> address = NodeAddress::Parse(node);
    if (!address.ok()) return address.status();
    setup.clients.push_back(std::make_unique<CouncilClient>(*address, http));
  }
  if (setup.roster && options.nodes.empty() && options.roster.empty()) {
    if (absl::Status same = CheckOwnCouncil(setup, invocation); !same.ok()) return same;
  }
  return setup;
}

}  // namespace

const Roster* OnlineSetup::TrustedFor(const Digest& cluster_id) const {
  const auto found = std::ranges::find(earlier, cluster_id, &Roster::cluster_id);
  return found == earlier.end() ? trusted() : &*found;
}

const Roster* OnlineSetup::TrustedFor(const RoundId& round) const {
  if (earlier.empty()) return trusted();
  for (const auto& client : clients) {
    const absl::StatusOr<RoundSummary> summary = client->GetRound(round);
    if (summary.ok()) return TrustedFor(summary->cluster_id);
  }
  return trusted();
}

void AddTrustOptions(CLI::App* command, TrustOptions& options) {
  CLI::Option* file = command->add_option(
      "--config", options.config, "Path of client.yaml, which 'decentctl client init' creates");
  command
      ->add_option_function<std::string>(
          "--dir",
          [&options](const std::string& folder) { options.config = ClientFileOfFlag(folder); },
          "Folder of 'up', of a node, or of 'client init', instead of --config")
      ->check(ExpectFolder)
      ->excludes(file);
  command->add_option("--roster", options.roster,
                      "Path of the trusted roster (default: roster in client.yaml)");
}

void AddOnlineOptions(CLI::App* command, OnlineOptions& options) {
  AddTrustOptions(command, options);
  command
      ->add_option("--node", options.nodes,
                   "Address of a node's HTTP API, for example 127.0.0.1:8400 or "
                   "https://node.example.org:8400 (default: nodes in client.yaml). Repeatable")
      ->type_name("ADDRESS")
      ->allow_extra_args(false);  // the next argument can be the question
  command->add_option("--api-key-file", options.api_key_file,
                      "File with the API key for the nodes");
  command->add_option("--tls-authority", options.tls_authority,
                      "PEM file of the certificate authority of the nodes");
}

absl::StatusOr<OnlineSetup> SetUpWithoutNodes(const OnlineOptions& options) {
  return LoadChoice(options, ChooseCouncil(options.config, options.nodes));
}

absl::StatusOr<OnlineSetup> SetUpOnline(const OnlineOptions& options,
                                        const Invocation& invocation) {
  return Connect(options, ChooseCouncil(options.config, options.nodes), invocation);
}

absl::StatusOr<OnlineSetup> SetUpForReading(const OnlineOptions& options,
                                            const Invocation& invocation) {
  return Connect(options, ChooseCouncilToRead(options.config, options.nodes), invocation);
}

void PutSilentNodesLast(OnlineSetup& setup) {
  CouncilClients& clients = setup.clients;
  if (setup.first_url.empty()) setup.first_url = clients.front()->url();
  const auto first = std::find_if(clients.begin(), clients.end() - 1, [](const auto& client) {
    return !absl::IsDeadlineExceeded(client->GetStatus().status());
  });
  std::rotate(clients.begin(), first, clients.end());
}

std::vector<std::string> FlagsOf(const OnlineOptions& options) {
  std::vector<std::string> words;
  const auto add = [&](const char* flag, const std::string& value) {
    if (!value.empty()) words.insert(words.end(), {flag, value});
  };
  add("--config", options.config);
  add("--roster", options.roster);
  add("--api-key-file", options.api_key_file);
  add("--tls-authority", options.tls_authority);
  for (const std::string& node : options.nodes) add("--node", node);
  return words;
}

absl::StatusOr<std::optional<Roster>> LoadTrustedRoster(
    const TrustOptions& options, const std::function<bool(const Roster&)>& fits) {
  const absl::StatusOr<OnlineSetup> setup = LoadChoice(
      options, options.roster.empty() ? ChooseCouncil(options.config, {}) : CouncilChoice{});
  if (!setup.ok()) return setup.status();
  for (const Roster& roster : setup->earlier) {
    if (fits && fits(roster)) return std::optional<Roster>(roster);
  }
  return setup->roster;
}

ExitCode FailOfCouncil(const absl::Status& status, const Context& context) {
  return Reporter(context).Fail(FailureOf(status));
}

}  // namespace decentd
