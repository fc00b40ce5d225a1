// decentd: one node of a council.
#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <csignal>
#include <iostream>

#include "node/api/routes/node_replies.h"
#include "node/base/help/definitions.h"
#include "node/base/help/help.h"
#include "node/config/node_check.h"
#include "node/config/node_config.h"
#include "node/config/roster_file.h"
#include "node/config/spending_config.h"
#include "node/daemon/backup_files.h"
#include "node/daemon/daemon.h"
#include "node/daemon/reload.h"
#include "node/questions/client/operator_client.h"
#include "node/runtime/database/binding.h"
#include "node/version.h"

namespace {

constexpr int kExitFailed = 1;
constexpr int kExitUsage = 64;          // EX_USAGE of sysexits.h
constexpr int kExitConfiguration = 78;  // EX_CONFIG

// The node must work with any standard streams.
void GuardStandardStreams() {
  // A file of the database would get the number of a closed stream, and then receive the log.
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (fcntl(stream, F_GETFD) < 0) open("/dev/null", O_RDWR);
  }
  // Writes then fail with an error. Unlike SIG_IGN, a handler does not pass to models' programs.
  for (const int number : {SIGPIPE, SIGXFSZ}) std::signal(number, [](int) {});
}

// Drops the line if standard error is full, as the log does.
void Warn(const std::string& line) {
  pollfd output{STDERR_FILENO, POLLOUT, 0};
  if (poll(&output, 1, 0) == 1) std::cerr << "decentd: warning: " + line + "\n";
}

bool IsComplete(const decentd::LoadedNodeConfig& loaded) {
  decentd::NodeCheck check = decentd::CheckNode(loaded.config, decentd::ProcessEnvironment());
  decentd::WarnOfOldNames(loaded, decentd::ProcessEnvironment(), check.warnings);
  for (const std::string& line : check.problems) std::cerr << "decentd: error: " << line << "\n";
  for (const std::string& line : check.warnings) Warn(line);
  return check.problems.empty();
}

int Health(const decentd::NodeConfig& config, bool needs_quorum) {
  const auto node = decentd::OperatorClient::For(config.data_directory);
  const auto status = node.ok() ? node->GetStatus() : node.status();
  if (!status.ok()) {
    std::cerr << "decentd: error: " << status.status().message() << "\n";
    return kExitFailed;
  }
  std::cout << status->name << (status->voting ? " votes" : " does not vote: ")
            << status->not_voting_because << "; " << status->reachable << " of " << status->n
            << " nodes reachable, " << status->n - status->f << " needed\n";
  for (const decentd::PeerInfo& peer : node->ListPeers().value_or(std::vector<decentd::PeerInfo>())) {
    if (peer.state == "second daemon") Warn(peer.detail);
  }
  const bool good = needs_quorum ? decentd::ReadyReply(*status, false).status == 200 : status->voting;
  return good ? 0 : kExitFailed;
}

int Reload(const decentd::NodeConfig& config) {
  const auto node = decentd::OperatorClient::For(config.data_directory);
  std::vector<std::string> unapplied;
  const absl::Status status = node.ok() ? node->Reload(&unapplied) : node.status();
  if (!status.ok()) {
    std::cerr << "decentd: error: " << status.message() << "\n";
    return kExitFailed;
  }
  for (const std::string& setting : unapplied) Warn("the change of " + setting + " needs a restart");
  if (const auto warning = decentd::EnvironmentKeysWarning(config.http)) Warn(*warning);
  if (const auto roster = decentd::LoadRoster(config.roster); roster.ok()) {
    const auto unknown = decentd::UnknownMembersWarning(config.spending.limits, *roster);
    if (unknown) Warn(*unknown);
  }
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  GuardStandardStreams();
  CLI::App app("Run one node of a council of language models", "decentd");
  decentd::help::AddHelp(app);
  std::string path = "node.yaml";
  bool check = false, health = false, ready = false, reload = false;
  decentd::DaemonOptions options;
  options.version = DECENTD_VERSION;
  app.add_option("--config", path, "Path of node.yaml")->capture_default_str();
  app.add_flag("--check-config", check, "Check the configuration, key and roster, and exit");
  app.add_flag("--health", health,
               "Report whether the running node of this configuration votes, and exit")
      ->excludes("--check-config");
  app.add_flag("--ready", ready, "As --health, but the node must also reach a quorum")
      ->excludes("--check-config", "--health");
  app.add_flag("--reload", reload,
               "Make the running node read its API keys and limits again, as SIGHUP does, and exit")
      ->excludes("--check-config", "--health", "--ready");
  app.add_flag(
      "--accept-lost-database", options.accept_lost_database,
      "Start with a new or restored database. The node does not vote until all rounds that were "
      "open before have expired. Use this option only once after the loss of a database");
  app.set_version_flag("--version", std::string("decentd ") + decentd::VersionWithCommit(),
                       "Print the version");
  app.footer(
      "The node runs in the foreground, and logs to standard error. SIGINT stops it.\n"
      "After SIGTERM, it first answers its waiting clients, for at most 25 s.\n\n"
      "Examples:\n"
      "  decentctl init --dir alice --name alice --address alice.example.org:7400\n"
      "  decentd --config alice/node.yaml --check-config\n"
      "  decentd --config alice/node.yaml\n"
      "  decentd --config alice/node.yaml --health\n\n"
      "Exit status:\n"
      "   0  stopped by a signal; with --health or --ready: the check passed\n"
      "   1  error; with --health or --ready: the check failed\n"
      "  64  invalid command line\n"
      "  78  invalid configuration file, roster or key\n");
  decentd::help::RefuseHomePaths(app);
  try {
    if (const auto misread = decentd::help::FindMisreadWord(app, {argv + 1, argv + argc})) {
      throw CLI::ValidationError(misread->error);
    }
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error);  // --help, --version
    const std::string mistyped = decentd::help::MistypedOption(app);
    std::cerr << "decentd: error: " << (mistyped.empty() ? error.what() : mistyped) << "\n"
              << "See 'decentd --help'.\n";
    return kExitUsage;
  }

  auto loaded = decentd::LoadNodeConfig(path);
  if (!loaded.ok()) {
    std::cerr << "decentd: error: " << loaded.status().message() << "\n";
    return kExitConfiguration;
  }
  if (health || ready) return Health(loaded->config, ready);
  if (reload) return Reload(loaded->config);
  // Also before each start, because systemd does not restart a service that ends with 78.
  if (!IsComplete(*loaded)) return kExitConfiguration;
  if (check) {
    std::cout << "The configuration of " << loaded->config.name << " is valid.\n";
    return 0;
  }
  options.config = std::move(loaded->config);
  options.accept_lost_database |= decentd::HasLostDatabaseMark(decentd::BindingFile(options.config));
  options.config_file = path;
  options.settings = std::move(loaded->settings);
  decentd::BlockStopSignals();
  const absl::Status status = decentd::RunDaemon(options);
  if (status.ok()) return 0;
  std::cerr << "decentd: error: " << status.message() << "\n";
  return kExitFailed;
}
