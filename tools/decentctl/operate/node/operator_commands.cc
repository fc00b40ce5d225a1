// decentctl backup and log-level, for a running node on this machine.
#include <memory>
#include <string>

#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/config/files.h"
#include "node/council/operator_actions.h"
#include "node/questions/client/operator_client.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/online_commands.h"

namespace decentd {
namespace {

struct OperatorArguments : NodeFiles {
  std::string out;
  std::string level;
  bool json = false;
};

std::string LeftOutOfBackup(const Json& manifest) {
  std::string text = "The backup also has the node's files. Keep these separately:\n";
  for (const auto& [list, label] : {std::pair("secret_files", "secret file      "),
                                    std::pair("secret_variables", "secret variable  "),
                                    std::pair("programs", "program          ")}) {
    for (const Json& item : ItemsAt(manifest, {list})) {
      Append(text, "  ", label, PrintableLine(TextAt(item, {})), "\n");
    }
  }
  return text;
}

ExitCode RunBackup(const OperatorArguments& arguments, const Context& context) {
  const auto node = ConnectToNode(arguments);
  if (!node.ok()) return FailOfNode(node.status(), context);
  context.err << "Copying the database to " << arguments.out << " ...\n";
  const absl::StatusOr<uint64_t> bytes = node->Backup(arguments.out);
  if (!bytes.ok()) return FailOfNode(bytes.status(), context);
  const Json manifest =
      ParseJson<Json>(ReadTextFile(Concat(arguments.out, "/", kBackupManifest)).value_or("null"));
  for (const Json& file : ItemsAt(manifest, {"unreadable_files"})) {
    context.Warn("the node cannot read " + PrintableLine(TextAt(file, {})) + ", so the backup lacks it");
  }
  if (arguments.json) {
    Json json = {{"directory", arguments.out}, {"bytes", *bytes}};
    if (manifest.is_object()) json.update(manifest);
    context.out << DumpJson(json);
    return ExitCode::kOk;
  }
  context.out
      << "Copied " << *bytes << " bytes. " << LeftOutOfBackup(manifest)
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
  CLI::App* backup = app.add_subcommand("backup", "Copy the database and files of a running node");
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
