// decentctl roster adopt, retire and status, which change the roster of running nodes.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/core/limits.h"
#include "node/questions/report/json.h"
#include "node/questions/report/proposal_json.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/operate/roster/roster_proposals.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {
namespace {

struct ChangeArguments : NodeFiles {
  std::string roster;
  bool now = false, anyway = false, json = false;
};

// The number of nodes that a round needs.
int Needed(int nodes) { return nodes - limits::Faulty(nodes); }

std::string ShortId(const Digest& cluster_id) { return cluster_id.Hex().substr(0, 12); }

ExitCode ShowRoster(const absl::StatusOr<RosterStatus>& roster, const ChangeArguments& arguments,
                    const Context& context) {
  if (!roster.ok()) return FailOfNode(roster.status(), context);
  if (arguments.json) {
    context.out << DumpJson(ToJson(*roster));
    return ExitCode::kOk;
  }
  context.out << "The roster of epoch " << roster->epoch << " (" << ShortId(roster->cluster_id)
              << ") is " << roster->state;
  if (roster->state == "closing") {
    context.out << ". The node accepts no new questions for it. It ends when its last question has "
                << "expired, or with --now. Open rounds: " << roster->rounds_open;
  } else if (roster->state == "active") {
    context.out << " on " << roster->reached.size() << " of " << roster->n << " nodes. Rounds need "
                << Needed(roster->n);
  }
  context.out << ".\n";
  return ExitCode::kOk;
}

ExitCode RunAdopt(const ChangeArguments& arguments, const Context& context) {
  // The node does not know the file, so errors with its name and line are reported here.
  const absl::StatusOr<Roster> roster = LoadRoster(arguments.roster);
  if (!roster.ok()) return context.Fail(roster.status());
  const absl::StatusOr<NodeConfig> config = LoadNode(arguments);
  const auto node = config.ok() ? OperatorClient::For(config->data_directory) : config.status();
  if (!node.ok()) return FailOfNode(node.status(), context);
  if (const absl::StatusOr<Roster> present = LoadRoster(config->roster);
      present.ok() && present->cluster_id() != roster->cluster_id()) {
    context.err << DescribeChangeOfNode(*config, *present, *roster);
  }
  const absl::StatusOr<RosterStatus> adopted = node->AdoptRoster(RenderRoster(*roster));
  const ExitCode shown = ShowRoster(adopted, arguments, context);
  if (shown == ExitCode::kOk) {
    context.err << "Next: when '" << context.invocation.Advised("roster status")
                << "' shows enough nodes, give the new file to all "
                   "clients, and run '"
                << context.invocation.Advised("roster retire")
                << "'. Until then, the node accepts questions for "
                   "both rosters.\n";
  }
  return shown;
}

ExitCode RunRetire(const ChangeArguments& arguments, const Context& context) {
  const auto node = ConnectToNode(arguments);
  if (!node.ok()) return FailOfNode(node.status(), context);
  const absl::StatusOr<RosterStatus> retired = node->RetireRoster(arguments.now, arguments.anyway);
  const ExitCode shown = ShowRoster(retired, arguments, context);
  if (shown != ExitCode::kOk) return shown;
  const absl::StatusOr<NodeConfig> config = LoadNode(arguments);
  const absl::StatusOr<Roster> file = config.ok() ? LoadRoster(config->roster) : config.status();
  if (file.ok() && file->epoch() > retired->epoch) {
    context.err << config->roster << " contains the new roster.\n";
  } else {
    context.Warn("the node could not replace its roster file, see its log; replace it yourself");
  }
  return shown;
}

ExitCode RunStatus(const Context& context, const OnlineOptions& options, const OnlineSetup& setup) {
  std::vector<RosterProposal> proposals;
  const auto reply = AskOneOf<NodeStatus>(setup, [&](const CouncilClient& client) {
    absl::StatusOr<NodeStatus> status = client.GetStatus();
    if (status.ok()) proposals = client.ListProposals().value_or(proposals);
    return status;
  });
  if (!reply.ok()) return FailOfCouncil(reply.status(), context);
  const auto& [url, status] = *reply;
  if (options.json) {
    Json rosters = Json::array();
    for (const RosterStatus& roster : status.rosters) rosters.push_back(ToJson(roster));
    Json json = {{"node", url}, {"name", status.name}, {"rosters", rosters}, {"proposals", Json::array()}};
    for (const RosterProposal& one : proposals) json["proposals"].push_back(ProposalWithEffects(one));
    context.out << DumpJson(json);
    return ExitCode::kOk;
  }
  using Align = TextTable::Align;
  TextTable table({{"epoch", Align::kRight},
                   {"cluster"},
                   {"state"},
                   {"since"},
                   {"reachable nodes"},
                   {"missing nodes"},
                   {"open rounds", Align::kRight}});
  for (const RosterStatus& roster : status.rosters) {
    const bool served = roster.n > 0;
    table.Add({absl::StrCat(roster.epoch), ShortId(roster.cluster_id), roster.state,
               FormatLocalTime(roster.since_unix_ms),
               served ? absl::StrCat(roster.reached.size(), " of ", roster.n, ", ",
                                     Needed(roster.n), " needed")
                      : "-",
               roster.missing.empty() ? "-" : absl::StrJoin(roster.missing, ", "),
               served ? absl::StrCat(roster.rounds_open) : "-"});
  }
  context.out << "Reported by " << url << ":\n"
              << table.ToString()
              << DescribeProposals(proposals, context.invocation);
  return ExitCode::kOk;
}

}  // namespace

void AddRosterChangeCommands(CLI::App& app, Context& context) {
  CLI::App* roster = app.get_subcommand("roster");
  AddProposalCommands(*roster, context);
  const auto arguments = std::make_shared<ChangeArguments>();
  const auto add = [&](const char* name, const char* help) {
    CLI::App* command = roster->add_subcommand(name, help);
    AddNodeFiles(command, *arguments);
    AddJsonFlag(command, arguments->json);
    return command;
  };

  CLI::App* adopt =
      add("adopt", "Activate a new roster on a running node; the present roster stays active");
  adopt->add_option("ROSTER", arguments->roster, "File of the new roster")->required();
  SetExamples(adopt, {"decentctl roster adopt next.yaml --dir alice"});
  SetAction(adopt, context, [arguments, &context] { return RunAdopt(*arguments, context); });

  CLI::App* retire = add("retire", "Close the old roster on a running node, and replace its file");
  retire->add_flag("--now", arguments->now,
                   "End the old roster immediately and abandon its open rounds");
  retire->add_flag("--anyway", arguments->anyway,
                   "Continue even if too few nodes serve the new roster for a round");
  SetExamples(retire, {"decentctl roster retire --dir alice",
                       "decentctl roster retire --now --dir alice"});
  SetAction(retire, context, [arguments, &context] { return RunRetire(*arguments, context); });

  const auto [status, online] = AddOnlineCommand<OnlineOptions>(
      *roster, context, "status", "Show the rosters of a node, and which other nodes serve them",
      RunStatus);
  AddJsonFlag(status, online->json);
  SetExamples(status, {"decentctl roster status", "decentctl roster status --node 127.0.0.1:8400"});
}

}  // namespace decentd
