// decentctl client init: creates the key and the configuration of a client.
#include <filesystem>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "crypto/keyfile.h"
#include "node/questions/client/node_address.h"
#include "node/config/client_config.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/base/text/text.h"
#include "tools/decentctl/commands.h"
#include "tools/decentctl/base/default_council.h"
#include "tools/decentctl/base/new_files.h"
#include "tools/decentctl/base/passphrase.h"

namespace decentd {
namespace {

constexpr const char* kClientKeyName = "client.key";
constexpr const char* kClientConfigName = "client.yaml";

struct ClientArguments {
  std::string directory;
  ClientConfig config;
  NewPassphrase passphrase;
};

// Relative paths in client.yaml would refer to its own folder.
absl::Status MakeAbsolute(std::string& path) {
  if (path.empty()) return absl::OkStatus();
  std::error_code error;
  const std::filesystem::path absolute = std::filesystem::absolute(path, error);
  if (error) return absl::InternalError(Concat("cannot find ", path, ": ", error.message()));
  path = absolute.lexically_normal().string();
  return absl::OkStatus();
}

absl::Status Prepare(ClientArguments& arguments) {
  ClientConfig& config = arguments.config;
  if (config.nodes.empty()) config.nodes = {HttpOptions{}.listen};
  for (const std::string& node : config.nodes) {
    const absl::Status address = NodeAddress::Parse(node).status();
    if (!address.ok()) return InvalidArgument("--node: ", MessageOf(address));
  }
  if (!config.roster.empty()) {
    const absl::Status roster = LoadRoster(config.roster).status();
    if (!roster.ok()) return roster;
  }
  if (arguments.directory.empty()) {
    arguments.directory = UserConfigDirectory(ProcessEnvironment());
    if (arguments.directory.empty()) {
      return InvalidArgument("found no home folder; set --dir");
    }
  }
  config.key = kClientKeyName;
  config.passphrase_file = arguments.passphrase.file;
  absl::Status status = MakeAbsolute(config.roster);
  if (status.ok()) status = MakeAbsolute(config.passphrase_file);
  if (status.ok()) status = MakeAbsolute(config.api_key_file);
  if (status.ok()) status = MakeAbsolute(config.tls_authority);
  return status;
}

ExitCode RunInit(ClientArguments& arguments, const Context& context) {
  absl::Status status = Prepare(arguments);
  if (!status.ok()) return context.Fail(status);
  NewFiles files(arguments.directory);
  status = files.CheckAbsent({kClientKeyName, kClientConfigName});
  if (!status.ok()) return context.Fail(status);
  absl::StatusOr<std::string> passphrase = GetNewPassphrase(arguments.passphrase);
  if (!passphrase.ok()) return context.Fail(passphrase.status());
  const std::unique_ptr<Ed25519Identity> identity = NewEd25519Signer();
  status = files.MakeDirectory();
  if (status.ok()) {
    status = files.Made(kClientKeyName, CreateKeyFile(files.PathOf(kClientKeyName), *identity,
                                                      std::move(*passphrase)));
  }
  if (status.ok()) {
    status = files.Made(kClientConfigName, CreateFile(files.PathOf(kClientConfigName),
                                                      RenderClientConfig(arguments.config)));
  }
  if (!status.ok()) return context.Fail(status);
  files.Keep();
  std::error_code missing;
  if (std::filesystem::equivalent(arguments.directory, UserConfigDirectory(ProcessEnvironment()),
                                  missing)) {
    up::PreferOwnClient();
  }
  context.out << identity->public_key().Hex() << "\n";
  context.err << "\nCreated " << files.PathOf(kClientKeyName) << " (secret) and "
              << files.PathOf(kClientConfigName) << ".\n";
  if (arguments.config.roster.empty()) {
    context.Warn(
        Concat("cannot authenticate proofs without a roster; get roster.yaml from an operator that "
               "you trust, and set roster in ",
               files.PathOf(kClientConfigName)));
  }
  return ExitCode::kOk;
}

}  // namespace

void AddClientCommands(CLI::App& app, Context& context) {
  CLI::App* client = app.add_subcommand("client", "Set up a client of the council");
  client->require_subcommand(1);
  const auto arguments = std::make_shared<ClientArguments>();
  CLI::App* init = client->add_subcommand("init", "Create the key and client.yaml of a client");
  init->add_option("--dir", arguments->directory,
                   "Folder for the files (default: ~/.config/decentd)");
  init->add_option("--node", arguments->config.nodes,
                   "Address of a node's HTTP API (default: 127.0.0.1:8400). Repeatable")
      ->allow_extra_args(false);
  init->add_option("--roster", arguments->config.roster,
                   "Roster of the council, from an operator that you trust");
  init->add_option("--api-key-file", arguments->config.api_key_file,
                   "File with the API key for the nodes");
  AddNewPassphraseOptions(init, arguments->passphrase);
  init->footer(
      "Examples:\n"
      "  decentctl client init --node 127.0.0.1:8400 --roster roster.yaml\n"
      "  decentctl client init --dir ./me --node https://alice.example.org:8400 --api-key-file api.key\n\n"
      "Other commands read client.yaml from the first of these places: --dir or --config,\n"
      "$DECENTD_CLIENT_CONFIG, your default council. Without --dir, this command sets your\n"
      "default. 'decentctl up' and 'join' ask before they change it.\n");
  SetAction(init, context, [arguments, &context] { return RunInit(*arguments, context); });
}

}  // namespace decentd
