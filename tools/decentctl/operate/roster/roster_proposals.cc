#include "tools/decentctl/operate/roster/roster_proposals.h"

#include <sys/stat.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "absl/time/clock.h"
#include "node/base/text/host_port.h"
#include "node/base/text/text.h"
#include "node/config/model_name.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "node/config/roster_plan.h"
#include "node/config/roster_words.h"
#include "node/config/units.h"
#include "node/council/roster_standing.h"
#include "node/questions/report/proposal_json.h"
#include "tools/decentctl/base/cards.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/roster_effects.h"

namespace decentd {
namespace {

constexpr absl::Duration kProposalTravels = absl::Seconds(5);
constexpr absl::Duration kChangeFinishes = absl::Minutes(2);

struct ProposalArguments : NodeFiles {
  std::vector<std::string> add{}, remove{}, replace{}, rules{}, addresses{};
  std::string roster{}, id{};
  std::string family{};  // of this member's model
  uint32_t epoch = 0;    // 0: the next one
  bool withdraw = false, none = false, json = false;
};

absl::StatusOr<std::vector<RosterNode>> ChangedNodes(const ProposalArguments& arguments,
                                                     std::vector<RosterNode> nodes) {
  const auto unknown = [&](const std::string& name) {
    std::vector<std::string> names;
    for (const RosterNode& node : nodes) names.push_back(node.name);
    return InvalidArgument("no member '", OneLine(name, 80), "'; expected one of ",
                           Join(names, ", "));
  };
  for (const std::string& name : arguments.remove) {
    if (std::erase_if(nodes, [&](const RosterNode& node) { return node.name == name; }) == 0) {
      return unknown(name);
    }
  }
  for (const std::vector<std::string>* given : {&arguments.replace, &arguments.add}) {
    if (given->empty()) continue;
    const absl::StatusOr<std::vector<RosterNode>> cards = ReadCards(*given);
    if (!cards.ok()) return cards.status();
    for (const RosterNode& card : *cards) {
      const auto found = std::ranges::find(nodes, card.name, &RosterNode::name);
      if (given == &arguments.replace) {
        if (found == nodes.end()) return unknown(card.name);
        *found = card;
      } else if (found == nodes.end()) {
        nodes.push_back(card);
      } else {
        return InvalidArgument(card.name, " is already a member; for a new card, use --replace");
      }
    }
  }
  return nodes;
}

bool SetsRule(const ProposalArguments& arguments, std::string_view name) {
  return std::ranges::any_of(arguments.rules, [&](const std::string& rule) {
    return Trim(Split(rule, '=').front()) == name;
  });
}

absl::StatusOr<Roster> Proposed(const ProposalArguments& arguments, const Roster& present,
                                const std::string& self) {
  absl::StatusOr<Roster> base = arguments.roster.empty() ? present : LoadRoster(arguments.roster);
  if (!base.ok()) return base;
  absl::StatusOr<std::vector<RosterNode>> nodes = ChangedNodes(arguments, base->nodes());
  if (!nodes.ok()) return nodes.status();
  for (RosterNode& node : *nodes) {
    if (node.name == self && !arguments.family.empty()) node.model_family = arguments.family;
  }
  absl::StatusOr<Roster> next = WithRules(*base, arguments.rules);
  if (!next.ok()) return next;
  if (absl::Status kept = CheckKeepsVersion(present, *next); !kept.ok()) return kept;
  RosterParameters parameters = next->parameters();
  if (SetsRule(arguments, "version")) {
    if (parameters.version < kMinRosterVersionToAsk) {
      return InvalidArgument("--set: expected version=", kNewestRosterVersion,
                             ", because a council with an older roster refuses new questions");
    }
    base = Upgraded(*base, parameters.version);
    if (!SetsRule(arguments, "rule")) parameters.rule = base->parameters().rule;
  }
  if (!SetsRule(arguments, "majority")) {
    parameters.majority = NextMajority(*base, *nodes, parameters);
  }
  const uint32_t epoch =
      arguments.epoch != 0 ? arguments.epoch : std::max(present.epoch() + 1, next->epoch());
  next = MakeRoster(epoch, *std::move(nodes), std::move(parameters));
  if (next.ok() && arguments.epoch == 0 && RosterDifferences(present, *next).empty()) {
    return InvalidArgument(
        "the proposal changes nothing; use --add, --remove, --replace, --set or --family. A member "
        "changes its address with 'decentctl roster address'");
  }
  return next;
}

// The node can replace its file at any time.
absl::StatusOr<RosterProposal> SendProposal(const ProposalArguments& arguments,
                                            const OperatorClient& node, const NodeConfig& config) {
  const std::string& file = config.roster;
  absl::StatusOr<Roster> present = LoadRoster(file);
  while (present.ok()) {
    const absl::StatusOr<Roster> next = Proposed(arguments, *present, config.name);
    if (!next.ok()) return next.status();
    const Digest base = present->cluster_id();
    absl::StatusOr<RosterProposal> sent = node.ProposeRoster(EncodeRosterLine(*next), base.Hex());
    present = LoadRoster(file);
    if (sent.ok() || (present.ok() && present->cluster_id() == base)) return sent;
  }
  return present.status();
}

std::vector<std::string> EffectsOfProposal(const RosterProposal& proposal) {
  const absl::StatusOr<Roster> roster = ParseRosterLine(proposal.line);
  if (!roster.ok()) {
    return {Concat("warning: cannot tell what it withstands: ", MessageOf(roster.status()))};
  }
  std::vector<std::string> effects = RosterEffects(*roster);
  for (const std::string& warning : proposal.warnings) effects.push_back("warning: " + warning);
  return effects;
}

// The rest of a change, apart from this operator's approval.
std::vector<std::string> NextSteps(const RosterProposal& proposal) {
  const std::string obstacle = ObstacleOfProposal(proposal);
  if (!obstacle.empty()) return {obstacle};
  if (proposal.HasRemovedThisNode()) {
    return {RemovalInWords(proposal), "stop this node when its links have ended"};
  }
  if (!proposal.approved || proposal.removes_this_node) return {};
  return {"the node switches when enough members serve the new roster"};
}

// A member that does not vote, as after a lost database, can still approve.
bool ReachesTooFewToApprove(const OperatorClient& node, const RosterProposal& proposal) {
  const absl::StatusOr<NodeStatus> status = node.GetStatus();
  if (!status.ok() || status->epoch >= proposal.epoch) return false;
  std::set<std::string> possible(proposal.approvals.begin(), proposal.approvals.end());
  for (const RosterStatus& roster : status->rosters) {
    if (roster.cluster_id != status->cluster_id) continue;
    possible.insert(roster.reached.begin(), roster.reached.end());
  }
  for (const MemberPace& member : status->members) {
    if (!member.not_voting_because.empty()) possible.insert(member.name);
  }
  return std::cmp_less(possible.size(), proposal.approvals_needed);
}

// The operator confirms the model's present name, which needs no approval.
bool OnlyKeepsFamily(const ProposalArguments& arguments, const NodeConfig& config) {
  const absl::StatusOr<Roster> present = LoadRoster(config.roster);
  const std::optional<NodeIndex> self =
      present.ok() ? present->FindName(config.name) : std::nullopt;
  const bool has_more = !arguments.add.empty() || !arguments.remove.empty() ||
                        !arguments.replace.empty() || !arguments.rules.empty() ||
                        !arguments.roster.empty() || arguments.epoch != 0;
  return self && !has_more && present->node(*self).model_family == arguments.family;
}

// Until the restart, the former model does not fit the new name.
void WarnOfEditAfterStart(const ProposalArguments& arguments, const NodeConfig& config,
                          const OperatorClient& node, const Context& context) {
  const std::string file =
      arguments.file.empty()
          ? up::fs::path(config.identity_key).replace_filename("node.yaml").string()
          : arguments.file;
  const absl::StatusOr<NodeStatus> status = node.GetStatus();
  struct stat edited {};
  if (!status.ok() || stat(file.c_str(), &edited) != 0 ||
      absl::ToUnixMillis(absl::TimeFromTimespec(edited.st_mtim)) <= status->started_unix_ms) {
    return;
  }
  const up::fs::path folder = up::CouncilFolder(file).value_or("").parent_path();
  context.Warn(
      "node.yaml has changed since the node's start, so restart the node for its new model");
  if (!up::Exists(folder / "run")) return;
  context.err << "  " << up::CommandFor("down", folder) << "\n  " << up::CommandFor("join", folder)
              << "\n";
}

ExitCode RunPropose(const ProposalArguments& arguments, const NodeConfig& config,
                    const OperatorClient& node, const Context& context) {
  if (arguments.withdraw) {
    if (absl::Status status = node.WithdrawProposal(); !status.ok())
      return FailOfNode(status, context);
    context.out << (arguments.json ? DumpJson({{"withdrawn", true}})
                                   : "Withdrew the proposal. Approvals stay valid.\n");
    return ExitCode::kOk;
  }
  if (!arguments.family.empty()) {
    const absl::Status recorded = ConfirmModelName(config, arguments.family);
    if (!recorded.ok()) return context.Fail(recorded);
    WarnOfEditAfterStart(arguments, config, node, context);
    if (OnlyKeepsFamily(arguments, config)) {
      context.out << (arguments.json
                          ? DumpJson({{"family", arguments.family}})
                          : "The roster keeps this name, so it needs no proposal. Restart "
                            "the node to use its present models under this name. To take "
                            "back an earlier proposal, use --withdraw.\n");
      return ExitCode::kOk;
    }
  }
  const absl::StatusOr<RosterProposal> sent = SendProposal(arguments, node, config);
  if (!sent.ok()) return FailOfNode(sent.status(), context);
  for (const RosterProposal& other : node.ListProposals().value_or(std::vector<RosterProposal>())) {
    if (other.id == sent->id || other.epoch != sent->epoch) continue;
    context.Warn(Concat("the proposal ", other.id,
                        " has the same epoch, and each member can approve ",
                        "only one. To make both changes, propose yours again after that one"));
  }
  if (ReachesTooFewToApprove(node, *sent)) {
    context.Warn(
        "the proposal reaches too few members for a quorum. A member without a link approves it "
        "with:");
    context.err << "  decentctl join '" << sent->line << "'\n";
  }
  if (arguments.json) {
    context.out << DumpJson(ProposalWithEffects(*sent));
    return ExitCode::kOk;
  }
  context.out << "Proposed the roster of epoch " << sent->epoch << ", which\n";
  for (const auto& lines : {sent->changes, EffectsOfProposal(*sent)}) {
    for (const std::string& line : lines) context.out << "  " << PrintableLine(line) << "\n";
  }
  const std::string approve = "roster approve " + sent->id;
  if (FlagOf(arguments).empty()) {
    context.out << "\nEach member runs this, and so do you:\n";
  } else {
    context.out << "\nYou run:\n  " << context.invocation.Advised(approve)
                << "\nEach other member runs:\n";
  }
  context.out << "  decentctl " << approve << "\n"
              << "After the switch, a member that has not approved counts as a stopped node.\n";
  if (!arguments.add.empty() || !arguments.replace.empty() || !arguments.roster.empty()) {
    context.out << "\nA new member runs:\n  decentctl join '" << sent->line << "'\n";
  }
  return ExitCode::kOk;
}

// No value if the node does not receive such a proposal in time.
std::optional<Roster> AwaitProposal(const OperatorClient& node, const Roster& present,
                                    const std::string& id_or_line) {
  if (const auto pasted = ParseRosterLine(id_or_line); pasted.ok()) return *pasted;
  if (IsRosterCode(id_or_line, present.cluster_id())) return present;
  for (const absl::Time end = absl::Now() + kProposalTravels; absl::Now() < end;
       absl::SleepFor(absl::Milliseconds(200))) {
    const absl::StatusOr<std::vector<RosterProposal>> proposals = node.ListProposals();
    if (!proposals.ok()) break;
    for (const RosterProposal& one : *proposals) {
      const absl::StatusOr<Roster> roster = ParseRosterLine(one.line);
      if (roster.ok() && IsRosterCode(id_or_line, roster->cluster_id())) return *roster;
    }
  }
  return std::nullopt;
}

std::vector<std::string> RolesWithoutModel(const NodeConfig& config, const Roster& present,
                                           const Roster& next) {
  const auto has_role = [&](const Roster& roster, Phase phase) {
    const std::optional<NodeIndex> self = roster.FindName(config.name);
    return self && roster.panel(phase).Has(*self);
  };
  // The nodes of `up` share one file, which the first of them to switch replaces.
  const bool knows_earlier_roles = present.cluster_id() != next.cluster_id();
  std::vector<std::string> warnings;
  for (const auto& [phase, role, section, has_model] :
       {std::tuple(Phase::kAnswer, "worker", "models.answer", config.answer_model.has_value()),
        {Phase::kSheet, "evaluator", "models.judge", config.judge_model.has_value()}}) {
    if (has_model || !has_role(next, phase)) continue;
    if (knows_earlier_roles && has_role(present, phase)) continue;
    warnings.push_back(Concat("the new roster gives this node the role ", role,
                              ", but it has no such model, so questions can fail; set ", section,
                              " in node.yaml, and restart the node"));
  }
  return warnings;
}

// A person can still decline after a warning. A script has decided with its command.
absl::StatusOr<RosterProposal> CheckAndApprove(const std::string& id, const NodeConfig& config,
                                               const OperatorClient& node, const Context& context) {
  const absl::StatusOr<Roster> present = LoadRoster(config.roster);
  if (!present.ok()) return ApproveWhenFree(node, id, context);
  const std::optional<Roster> next = AwaitProposal(node, *present, id);
  if (!next) return node.ApproveRoster(id);  // for the node's error
  const std::vector<std::string> warnings = RolesWithoutModel(config, *present, *next);
  for (const std::string& warning : warnings) context.Warn(warning);
  if (!warnings.empty() && context.screen.terminal &&
      !context.Confirms("Approve anyway? You cannot withdraw an approval.").value_or(true)) {
    return absl::FailedPreconditionError("the node has not approved the proposal");
  }
  return ApproveWhenFree(node, id, context);
}

ExitCode RunApprove(const ProposalArguments& arguments, const NodeConfig& config,
                    const OperatorClient& node, const Context& context) {
  const auto approved = CheckAndApprove(arguments.id, config, node, context);
  if (!approved.ok()) return FailOfNode(approved.status(), context);
  if (arguments.json) {
    context.out << DumpJson(ProposalWithEffects(*approved));
  } else if (approved->approvals_needed == 0) {
    context.out << "The node already uses this roster.\n";
  } else {
    context.out << DescribeProposals({*approved}, context.invocation);
  }
  if (!approved->removes_this_node && ReachesTooFewToApprove(node, *approved)) {
    context.Warn(Concat(
        "this node reaches too few members for a quorum of approvals. If the others are gone for "
        "good, each remaining operator approves, and then runs '",
        context.invocation.Advised("roster retire"),
        "'. Ask their operators first: if they are only cut off, the council can split into two"));
  }
  return ExitCode::kOk;
}

ExitCode RunAddress(const ProposalArguments& arguments, const NodeConfig& config,
                    const OperatorClient& node, const Context& context) {
  if (arguments.addresses.empty() && !arguments.none) {
    return context.Fail(ExitCode::kUsage, "expected HOST:PORT, or --none");
  }
  if (absl::Status status = node.SetAddresses(arguments.addresses); !status.ok()) {
    return FailOfNode(status, context);
  }
  context.out << (arguments.json
                      ? DumpJson({{"addresses", arguments.addresses}})
                      : "The node has signed its addresses, and sends them to its peers.\n");
  const absl::StatusOr<HostPort> listen = ParseHostPort(config.peers_listen, true);
  if (!arguments.none && listen.ok() && listen->port == 0) {
    context.Warn(
        "the node has no fixed port; set peers.listen in node.yaml, for example to "
        "0.0.0.0:7400, and restart the node");
  }
  return ExitCode::kOk;
}

}  // namespace

absl::StatusOr<RosterProposal> ApproveWhenFree(const OperatorClient& node,
                                               const std::string& id_or_line,
                                               const Context& context) {
  const absl::Time start = absl::Now();
  for (bool reported = false;; absl::SleepFor(absl::Milliseconds(200))) {
    absl::StatusOr<RosterProposal> approved = node.ApproveRoster(id_or_line);
    const bool busy = absl::IsResourceExhausted(approved.status());
    if (!busy && !absl::IsNotFound(approved.status())) return approved;
    if (absl::Now() - start > (busy ? kChangeFinishes : kProposalTravels)) return approved;
    if (busy && !std::exchange(reported, true)) {
      context.err << "Waiting for the end of the previous change ..." << std::endl;
    }
  }
}

std::string DescribeChangeOfNode(const NodeConfig& config, const Roster& present,
                                 const Roster& next) {
  std::string text = "Compared with this node's roster, the new one\n" +
                     DescribeRosterChange(RosterDifferences(present, next), next);
  for (const auto& warnings :
       {NewcomerWarnings(present, next), RolesWithoutModel(config, present, next)}) {
    for (const std::string& warning : warnings) Append(text, "  warning: ", warning, "\n");
  }
  return text;
}

nlohmann::ordered_json ProposalWithEffects(const RosterProposal& proposal) {
  nlohmann::ordered_json json = ToJson(proposal);
  if (const absl::StatusOr<Roster> roster = ParseRosterLine(proposal.line); roster.ok()) {
    json["withstands"] = FaultsInJson(*roster);
    for (const std::string& warning : RosterWarnings(*roster)) json["warnings"].push_back(warning);
  }
  return json;
}

std::string DescribeProposals(const std::vector<RosterProposal>& proposals,
                              const Invocation& invocation) {
  std::string text;
  const auto line = [&](const auto&... parts) {
    Append(text, "             ", PrintableLine(Concat(parts...)), "\n");
  };
  for (const RosterProposal& one : proposals) {
    Append(text, "  proposal   ",
           PrintableLine(Concat(one.id, ", epoch ", one.epoch,
                                one.proposers.empty() ? "" : ", from ", Join(one.proposers, ", "))),
           "\n");
    for (const std::string& change : one.changes) line(change);
    std::ranges::for_each(EffectsOfProposal(one), line);
    if (one.proposers.empty()) {
      line("no member proposes it: it was withdrawn, or it comes from 'decentctl join'");
    }
    line("approved by ", one.approvals.empty() ? "no member" : Join(one.approvals, ", "),
         "; needs ", one.approvals_needed);
    for (const std::string& step : NextSteps(one)) line(invocation.WithFlagsInAdvice(step));
    if (one.approved || one.HasRemovedThisNode()) continue;
    const bool is_behind = one.HasQuorum() && ObstacleOfProposal(one).empty();
    line(is_behind ? "this node is left behind until you run: " : "to agree, run: ",
         invocation.Advised("roster approve " + one.id));
  }
  return text;
}

void AddProposalCommands(CLI::App& roster, Context& context) {
  const auto arguments = std::make_shared<ProposalArguments>();
  const auto add = [&](const char* name, const char* help, auto run) {
    CLI::App* command = roster.add_subcommand(name, help);
    AddNodeFiles(command, *arguments);
    AddJsonFlag(command, arguments->json);
    SetAction(command, context, [arguments, run, &context] {
      const absl::StatusOr<NodeConfig> config = LoadNode(*arguments);
      const auto node = config.ok() ? OperatorClient::For(config->data_directory) : config.status();
      return node.ok() ? run(*arguments, *config, *node, context)
                       : FailOfNode(node.status(), context);
    });
    return command;
  };

  CLI::App* propose =
      add("propose", "Send a change of the members or rules to all members", RunPropose);
  const std::vector<CLI::Option*> changes = {
      propose->add_option("--add", arguments->add, "Cards of new members")->type_name("CARD"),
      propose->add_option("--remove", arguments->remove, "Names of members")->type_name("NAME"),
      propose->add_option("--replace", arguments->replace, "New cards of members")
          ->type_name("CARD"),
      propose->add_option("--set", arguments->rules, "Rules, with the names of roster.yaml")
          ->type_name("RULE=VALUE"),
      propose->add_option("--family", arguments->family, "A new name for this member's model")
          ->type_name("NAME")
          ->check([](const std::string& name) {
            return IsBlank(name) ? "expected a name" : MessageOf(CheckLabel(name));
          }),
      propose->add_option("--roster", arguments->roster, "An edited copy of roster.yaml"),
      propose
          ->add_option("--epoch", arguments->epoch,
                       "A later epoch than the next one, if the approvals for that one are split")
          ->check(CLI::PositiveNumber)};
  CLI::Option* withdraw =
      propose->add_flag("--withdraw", arguments->withdraw, "Withdraw this member's proposal");
  for (CLI::Option* change : changes) withdraw->excludes(change);
  SetExamples(propose, {"decentctl roster propose --add \"$ERIN\"",
                        "decentctl roster propose --remove dave --dir alice",
                        "decentctl roster propose --family ollama/gemma3",
                        "decentctl roster propose --set patience_min=1m answer.soft=5m"});

  CLI::App* approve =
      add("approve", "Agree to a proposal; the node switches when a quorum has agreed", RunApprove);
  approve->add_option("ID", arguments->id, "The id of the proposal, from 'decentctl status'")
      ->required();
  SetExamples(approve, {"decentctl roster approve 551a-2e00-80e4-7c1d-90b2-4f6e-a3d8-0c57"});

  CLI::App* address = add("address", "Send this member's new addresses to all members", RunAddress);
  CLI::Option* list =
      address->add_option("ADDRESS", arguments->addresses, "All its addresses, host:port");
  address->add_flag("--none", arguments->none, "The node only dials out")->excludes(list);
  SetExamples(address, {"decentctl roster address old.example.org:7400 new.example.org:7400"});
}

}  // namespace decentd
