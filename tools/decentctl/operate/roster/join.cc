// decentctl join: builds the roster from the members' cards, and starts this member's node.
#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/time/clock.h"
#include "crypto/keyfile.h"
#include "node/base/text/host_port.h"
#include "node/config/card.h"
#include "node/config/client_config.h"
#include "node/config/earlier_rosters.h"
#include "node/config/files.h"
#include "node/config/model_name.h"
#include "node/config/node_check.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "node/config/roster_plan.h"
#include "node/config/roster_words.h"
#include "node/config/spending_config.h"
#include "node/council/roster_standing.h"
#include "node/questions/asking/old_roster.h"
#include "node/runtime/database/binding.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/used_roster.h"
#include "storage/rocksdb_peek.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/default_council.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/cluster/find_program.h"
#include "tools/decentctl/commands.h"
#include "tools/decentctl/operate/roster/join_addresses.h"
#include "tools/decentctl/operate/roster/pasted_roster.h"
#include "tools/decentctl/operate/roster/roster_proposals.h"
#include "tools/decentctl/up/processes.h"
#include "tools/decentctl/view/roster_effects.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

struct JoinArguments : PastedRoster {
  std::string bin{};
  int wait_seconds = 5;
  bool no_start = false, yes = false, json = false;
  bool new_addresses = false, accept_lost_database = false;
  up::OtherDefault other_default = up::OtherDefault::kAsk;
};

// The node decides about a switch once in a second, and its links come up before that.
constexpr absl::Duration kTimeToSwitch = absl::Seconds(5);

// The node's state after its start.
struct JoinedNode {
  NodeStatus status{};
  std::vector<PeerInfo> peers{};
  std::map<std::string, std::string> states{};  // by member; empty unless it serves the roster
};

bool HasOtherRoster(const PeerInfo& peer) {
  return peer.state == "other roster" || peer.state == "refused";
}

// Each council of fewer than four nodes has a warning about its size. That is ordinary, unless the
// council was larger before.
bool IsRisky(const Roster& before, const Roster& next) {
  return !(before.f() == 0 && next.f() == 0 ? RuleWarnings(next) : RosterWarnings(next)).empty();
}

std::string BindingOfNode(const NodeConfig& config) {
  return RelativeTo(config.identity_key, "identity.binding");
}

// The operator has copied a saved key over the unused one of `init`. This key may have voted.
bool HasReplacedKey(const NodeConfig& config) {
  const std::string card = RelativeTo(config.identity_key, "node.card");
  const auto cards = ParseCards(ReadTextFile(card).value_or(""));
  const absl::StatusOr<KeyFileInfo> key = ReadKeyFileInfo(config.identity_key);
  return cards.ok() && cards->size() == 1 && key.ok() && cards->front().key != key->public_key &&
         !up::Exists(BindingOfNode(config));
}

// The database is a backup or was repaired, or a used key has none. False if it is unreadable, or
// if the operator has accepted the loss.
bool HasLostDatabase(const NodeConfig& config) {
  if (HasLostDatabaseMark(BindingOfNode(config))) return false;
  std::error_code error;
  if (!fs::exists(fs::path(config.data_directory) / "CURRENT", error)) {
    return !error && up::Exists(BindingOfNode(config));
  }
  const absl::StatusOr<WriteBatch> mark = PeekRocksDb(config.data_directory, keys::kNotANodes);
  return mark.ok() && !mark->empty();
}

class Joiner {
 public:
  Joiner(const JoinArguments& arguments, const fs::path& folder, NodeConfig config,
         OperatorClient node, const Context& context)
      : arguments_(arguments),
        context_(context),
        config_(std::move(config)),
        node_(std::move(node)),
        processes_{folder},
        site_{.common = folder,
              .nodes = folder,
              .client = folder,
              .only_node = folder / "node.yaml"} {}

  ExitCode Run() {
    const absl::StatusOr<Roster> stored = LoadRoster(config_.roster);
    if (!stored.ok() && !absl::IsNotFound(stored.status())) return context_.Fail(stored.status());
    absl::StatusOr<Roster> roster =
        arguments_.cards.empty() && stored.ok()
            ? stored
            : WantedRoster(arguments_, site_.common, config_, stored, context_);
    if (!roster.ok()) return context_.Fail(roster.status());
    const Roster pasted = *roster;
    const bool is_restart = stored.ok() && IsPresentOrEarlier(config_, *stored, *roster);
    if (is_restart) roster = stored;
    absl::Status status = stored.ok() ? CheckKeepsVersion(*stored, *roster) : absl::OkStatus();
    if (!status.ok()) return context_.Fail(status);

    ShowBeforeUse(stored, *roster);
    if (const auto warning = UnlimitedSpendingWarning(config_)) context_.Warn(*warning);
    status = MarkDatabaseIfLost();
    if (!status.ok()) return context_.Fail(status);
    if (!stored.ok()) {
      if (IsRisky(*roster, *roster)) status = Consent("Join with this roster?", /*risky=*/true);
      if (status.ok()) status = ReplaceFile(config_.roster, RenderRoster(*roster));
    } else if (roster->epoch() > stored->epoch()) {
      status = Approve(*stored, *roster);
    } else if (stored->cluster_id() != roster->cluster_id()) {
      status = Replace(*stored, *roster);
    }
    if (status.ok()) status = WriteClient();
    if (status.ok() && !arguments_.cards.empty()) status = CompareAddresses(pasted);
    if (status.ok()) status = Start(*roster);
    if (!status.ok()) return FailOfNode(status, context_);
    CheckOwnEntry(*roster);
    const JoinedNode joined = WaitForPeers(*roster);
    WarnOfPeers(*roster, joined, is_restart);
    if (const absl::Status recent = CheckRosterVersion(roster->parameters().version);
        !recent.ok()) {
      context_.Warn(context_.invocation.WithFlagsInAdvice(MessageOf(recent)));
    }
    // The home folder of the service's user is its database.
    const bool in_database =
        LocalClientLink(ProcessEnvironment()).starts_with(config_.data_directory + "/");
    up::OtherDefault choice = arguments_.other_default;
    if (arguments_.yes && choice == up::OtherDefault::kAsk) choice = up::OtherDefault::kKeep;
    Print(*roster, joined, !in_database && up::OfferAsDefault(site_, choice, context_));
    return ExitCode::kOk;
  }

 private:
  void ShowBeforeUse(const absl::StatusOr<Roster>& stored, const Roster& roster) const {
    const std::vector<std::string> rules = UnusualRules(roster);
    if (stored.ok() && stored->cluster_id() != roster.cluster_id()) {
      context_.err << DescribeChangeOfNode(config_, *stored, roster) << "It has the epoch "
                   << roster.epoch() << " and the code " << RosterCode(roster.cluster_id())
                   << ". Compare this code with another member.\n";
    } else if (!rules.empty()) {
      context_.err << "Compared with the default rules, this roster\n"
                   << DescribeRosterChange(rules, roster);
    } else {
      for (const std::string& warning : RosterWarnings(roster)) context_.Warn(warning);
    }
  }

  // A person sees the roster only after typing the command. A script has chosen its arguments, but
  // has read no warning.
  absl::Status Consent(std::string_view question, bool risky) const {
    const bool is_script = arguments_.json || !context_.screen.terminal;
    if (arguments_.yes || (is_script && !risky)) return absl::OkStatus();
    const std::optional<bool> answer = context_.Confirms(question);
    if (answer.value_or(!risky)) return absl::OkStatus();
    return absl::FailedPreconditionError(
        Concat("the node has not adopted the roster",
               answer ? "" : "; to accept its warnings, add --yes"));
  }

  absl::Status CheckReplaceable(const Roster& stored, const Roster& wanted) const {
    if (wanted.epoch() == stored.epoch()) {
      const absl::StatusOr<bool> is_used = PeekHasUsedRoster(config_.data_directory);
      if (!is_used.ok() || !*is_used) return is_used.status();
    }
    return absl::FailedPreconditionError(Concat(
        "this node has already used another roster, with the code ",
        RosterCode(stored.cluster_id()),
        ". To change a working council, use 'decentctl roster propose'. If a card was missing, "
        "each member repeats 'decentctl join' with all cards and --epoch ",
        stored.epoch() + uint64_t{1}));
  }

  // For a member that has missed a change.
  absl::Status Approve(const Roster& stored, const Roster& wanted) const {
    absl::Status status =
        Consent("Approve this change? You cannot withdraw an approval.", IsRisky(stored, wanted));
    if (status.ok()) status = Start(stored);
    if (!status.ok()) return status;
    if (!node_.GetStatus().ok()) return AdvanceRosterFile(config_.roster, stored, wanted);
    auto approved = ApproveWhenFree(node_, EncodeRosterLine(wanted), context_);
    if (!approved.ok()) return approved.status();
    approved->changes.clear();          // ShowBeforeUse has printed them
    approved->missing_members.clear();  // the new links are not up yet
    context_.err << "Approved this change:\n"
                 << DescribeProposals({*approved}, context_.invocation);
    return absl::OkStatus();
  }

  // For a member that has left out a card. After an error, the node has its former roster.
  absl::Status Replace(const Roster& stored, const Roster& wanted) const {
    absl::Status status = CheckReplaceable(stored, wanted);
    if (status.ok()) status = Consent("Replace the roster?", IsRisky(stored, wanted));
    if (!status.ok()) return status;
    const absl::StatusOr<std::string> former = ReadExactText(config_.roster);
    if (!former.ok()) return former.status();
    const bool ran = node_.GetStatus().ok();
    // In this order, the next attempt continues after a crash.
    status = Stop();
    if (status.ok()) status = CheckReplaceable(stored, wanted);  // a round can have begun
    if (status.ok()) status = ReplaceFile(config_.roster + ".replaced", *former);
    if (status.ok()) status = ReplaceFile(config_.roster, RenderRoster(wanted));
    if (status.ok() && node_.GetStatus().ok()) {
      context_.Warn("the node still runs with the previous roster; restart it");
    }
    if (status.ok()) status = Start(wanted);
    if (status.ok()) return status;

    absl::Status restored = Stop();
    if (restored.ok() && ReadExactText(config_.roster) != former) {
      restored = ReplaceFile(config_.roster, *former);
    }
    if (restored.ok()) context_.Warn("the node keeps its former roster");
    if (restored.ok() && ran) restored = Start(stored);
    if (!restored.ok()) context_.Warn(MessageOf(restored));
    return status;
  }

  absl::Status Stop() const {
    return arguments_.no_start ? absl::OkStatus() : StopProcesses({processes_.Node(0)});
  }

  // The mark only makes the node absent. It outlasts this command, so a service can do the start.
  absl::Status MarkDatabaseIfLost() const {
    if (!arguments_.accept_lost_database && !HasReplacedKey(config_)) return absl::OkStatus();
    if (!node_.GetStatus().ok()) return MarkLostDatabase(BindingOfNode(config_));
    context_.Warn("the node already runs, so it keeps its database");
    return absl::OkStatus();
  }

  absl::Status CompareAddresses(const Roster& pasted) const {
    if (arguments_.new_addresses) return UsePastedAddresses(config_, node_, pasted);
    if (const std::vector<RosterNode> moved = MovedMembers(config_, pasted); !moved.empty()) {
      context_.Warn(Concat("the node keeps its own list of addresses, but the text has ",
                           MovedMembersInWords(moved),
                           ". If that is newer, repeat this command with --new-addresses"));
    }
    return absl::OkStatus();
  }

  // node.yaml can have been edited, or written again for a saved key.
  void CheckOwnEntry(const Roster& roster) const {
    const std::optional<NodeIndex> self = roster.FindName(config_.name);
    if (!self) return;
    const RosterNode& entry = roster.node(*self);
    const ChangedModels changed = FindChangedModels(config_, entry.model_family);
    if (!changed.warning.empty()) {
      context_.Warn(changed.warning);
    } else if (const absl::Status kept = RecordModelName(config_, entry.model_family); !kept.ok()) {
      context_.Warn(MessageOf(kept));
    }
    const absl::StatusOr<HostPort> listen = ParseHostPort(config_.peers_listen, true);
    if (!entry.addresses.empty() && listen.ok() && listen->port == 0) {
      context_.Warn(Concat("the members call this node at ", Join(entry.addresses, " and "),
                           ", but it has no fixed port; set peers.listen in node.yaml, and restart "
                           "the node, or run 'decentctl roster address --none'"));
    }
  }

  // Keeps the operator's own files.
  absl::Status WriteClient() const {
    if (up::Exists(site_.ClientFile())) return absl::OkStatus();
    ClientConfig client;
    client.nodes = {Url()};
    client.roster = fs::path(config_.roster).lexically_proximate(site_.client);
    const fs::path key = site_.client / client.key;
    if (!up::Exists(key)) {
      if (absl::Status status = ReplaceKeyFile(key, *NewEd25519Signer(), ""); !status.ok()) {
        return status;
      }
    }
    return ReplaceFile(site_.ClientFile(), RenderClientConfig(client));
  }

  absl::Status Start(const Roster& roster) const {
    const up::Plan plan{roster, {up::PlannedNode{config_}}, {}, {}};
    const auto local = up::LocalModelsOf(plan, site_);
    if (arguments_.no_start && !local.empty()) {
      context_.Warn("with --no-start, you also start the server of the local model yourself");
    }
    const bool runs = node_.GetStatus().ok();
    if (arguments_.no_start || (runs && !processes_.Node(0).Pid())) return absl::OkStatus();
    if (!runs) {
      const NodeCheck check = CheckNode(config_, ProcessEnvironment());
      if (!check.problems.empty())
        return absl::FailedPreconditionError(Join(check.problems, "\n  "));
      if (HasLostDatabase(config_)) {
        return absl::UnavailableError(
            "the node's database is missing, repaired or a backup, so the node could contradict "
            "its votes. Repeat this command with --accept-lost-database. The node then stays out "
            "of all rounds, by default for 70 minutes");
      }
      if (absl::Status status = up::InstallLocalModels(local, context_.err); !status.ok()) {
        return status;
      }
    }
    const absl::StatusOr<std::string> daemon = FindProgram("decentd", arguments_.bin);
    return daemon.ok() ? processes_.Start(plan, site_, *daemon) : daemon.status();
  }

  JoinedNode Observe(const Roster& roster) const {
    JoinedNode node{node_.GetStatus().value_or(NodeStatus{}),
                    node_.ListPeers().value_or(std::vector<PeerInfo>())};
    const auto served =
        std::ranges::find(node.status.rosters, roster.cluster_id(), &RosterStatus::cluster_id);
    if (served == node.status.rosters.end()) return node;
    for (const std::string& name : served->missing) node.states[name] = "not reached yet";
    for (const PeerInfo& peer : node.peers) {
      if (peer.epoch == roster.epoch() && HasOtherRoster(peer))
        node.states[peer.name] = "other roster";
    }
    for (const MemberPace& member : node.status.members) {
      const bool is_listed = node.states.contains(member.name);
      if (is_listed && !member.not_voting_because.empty()) node.states[member.name] = "not voting";
    }
    for (const std::string& name : served->reached) node.states[name] = "reached";
    return node;
  }

  // Members serve a later roster only after their operators have approved it.
  bool IsFounding(const Roster& roster) const { return roster.epoch() == arguments_.epoch; }

  JoinedNode WaitForPeers(const Roster& roster) const {
    absl::Time deadline = absl::Now() + absl::Seconds(arguments_.wait_seconds);
    const auto is_awaited = [&](const auto& member) {
      return member.second == "not reached yet" ||
             (member.second == "other roster" && !IsFounding(roster));
    };
    for (;; absl::SleepFor(absl::Milliseconds(100))) {
      JoinedNode node = Observe(roster);
      if (node.states.empty() || absl::Now() >= deadline) return node;
      if (std::ranges::any_of(node.states, is_awaited)) continue;
      // Until the switch, the client's questions would use the former roster.
      if (node.status.cluster_id == roster.cluster_id()) return node;
      deadline = std::min(deadline, absl::Now() + kTimeToSwitch);
    }
  }

  // `is_restart`: the command has brought no new roster.
  void WarnOfPeers(const Roster& roster, const JoinedNode& node, bool is_restart) const {
    if (node.states.empty()) return;
    RosterStanding standing = RosterStandingOf(node.status, node.peers);
    // The others reject a new roster until they have joined or approved it.
    if (!is_restart) {
      std::erase_if(standing.claims, [&](const auto& one) { return one.epoch <= roster.epoch(); });
    }
    if (!standing.claims.empty())
      context_.Warn(Concat(standing.InWords(), "; ", standing.Remedy()));
    for (const PeerInfo& peer : node.peers) {
      const bool is_explained =
          std::ranges::count(standing.claims, peer.name, &RosterStanding::Claim::member) > 0;
      if (peer.epoch != roster.epoch() || !HasOtherRoster(peer) || is_explained) continue;
      context_.Warn(PrintableLine(Concat(
          peer.name, " has another roster (", peer.detail, "). ",
          IsFounding(roster) ? "Compare your codes. A member that has left out a card repeats "
                               "'decentctl join' with all cards"
                             : "It connects when its operator has approved or joined this one")));
    }
    const bool is_alone =
        standing.claims.empty() && !standing.has_quorum && node.status.reachable <= 1;
    if (is_restart && is_alone && arguments_.wait_seconds > 0) {
      context_.Warn(Concat("the node reaches no member yet. If they have moved while it was away, ",
                           kFollowTheCouncil));
    }
    if (node.status.cluster_id == roster.cluster_id()) return;
    for (const RosterProposal& one :
         node_.ListProposals().value_or(std::vector<RosterProposal>())) {
      const std::string obstacle = one.approved ? ObstacleOfProposal(one) : "";
      if (!obstacle.empty())
        context_.Warn("the node has not switched to the new roster: " + obstacle);
    }
  }

  std::string Url() const {
    return Concat(config_.http.tls_key.empty() ? "http://" : "https://", config_.http.listen);
  }

  void Print(const Roster& roster, const JoinedNode& joined, bool is_default) const {
    std::map<std::string, std::string> states = joined.states;
    const bool runs = !states.empty();
    const std::string code = RosterCode(roster.cluster_id());
    TextTable table({{"member"}, {"model"}, {"address"}, {runs ? "state" : ""}});
    nlohmann::ordered_json members;
    for (const RosterNode& node : roster.nodes()) {
      const bool witness = !node.worker && !node.evaluator;
      table.Add({node.name, witness ? "none: a witness" : node.model_family,
                 node.addresses.empty() ? "-" : Join(node.addresses, ", "),
                 runs && node.name == config_.name ? "this node" : states[node.name]});
      members.push_back({{"name", node.name},
                         {"addresses", node.addresses},
                         {"witness", witness},
                         {"state", runs ? states[node.name] : "unknown"}});
    }
    if (arguments_.json) {
      context_.out << DumpJson({{"code", code},
                                {"cluster_id", roster.cluster_id().Hex()},
                                {"roster_epoch", roster.epoch()},
                                {"running", runs},
                                {"voting", runs && joined.status.voting},
                                {"base_url", Url() + "/v1"},
                                {"client_config", site_.ClientFile().string()},
                                {"withstands", FaultsInJson(roster)},
                                {"missing_witnesses", MissingWitnesses(roster)},
                                {"rules", UnusualRules(roster)},
                                {"warnings", RosterWarnings(roster)},
                                {"members", members}});
      return;
    }
    std::vector<std::string> faults = FaultsInWords(roster);
    if (const std::string more = MissingWitnessesInWords(roster); !more.empty()) {
      faults.push_back(context_.invocation.WithFlagsInAdvice(more));
    }
    context_.out << table.ToString(2) << "\nWithstands  " << Join(faults, "\n            ")
                 << "\nCode        " << code
                 << "\n            Compare it with each member, over a channel that you trust."
                 << "\nBase URL    " << Url() << "/v1\n";
    if (!runs && HasLostDatabase(config_)) {
      context_.out << "Start       decentd --config " << up::ShellWord(site_.Config(0))
                   << " --accept-lost-database\n            Use this option only once. The node "
                      "rejects questions until all rounds that were open have expired.\n";
      return;
    }
    if (runs && !joined.status.voting) {
      context_.out << "Absent      " << PrintableLine(joined.status.not_voting_because)
                   << "\n            Keep the node running. It accepts questions to the council "
                      "when it votes "
                      "again."
                   << "\nRounds      " << context_.invocation.Advised("rounds recover") << "\n";
    }
    context_.out << "Ask         decentctl ask"
                 << (is_default ? "" : " --config " + up::ShellWord(site_.ClientFile()))
                 << " \"Why is the sky blue?\"\n";
    if (processes_.Node(0).Pid()) {
      context_.out << "Stop        " << up::CommandFor("down", site_.common) << "\n";
    } else if (!runs) {
      context_.out << "Start       decentd --config " << up::ShellWord(site_.Config(0)) << "\n";
    }
  }

  const JoinArguments& arguments_;
  const Context& context_;
  const NodeConfig config_;
  const OperatorClient node_;
  const up::Processes processes_;
  const up::Site site_;
};

ExitCode RunJoin(const JoinArguments& arguments, const Context& context) {
  if (absl::Status own = CheckOwnNode({arguments.directory}); !own.ok()) return context.Fail(own);
  // New cards belong to a new node, and never to the one that has joined last.
  const bool here = arguments.directory.empty() && !arguments.cards.empty();
  const absl::StatusOr<std::string> named =
      here ? "." : NodeFolder({arguments.directory, "", arguments.cards.empty()});
  const absl::StatusOr<fs::path> folder = named.ok() ? up::CouncilFolder(*named) : named.status();
  absl::StatusOr<NodeConfig> config = folder.ok() ? LoadNode({*folder, ""}) : folder.status();
  if (!config.ok()) return context.Fail(config.status());
  // A node that `join` has started would be unknown to `up` and `down`.
  if (const fs::path council = up::CouncilOfNode(*folder);
      !council.empty() && arguments.cards.empty()) {
    return context.Fail(InvalidArgument("this node belongs to a council of 'up'; to start it, run ",
                                        up::CommandFor("up", council)));
  }
  absl::StatusOr<OperatorClient> node = OperatorClient::For(config->data_directory);
  if (!node.ok()) return context.Fail(node.status());
  const auto lock = LockedFolder::Open(*folder, context.err);
  if (!lock.ok()) return context.Fail(lock.status());
  return Joiner(arguments, *folder, *std::move(config), *std::move(node), context).Run();
}

}  // namespace

void AddJoinCommand(CLI::App& app, Context& context) {
  const auto arguments = std::make_shared<JoinArguments>();
  CLI::App* join = app.add_subcommand("join", "Found or join a council, and start this node");
  join->add_option("CARD", arguments->cards,
                   "The members' cards, or the line of 'roster propose': as pasted text, files, or "
                   "'-' for standard input (default: start the node again)");
  join->add_option("--dir", arguments->directory,
                   "Folder of the node, from 'decentctl init' "
                   "(default: the current folder, or without cards that of the last 'join')")
      ->check(ExpectFolder);
  join->add_flag("--only-cards", arguments->only_cards, "Ignore roster lines in the text");
  join->add_flag("--yes", arguments->yes,
                 "Accept the roster without a question, also with warnings");
  join->add_flag("--new-addresses", arguments->new_addresses,
                 "Replace the known addresses of the other members by those in the text");
  join->add_flag("--accept-lost-database", arguments->accept_lost_database,
                 "Start with a new or restored database. The node does not vote until all earlier "
                 "rounds have expired. Use this option only once");
  join->add_flag("--no-start", arguments->no_start, "Leave the start to a service");
  join->add_option("--wait", arguments->wait_seconds, "Seconds to wait for the other members")
      ->capture_default_str()
      ->check(CLI::Range(0, 86'400));
  join->add_option("--epoch", arguments->epoch,
                   "Epoch of the roster from the cards. Raise it to found a council again")
      ->capture_default_str()
      ->check(CLI::PositiveNumber);
  up::AddMakeDefaultFlag(join, arguments->other_default);
  join->add_option("--bin", arguments->bin, "Folder of decentd (default: near this program)");
  AddJsonFlag(join, arguments->json);
  SetExamples(join, {"decentctl join \"$BOB\" \"$CAROL\" \"$HUB\"",
                     "decentctl join --dir alice chat.txt", "decentctl join \"$LINE\""});
  SetAction(join, context, [arguments, &context] { return RunJoin(*arguments, context); });
}

}  // namespace decentd
