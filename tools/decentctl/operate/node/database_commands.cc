// decentctl db: checks, repairs and compacts the database of a node.
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "node/config/roster_file.h"
#include "node/runtime/database/binding.h"
#include "node/runtime/database/database_check.h"
#include "storage/rocksdb_store.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/online_commands.h"

namespace decentd {
namespace {

struct DatabaseArguments : NodeFiles {
  bool json = false, yes = false;
};

RocksDbOptions OptionsOf(const NodeConfig& config) {
  RocksDbOptions options;
  options.path = config.data_directory;
  options.program = "decentctl db";
  return options;
}

// Opening a database creates files in it. As another user, the node could not open them.
absl::Status CheckOwner(const std::string& directory) {
  struct stat info {};
  if (stat(directory.c_str(), &info) != 0) {
    return absl::NotFoundError(
        absl::StrCat("cannot open the database ", directory, ": ", std::strerror(errno)));
  }
  if (info.st_uid == geteuid()) return absl::OkStatus();
  const passwd* owner = getpwuid(info.st_uid);
  const std::string name = owner != nullptr ? owner->pw_name : std::to_string(info.st_uid);
  return absl::FailedPreconditionError(absl::StrCat(directory, " belongs to the user ", name,
                                                    "; run the command as this user: sudo -u ",
                                                    name, " decentctl db ..."));
}

nlohmann::ordered_json ToJson(const DatabaseReport& report) {
  return {{"sound", report.problems.empty()},
          {"rounds", report.rounds},
          {"open_rounds", report.open_rounds},
          {"evidence", report.evidence},
          {"not_a_nodes", report.not_a_nodes},
          {"halted", report.halted},
          {"problems", report.problems}};
}

ExitCode Report(const DatabaseReport& report, const DatabaseArguments& arguments,
                const Context& context) {
  if (arguments.json) {
    context.out << DumpJson(ToJson(report));
  } else {
    context.out << FormatCount(report.rounds, "finished round") << " with a valid proof, "
                << FormatCount(report.open_rounds, "open round") << ", " << report.evidence
                << " pieces of evidence.\n";
  }
  for (const std::string& problem : report.problems) {
    context.Fail(ExitCode::kError, PrintableLine(problem));
  }
  if (!report.not_a_nodes.empty()) {
    context.Warn("this database " + PrintableLine(report.not_a_nodes) +
                 "; start the node with --accept-lost-database once");
  }
  if (!report.halted.empty()) {
    context.Warn("the node has stopped voting: " + PrintableLine(report.halted));
  }
  return report.problems.empty() ? ExitCode::kOk : ExitCode::kError;
}

ExitCode RunDatabaseCheck(const DatabaseArguments& arguments, const Context& context) {
  const absl::StatusOr<NodeConfig> config = LoadNode(arguments);
  if (!config.ok()) return FailOfNode(config.status(), context);
  const absl::StatusOr<Roster> roster = LoadRoster(config->roster);
  if (!roster.ok()) return FailOfNode(roster.status(), context);
  if (const absl::Status owner = CheckOwner(config->data_directory); !owner.ok()) {
    return FailOfNode(owner, context);
  }
  const auto store = OpenRocksDbStore(OptionsOf(*config));
  if (!store.ok()) return context.Fail(ExitCode::kError, store.status());
  if (const absl::Status files = (*store)->CheckFiles(); !files.ok()) {
    return context.Fail(
        ExitCode::kError,
        absl::StrCat(std::string(files.message()),
                     "; keep the readable data with 'decentctl db repair'"));
  }
  const bool show = isatty(STDERR_FILENO) != 0;
  const auto report = CheckDatabase(**store, *roster, [&](uint64_t records) {
    if (show) context.err << "\r" << records << " records " << std::flush;
  });
  if (show) context.err << "\r";
  if (!report.ok()) return context.Fail(ExitCode::kError, report.status());
  return Report(*report, arguments, context);
}

ExitCode RunRepair(const DatabaseArguments& arguments, const Context& context) {
  const absl::StatusOr<NodeConfig> config = LoadNode(arguments);
  if (!config.ok()) return FailOfNode(config.status(), context);
  if (!arguments.yes) {
    return context.Fail(
        ExitCode::kUsage,
        absl::StrCat("a repair permanently deletes unreadable data; copy ", config->data_directory,
                     " first, then add --yes"));
  }
  if (const absl::Status owner = CheckOwner(config->data_directory); !owner.ok()) {
    return FailOfNode(owner, context);
  }
  const absl::Status status = RepairRocksDb(OptionsOf(*config), RepairMark(absl::ToUnixMillis(absl::Now())));
  if (!status.ok()) return context.Fail(ExitCode::kError, status);
  context.out
      << "Kept the readable data; '" << context.invocation.Advised("db check") << "' shows it.\n"
      << "Next: start the node once with --accept-lost-database. It does not vote until all rounds "
         "that were open have expired.\n";
  return ExitCode::kOk;
}

ExitCode RunCompact(const DatabaseArguments& arguments, const Context& context) {
  const auto node = ConnectToNode(arguments);
  if (!node.ok()) return FailOfNode(node.status(), context);
  const absl::StatusOr<Compaction> done = node->Compact();
  if (!done.ok()) return FailOfNode(done.status(), context);
  if (!done->retention_error.empty()) {
    context.Warn("the node has not applied its retention: " + done->retention_error);
  }
  if (arguments.json) {
    context.out << DumpJson({{"bytes_before", done->bytes_before},
                             {"bytes_after", done->bytes_after},
                             {"unexpired_rounds", done->unexpired_rounds},
                             {"retention_error", done->retention_error}});
    return ExitCode::kOk;
  }
  context.out << "Compacted the database from " << FormatBytes(done->bytes_before) << " to "
              << FormatBytes(done->bytes_after) << ".\n";
  if (done->unexpired_rounds > 0) {
    context.out << "Rounds beyond the retention that must stay: " << done->unexpired_rounds
                << ". Repeat the command when their questions have expired, by default after an "
                   "hour at most.\n";
  }
  return ExitCode::kOk;
}

}  // namespace

void AddDatabaseCommands(CLI::App& app, Context& context) {
  CLI::App* db = app.add_subcommand("db", "Check, repair and compact the database of a node");
  db->require_subcommand(1);
  const auto add = [&](const char* name, const char* help, auto action) {
    auto arguments = std::make_shared<DatabaseArguments>();
    CLI::App* command = db->add_subcommand(name, help);
    AddNodeFiles(command, *arguments);
    SetAction(command, context,
              [&context, arguments, action] { return action(*arguments, context); });
    return std::pair(command, arguments);
  };
  {
    const auto [check, arguments] =
        add("check", "Verify all files, proofs and journals; stop the node first", RunDatabaseCheck);
    arguments->first_of_many = true;
    AddJsonFlag(check, arguments->json);
    SetExamples(check, {"decentctl db check --dir alice",
                        "decentctl db check --config /etc/decentd/node.yaml --json"});
  }
  {
    const auto [repair, arguments] =
        add("repair", "Delete the unreadable data of a damaged database; stop the node first",
            RunRepair);
    repair->add_flag("--yes", arguments->yes, "Confirm that unreadable data is deleted");
    SetExamples(repair, {"decentctl db repair --dir alice --yes"});
  }
  {
    const auto [compact, arguments] = add(
        "compact", "Return the space of deleted rounds to the disk; the node must run", RunCompact);
    AddJsonFlag(compact, arguments->json);
    SetExamples(compact, {"decentctl db compact --dir alice"});
  }
}

}  // namespace decentd
