// decentctl backup and log-level, for a running node on this machine.
#include <memory>
#include <string>

#include "node/client/operator_client.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/online_commands.h"

namespace decentd {
namespace {

struct OperatorArguments : NodeFiles {
  std::string out;
  std::string level;
  bool json = false;
};

ExitCode RunBackup(const OperatorArguments& arguments, const Context& context) {
  const auto node = ConnectToNode(arguments);
  if (!node.ok()) return FailOfNode(node.status(), context);
  context.err << "Copying the database to " << arguments.out << " ...\n";
  const absl::StatusOr<uint64_t> bytes = node->Backup(arguments.out);
  if (!bytes.ok()) return FailOfNode(bytes.status(), context);
  if (arguments.json) {
    context.out << DumpJson({{"directory", arguments.out}, {"bytes", *bytes}});
    return ExitCode::kOk;
  }
  context.out
      << "Copied " << *bytes << " bytes. Back up identity.key, node.yaml, roster.yaml and any "
      << "access.keys separately.\n"
      << "After a restore, start the node once with --accept-lost-database. It does not vote "
      << "until all rounds that were open have expired.\n";
  return ExitCode::kOk;
}

ExitCode RunLogLevel(const OperatorArguments& arguments, const Context& context) {
  const auto node = ConnectToNode(arguments);
  if (!node.ok()) return FailOfNode(node.status(), context);
  const absl::StatusOr<std::string> before = node->SetLogLevel(arguments.level);
  if (!before.ok()) return FailOfNode(before.status(), context);
  context.out << "The log level is " << arguments.level << " until the node stops; it was "
              << *before << ".\n";
  return ExitCode::kOk;
}

}  // namespace

void AddOperatorCommands(CLI::App& app, Context& context) {
  const auto arguments = std::make_shared<OperatorArguments>();
  CLI::App* backup = app.add_subcommand("backup", "Copy the database of a running node");
  AddNodeFiles(backup, *arguments);
  backup->add_option("--out", arguments->out, "New directory for the copy")->type_name("DIR")->required();
  AddJsonFlag(backup, arguments->json);
  SetExamples(backup, {"decentctl backup --dir alice --out /backup/alice-2026-11-25",
                       "decentctl backup --config /etc/decentd/node.yaml --out /backup/today --json"});
  SetAction(backup, context, [arguments, &context] { return RunBackup(*arguments, context); });

  CLI::App* level = app.add_subcommand("log-level", "Change the log level of a running node");
  AddNodeFiles(level, *arguments);
  level->add_option("level", arguments->level, "New level, until the node stops")
      ->required()
      ->check(CLI::IsMember({"debug", "info", "warn", "error"}));
  SetExamples(level, {"decentctl log-level debug --dir alice"});
  SetAction(level, context, [arguments, &context] { return RunLogLevel(*arguments, context); });
}

}  // namespace decentd
