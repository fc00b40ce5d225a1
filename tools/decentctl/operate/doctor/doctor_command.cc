// decentctl doctor: checks a node and its environment, and recommends next steps.
#include <algorithm>
#include <cmath>
#include <iterator>
#include <memory>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/config/roster_file.h"
#include "node/config/roster_words.h"
#include "node/config/spending_config.h"
#include "node/core/points.h"
#include "node/questions/asking/old_roster.h"
#include "node/questions/asking/stopped_role.h"
#include "tools/decentctl/base/check_node_files.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/models.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/older_node.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/operate/doctor/hooks.h"
#include "tools/decentctl/operate/doctor/machine.h"
#include "tools/decentctl/operate/doctor/members.h"
#include "tools/decentctl/operate/doctor/roster.h"

namespace decentd {
namespace {

using doctor::Finding;
using doctor::Findings;
using doctor::State;

struct DoctorArguments : NodeFiles {
  bool deep = false, json = false;
};

const char* StateName(State state) {
  switch (state) {
    case State::kOk:
      return "ok";
    case State::kWarning:
      return "warning";
    case State::kFailure:
      return "FAILURE";
    case State::kSkipped:
      break;
  }
  return "skipped";
}

void AddFindings(Findings more, Findings* findings) {
  std::ranges::move(more, std::back_inserter(*findings));
}

Findings CheckFiles(const NodeConfig& config, const Invocation& invocation) {
  const FileCheck check = CheckNodeFiles(config);
  Findings findings;
  for (const std::string& problem : check.problems) {
    findings.push_back({State::kFailure, "configuration", problem, "the node cannot start"});
  }
  if (check.invalid_certificate) {
    findings.push_back({State::kFailure, "configuration", *check.invalid_certificate,
                        "clients reject this certificate"});
  }
  for (const std::string& warning : check.warnings) {
    findings.push_back({State::kWarning, "configuration", invocation.WithFlagsInAdvice(warning), ""});
  }
  if (findings.empty()) {
    findings.push_back(
        {State::kOk, "configuration", "node.yaml, key and roster are valid and match", ""});
  }
  return findings;
}

constexpr char kStartWithConfig[] = "decentd --config ";

std::string StartCommand(const NodeFiles& files) {
  const up::fs::path config =
      files.file.empty() ? up::fs::path(files.directory) / "node.yaml" : up::fs::path(files.file);
  const up::fs::path folder = up::CouncilFolder(config).value_or("").parent_path();
  const up::fs::path council = up::CouncilOfNode(folder);
  if (!council.empty()) return up::CommandFor("up", council);
  if (up::Exists(folder / "run")) return up::CommandFor("join", folder);
  return kStartWithConfig + up::ShellWord(config);
}

Finding CheckRunning(const absl::StatusOr<NodeStatus>& status, const std::string& start) {
  if (absl::IsInvalidArgument(status.status())) {  // it has no socket, also if it runs
    return {State::kWarning, "node", std::string(status.status().message()),
            "to check the running node, use 'decentctl status'"};
  }
  if (!status.ok()) {
    // The client's error advises --config, which a node of `up` or `join` does not need.
    const std::string error(status.status().message());
    const bool stopped = !start.starts_with(kStartWithConfig) && error.starts_with("no node runs");
    return {State::kWarning, "node", stopped ? "not running" : error,
            absl::IsDeadlineExceeded(status.status())
                ? "it runs, but hangs or is stopped: read its log, and restart it"
                : absl::StrCat("start it with '", start, "'; if it does not start, read its log")};
  }
  const int needed = status->n - status->f;
  const std::string reach = absl::StrCat(status->reachable, " of ", status->n,
                                         " nodes reachable, ", needed, " needed");
  if (!status->voting) {
    return {State::kFailure, "node",
            absl::StrCat("runs, but does not vote: ", PrintableLine(status->not_voting_because)),
            "see 'DecentdNotVoting' in docs/operate/OPERATIONS.md"};
  }
  if (status->reachable < needed) {
    return {State::kFailure, "node", absl::StrCat("votes; ", reach),
            "rounds wait for more nodes; check the ports below, and ask the operators"};
  }
  return {State::kOk, "node", absl::StrCat("runs and votes; ", reach), ""};
}

Finding ComparePeerClocks(const absl::StatusOr<NodeStatus>& status) {
  constexpr double kWarnMs = 2'000, kFailMs = 60'000;
  if (!status.ok() || !status->clock_offset_ms) {
    return {State::kSkipped, "clock and peers", "too few peers have reported their time", ""};
  }
  const double offset = *status->clock_offset_ms;
  const double size = std::abs(offset);
  return {size >= kFailMs   ? State::kFailure
          : size >= kWarnMs ? State::kWarning
                            : State::kOk,
          "clock and peers",
          absl::StrFormat("the peers' clocks are %.3f s %s this clock", size / 1000,
                          offset < 0 ? "behind" : "ahead of"),
          size < kWarnMs
              ? ""
              : "synchronise this clock with chrony or systemd-timesyncd; if it is correct, ask "
                "the peers' operators, because nodes reject questions if their clocks differ by "
                "minutes"};
}

Findings CheckHistory(const absl::StatusOr<std::vector<std::string>>& rewritten,
                      const Invocation& invocation) {
  if (rewritten.ok() && rewritten->empty()) return {};
  return {
      {State::kWarning, "history",
       rewritten.ok() ? "rewritten logs: " + Join(*rewritten, ", ") : MessageOf(rewritten.status()),
       "run '" + invocation.Advised("audit") + "', and see docs/operate/PROOFS.md"}};
}

std::string RuleWithBounds(const Roster& roster) {
  std::string rule = RuleName(roster.parameters().rule);
  if (!roster.parameters().majority) return rule;
  return Concat(rule, "; its verdicts assume at most ",
                FormatCount(roster.faulty_in_role(Phase::kAnswer), "faulty worker"), " and ",
                FormatCount(roster.faulty_in_role(Phase::kSheet), "faulty evaluator"));
}

Finding CheckRule(const Roster& roster, const Invocation& invocation) {
  if (const absl::Status recent = CheckRosterVersion(roster.parameters().version); !recent.ok()) {
    return {State::kFailure, "roster version", "the council refuses new questions",
            invocation.WithFlagsInAdvice(MessageOf(recent))};
  }
  if (roster.parameters().rule == Rule::kUnsafeMean) {
    return {State::kWarning, "rule", "with unsafe_mean, a single evaluator can choose the winner",
            Concat("run '", invocation.Advised("roster upgrade --rule members_first"), "'")};
  }
  return {State::kOk, "rule", RuleWithBounds(roster), ""};
}

void Print(const Findings& findings, const Context& context) {
  for (const Finding& finding : findings) {
    context.out << context.screen.Entry(
        absl::StrCat(StateName(finding.state), ": "),
        absl::StrCat(finding.subject, ": ", PrintableLine(finding.detail)));
    if (!finding.advice.empty()) context.out << context.screen.Entry("    ", finding.advice);
  }
}

bool IsProblem(const Finding& finding) {
  return finding.state == State::kWarning || finding.state == State::kFailure;
}

std::string CheckedInWords(const Findings& findings, const std::string& node) {
  const auto passed = std::ranges::count(findings, State::kOk, &Finding::state);
  const auto problems = std::ranges::count_if(findings, IsProblem);
  return absl::StrCat(node, ": ", FormatCount(passed, "check"), " passed",
                      problems == 0 ? "" : ", " + FormatCount(problems, "problem"));
}

// Among the nodes of one machine, each checks its own port, which is closed if the node is stopped.
void RemoveRepeatedPorts(Findings& findings) {
  const bool stopped = std::ranges::any_of(findings, [](const Finding& one) {
    return one.subject == "node" && one.state == State::kWarning;
  });
  std::erase_if(findings, [&](const Finding& one) {
    return one.subject.starts_with("port of ") || (stopped && one.subject == "own port");
  });
}

// `start`: the command that starts the node.
Findings Examine(const NodeConfig& config, const absl::StatusOr<Roster>& roster,
                 const MemberNames& names, const std::string& start, const Invocation& invocation) {
  Findings findings = CheckFiles(config, invocation);
  // All members of `up` belong to one user.
  const up::fs::path folder = up::CouncilFolder(config.identity_key).value_or("").parent_path();
  const bool has_others = roster.ok() && roster->n() > 1 && up::CouncilOfNode(folder).empty();
  if (const auto warning = UnlimitedSpendingWarning(config); warning && has_others) {
    findings.push_back({State::kWarning, "spending", *warning, ""});
  }
  findings.push_back(doctor::CheckKey(config.identity_key));
  const auto node = OperatorClient::For(config.data_directory);
  const absl::StatusOr<NodeStatus> status = node.ok() ? node->GetStatus() : node.status();
  findings.push_back(CheckRunning(status, start));
  if (status.ok()) {
    const auto peers = node->ListPeers().value_or(std::vector<PeerInfo>());
    const RosterStanding standing = RosterStandingOf(*status, peers);
    if (standing.IsLeftBehind() && status->voting) findings.back().advice = "see the next finding";
    const auto proposals = node->ListProposals().value_or(std::vector<RosterProposal>());
    AddFindings(doctor::CheckRosterChanges(standing, proposals, invocation), &findings);
    if (const auto outdated = up::OlderThanThisProgram(status->version)) {
      findings.push_back({State::kWarning, "version", "the node " + *outdated,
                          up::AdviceToRestart(config.roster)});
    }
    AddFindings(doctor::CheckLinks(*status, peers), &findings);
    const bool of_up = start.starts_with("decentctl up");
    if (const std::string roles = roster.ok() ? StoppedRoles(*status, *roster) : "";
        !roles.empty()) {
      findings.push_back({State::kFailure, "roles", roles,
                          of_up ? Concat("start the missing members with '", start, "'")
                                : "ask the operators of the missing members to start them"});
    }
    if (roster.ok()) AddFindings(doctor::CheckRoles(*status, *roster), &findings);
    AddFindings(doctor::CheckMembers(*status, invocation, names, of_up), &findings);
    AddFindings(doctor::CheckRecentRounds(*status, invocation, names), &findings);
    AddFindings(doctor::CheckOldestRound(*status, absl::Now()), &findings);
    AddFindings(CheckHistory(node->ListRewrittenLogs(), invocation), &findings);
  }
  findings.push_back(doctor::CheckFreeSpace(config.data_directory));
  findings.push_back(doctor::MeasureSync(config.data_directory));
  findings.push_back(doctor::CheckClock(roster.ok() ? &*roster : nullptr));
  findings.push_back(ComparePeerClocks(status));
  if (roster.ok() && config.peers_proxy.empty()) {
    AddFindings(doctor::CheckPorts(*roster, config.name), &findings);
  }
  if (roster.ok()) findings.push_back(CheckRule(*roster, invocation));
  if (const auto warning = roster.ok() ? SharingWarning(*roster) : std::nullopt) {
    findings.push_back({State::kWarning, "workers", *warning, ""});
  }
  if (config.judge_model && config.judge_model->method == JudgeMethod::kPerAnswer) {
    findings.push_back({State::kWarning, "judging method",
                        "per_answer gives equal scores far more often than a comparison of answers",
                        "if the model can compare answers, set models.judge.method: all_at_once"});
  }
  return findings;
}

ExitCode RunDoctor(const DoctorArguments& arguments, const Context& context) {
  if (arguments.deep) {
    if (absl::Status own = CheckOwnNode(arguments); !own.ok()) return context.Fail(own);
  }
  std::vector<NodeFiles> nodes = {arguments};
  const std::vector<std::string> folders = NodeFolders(arguments.directory);
  if (arguments.file.empty() && folders.front() != "." && folders.front() != arguments.directory) {
    nodes.clear();
    for (const std::string& folder : folders) nodes.push_back({folder});
  }
  bool failed = false;
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  const auto record = [&](const Findings& findings, const std::string& node) {
    for (const Finding& one : findings) {
      failed |= one.state == State::kFailure;
      all.push_back({{"state", StateName(one.state)},
                     {"subject", one.subject},
                     {"detail", one.detail},
                     {"advice", one.advice},
                     {"node", node}});
    }
  };
  const Findings hooks = doctor::CheckHooks(arguments.deep);
  const bool is_client = FlagOf(arguments).empty() && folders.front() == "." && !up::Exists("node.yaml");
  if (is_client && !hooks.empty()) nodes.clear();
  std::set<std::string> printed;
  for (const NodeFiles& files : nodes) {
    const absl::StatusOr<NodeConfig> config = LoadNode(files);
    if (!config.ok()) return FailOfNode(config.status(), context);
    const absl::StatusOr<Roster> roster = LoadRoster(config->roster);
    const MemberNames names = arguments.json ? MemberNames() : MemberNames(roster.ok() ? &*roster : nullptr);
    // The nodes of one machine share most findings, so each problem appears once.
    const auto report = [&](Findings findings, bool only_problems) {
      record(findings, config->name);
      if (arguments.json) return;
      if (only_problems) {
        RemoveRepeatedPorts(findings);
        context.out << CheckedInWords(findings, names.WithName(config->name));
        const bool has_problems = std::ranges::any_of(findings, IsProblem);
        std::erase_if(findings, [&](const Finding& one) {
          return !IsProblem(one) || !printed.insert(one.subject + one.detail).second;
        });
        context.out << (has_problems && findings.empty() ? " (see above)\n" : "\n");
      }
      Print(findings, context);
    };
    Findings findings = Examine(*config, roster, names, StartCommand(files), context.invocation);
    if (!arguments.deep) findings.push_back({State::kSkipped, "models", "use --deep to test them", ""});
    report(std::move(findings), nodes.size() > 1);
    if (arguments.deep && roster.ok()) report(doctor::AskModels(*config, *roster, context.err), false);
  }
  record(hooks, "");
  if (!arguments.json) Print(hooks, context);
  if (arguments.json) {
    context.out << DumpJson({{"ok", !failed}, {"findings", all}});
  } else if (nodes.size() > 1) {
    context.out << "\n" << (arguments.deep ? "" : "To test the models, add --deep. ")
                << "To see each check of a node, add\n  --dir "
                << up::ShellWord(nodes.front().directory) << "\n";
  }
  return failed ? ExitCode::kError : ExitCode::kOk;
}

}  // namespace

void AddDoctorCommand(CLI::App& app, Context& context) {
  const auto arguments = std::make_shared<DoctorArguments>();
  CLI::App* command = app.add_subcommand(
      "doctor", "Find problems of a node, its machine, its peers, its models, and the hook");
  AddNodeFiles(command, *arguments);
  command->add_flag("--deep", arguments->deep,
                    "Test the node's models with requests like those of a real round");
  AddJsonFlag(command, arguments->json);
  SetExamples(command, {"decentctl doctor", "decentctl doctor --dir alice --deep",
                        "decentctl doctor --config /etc/decentd/node.yaml --json"});
  SetAction(command, context, [arguments, &context] { return RunDoctor(*arguments, context); });
}

}  // namespace decentd
