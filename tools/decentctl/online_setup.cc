#include "tools/decentctl/online_setup.h"

#include <iostream>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/config/files.h"
#include "node/config/node_config.h"
#include "node/config/roster_file.h"

namespace decentd {
namespace {

absl::StatusOr<std::optional<ClientConfig>> LoadConfig(const std::string& flag) {
  const absl::StatusOr<std::string> path = FindClientConfig(flag, ProcessEnvironment());
  if (!path.ok()) return std::optional<ClientConfig>();
  absl::StatusOr<LoadedClientConfig> loaded = LoadClientConfig(*path);
  if (!loaded.ok()) return loaded.status();
  for (const auto& warning : loaded->warnings) std::cerr << "decentctl: warning: " << warning << "\n";
  return std::optional<ClientConfig>(std::move(loaded->config));
}

absl::StatusOr<std::optional<Roster>> RosterOf(const TrustOptions& options,
                                               const std::optional<ClientConfig>& config) {
  const std::string path = !options.roster.empty() ? options.roster : config ? config->roster : "";
  if (path.empty()) return std::optional<Roster>();
  absl::StatusOr<Roster> roster = LoadRoster(path);
  if (!roster.ok()) return roster.status();
  return std::optional<Roster>(*std::move(roster));
}

}  // namespace

void AddTrustOptions(CLI::App* command, TrustOptions& options) {
  command->add_option("--config", options.config,
                      "Path of client.yaml, which 'decentctl client init' creates");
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

absl::StatusOr<OnlineSetup> SetUpOnline(const OnlineOptions& options) {
  OnlineSetup setup;
  absl::StatusOr<std::optional<ClientConfig>> config = LoadConfig(options.config);
  if (!config.ok()) return config.status();
  setup.config = *std::move(config);
  absl::StatusOr<std::optional<Roster>> roster = RosterOf(options, setup.config);
  if (!roster.ok()) return roster.status();
  setup.roster = *std::move(roster);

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
    absl::StatusOr<std::string> key = ReadApiKeyFile(settings.api_key_file);
    if (!key.ok()) return key.status();
    http.api_key = *std::move(key);
  }
  for (const std::string& node : settings.nodes) {
    const absl::StatusOr<NodeAddress> address = NodeAddress::Parse(node);
    if (!address.ok()) return address.status();
    setup.clients.push_back(std::make_unique<CouncilClient>(*address, http));
  }
  return setup;
}

absl::StatusOr<std::optional<Roster>> LoadTrustedRoster(const TrustOptions& options) {
  if (!options.roster.empty()) return RosterOf(options, std::nullopt);
  const absl::StatusOr<std::optional<ClientConfig>> config = LoadConfig(options.config);
  if (!config.ok()) return config.status();
  return RosterOf(options, *config);
}

ExitCode FailOfCouncil(const absl::Status& status, const Context& context) {
  if (IsUnreachable(status)) return context.Fail(ExitCode::kUnreachable, status);
  switch (status.code()) {
    case absl::StatusCode::kNotFound:
      return context.Fail(ExitCode::kNotFound, status);
    case absl::StatusCode::kInvalidArgument:
    case absl::StatusCode::kPermissionDenied:
    case absl::StatusCode::kUnauthenticated:
    case absl::StatusCode::kResourceExhausted:
    case absl::StatusCode::kFailedPrecondition:
      return context.Fail(ExitCode::kRefused, status);
    default:
      return context.Fail(ExitCode::kError, status);
  }
}

}  // namespace decentd
