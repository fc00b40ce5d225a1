// decentctl status and peers.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "node/council/roster_standing.h"
#include "node/report/json.h"
#include "node/report/proposal_json.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/older_node.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/commands/roster/roster_proposals.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/view/brief_causes.h"
#include "tools/decentctl/view/member_containers.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/member_problems.h"
#include "tools/decentctl/view/terminal_text.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {
namespace {

std::string StateOf(const PeerInfo& peer) {
  return peer.detail.empty() ? peer.state : absl::StrCat(peer.state, ": ", peer.detail);
}

// The links under the node's present roster that are down or unstable.
std::vector<PeerInfo> LinkProblems(std::vector<PeerInfo> problems, const NodeStatus& status) {
  std::erase_if(problems, [&](const PeerInfo& peer) {
    return peer.epoch != status.epoch || peer.state == "linked";
  });
  return problems;
}

// Seconds with one digit, or "-".
std::string Seconds(const std::optional<double>& ms) {
  return ms ? absl::StrFormat("%.1f s", *ms / 1000) : "-";
}

std::string Percent(const std::optional<double>& share) {
  return share ? absl::StrFormat("%.0f%%", *share * 100) : "-";
}

std::string DescribePace(const std::vector<MemberPace>& members, const MemberNames& names) {
  using Align = TextTable::Align;
  TextTable table({{"member"},
                   {"answers in", Align::kRight},
                   {"no answer", Align::kRight},
                   {"scores in", Align::kRight},
                   {"no scores", Align::kRight},
                   {"patience", Align::kRight}});
  for (const MemberPace& member : members) {
    table.Add({names.WithName(member.name), Seconds(member.answer_ms),
               Percent(member.missed_answers), Seconds(member.sheet_ms),
               Percent(member.missed_sheets), Seconds(member.patience_ms)});
  }
  return table.ToString(2);
}

std::string DescribeOtherRosters(const NodeStatus& s, const Invocation& invocation) {
  std::string text;
  for (const RosterStatus& roster : s.rosters) {
    if (roster.n == 0 || roster.cluster_id == s.cluster_id) continue;
    absl::StrAppend(&text, "  roster     epoch ", roster.epoch, " is ", PrintableLine(roster.state),
                    " too, ", roster.reached.size(), " of ", roster.n, " nodes reachable; see '",
                    invocation.Advised("roster status"), "'\n");
  }
  return text;
}

std::string DescribeStanding(const RosterStanding& standing, const Context& context) {
  if (standing.claims.empty()) return "";
  const std::string remedy = context.invocation.WithFlagsInAdvice(standing.Remedy());
  return context.screen.Entry("  roster     ", PrintableLine(standing.InWords() + "; " + remedy));
}

Json ClaimsAsJson(const RosterStanding& standing) {
  Json claims = Json::array();
  for (const auto& [member, epoch, unknown_key] : standing.claims) {
    claims.push_back({{"peer", member}, {"epoch", epoch}, {"unknown_key", unknown_key}});
  }
  return claims;
}

std::string ReachForPerson(const NodeStatus& s) {
  const int needed = s.n - s.f;
  return absl::StrCat(s.reachable, " of ", s.n, " nodes reachable; a question needs ", needed,
                      s.reachable < needed ? ", so questions wait" : "", "\n");
}

std::string DescribeReach(const NodeStatus& s, const Screen& screen) {
  if (screen.terminal) {
    return absl::StrCat(ReachForPerson(s), "  tolerates  ", FormatCount(s.f, "faulty node"),
                        "; a proof needs ", FormatCount(s.quorum, "signature"), "\n");
  }
  const int needed = s.n - s.f;
  return absl::StrCat(s.reachable, " of ", s.n, " nodes reachable, quorum ", s.quorum, ", up to ",
                      s.f, " may be faulty",
                      s.reachable < needed ? "; rounds wait for more nodes" : "",
                      needed == s.quorum ? "" : absl::StrCat("; a round needs ", needed, " votes"),
                      "\n");
}

std::string EvidenceForPerson(const NodeStatus& s) {
  return FormatCount(s.evidence, "proof") + " that a member signed contradictory statements";
}

std::string DescribeLinks(const NodeStatus& s, const std::vector<PeerInfo>& problems,
                          const MemberNames& names, const Invocation& invocation) {
  std::string text;
  for (const PeerInfo& peer : problems) {
    absl::StrAppend(&text, "  link       ", names.WithName(peer.name), ": ",
                    PrintableLine(StateOf(peer)), "\n");
  }
  for (const MemberPath& path : s.paths) {
    if (path.through.empty()) continue;
    absl::StrAppend(&text, "  path       ", names.WithName(path.name), ": through ",
                    names.List(path.through), "\n");
  }
  for (const std::string& hub : s.hubs) {
    absl::StrAppend(&text, "  warning    ", names.WithName(hub),
                    " is the only connection between some members; see '",
                    invocation.Advised("doctor"), "'\n");
  }
  return text;
}

std::string Describe(const NodeStatus& s, const std::vector<PeerInfo>& problems,
                     const std::string& url, const MemberNames& names, const Context& context) {
  const Invocation& invocation = context.invocation;
  std::string text =
      absl::StrCat(names.WithName(s.name), " (", url, "), node ", s.index.value, " of ", s.n,
                   ", decentd ", PrintableLine(s.version), ", up for ",
                   DurationText(absl::Now() - absl::FromUnixMillis(s.started_unix_ms)), "\n");
  absl::StrAppend(&text, "  cluster    ", s.cluster_id.Hex(), ", epoch ", s.epoch, "\n");
  absl::StrAppend(&text, DescribeOtherRosters(s, invocation), "  council    ",
                  DescribeReach(s, context.screen), DescribeLinks(s, problems, names, invocation));
  absl::StrAppend(&text, "  voting     ",
                  s.voting ? "yes" : absl::StrCat("no: ", PrintableLine(s.not_voting_because)),
                  "\n");
  for (const auto& [label, provider] : {std::pair("  answers at ", s.answer_provider),
                                        std::pair("  judges at  ", s.judge_provider)}) {
    if (!provider.empty()) absl::StrAppend(&text, label, PrintableLine(provider), "\n");
  }
  absl::StrAppend(&text, "  rounds     ", s.rounds_open, " open, ", s.rounds_stored, " stored in ",
                  FormatBytes(s.store_bytes), "\n");
  absl::StrAppend(&text, "  work       ", FormatCount(s.signatures_verified, "signature"),
                  " verified, ", FormatCount(s.synced_writes, "synced write"), ", ",
                  FormatBytes(s.bytes_written), " written\n");
  absl::StrAppend(&text, "  evidence   ",
                  context.screen.terminal ? EvidenceForPerson(s) : absl::StrCat(s.evidence),
                  s.evidence == 0 ? "" : "; see '" + invocation.Advised("evidence ls") + "'", "\n");
  const bool any_rounds = std::ranges::any_of(
      s.members, [](const MemberPace& m) { return m.missed_sheets.has_value(); });
  return any_rounds ? text + DescribePace(s.members, names) : text;
}

const char* StateOfModels(const MemberPace& member) {
  if (!member.answer_error.empty() || !member.judge_error.empty()) return "failing";
  return member.over_budget.empty() ? "up" : "no budget";
}

// The council as the node `s` sees it. `all`: the nodes that have replied.
std::string DescribeInOneTable(const NodeStatus& s, const std::vector<NodeStatus>& all,
                            const std::string& url, const Roster* roster) {
  using Align = TextTable::Align;
  if (roster != nullptr && roster->cluster_id() != s.cluster_id) roster = nullptr;
  const MemberNames names(roster);
  const auto served = std::ranges::find(s.rosters, s.cluster_id, &RosterStatus::cluster_id);
  TextTable table({{"model"},
                   {"node"},
                   {"state"},
                   {"answers in", Align::kRight},
                   {"scores in", Align::kRight},
                   {"missing", Align::kRight}});
  for (const MemberPace& member : s.members) {
    const auto index = roster != nullptr ? roster->FindName(member.name) : std::nullopt;
    const bool witness = index && !roster->node(*index).worker && !roster->node(*index).evaluator;
    const std::string model = witness ? "(witness)" : names.ModelOf(member.name);
    const auto own = std::ranges::find(all, member.name, &NodeStatus::name);
    const bool offline = served != s.rosters.end() && std::ranges::count(served->missing, member.name);
    const bool silent = !member.not_voting_because.empty() || (own != all.end() && !own->voting);
    table.Add({model.empty() ? "-" : model, member.name,
               silent ? "not voting" : offline ? "unreachable" : StateOfModels(member),
               Seconds(member.answer_ms), Seconds(member.sheet_ms),
               Percent(std::max(member.missed_answers, member.missed_sheets))});
  }
  return absl::StrCat(table.ToString(2), "\nCouncil    ", ReachForPerson(s), "Rounds     ",
                      s.rounds_open, " open, ", s.rounds_stored, " stored in ",
                      FormatBytes(s.store_bytes), "\nDashboard  ", url, "/\n");
}

// Only the lines of Describe that need attention.
std::string DescribeProblems(const NodeStatus& s, const std::vector<PeerInfo>& problems,
                             const MemberNames& names, const Invocation& invocation) {
  std::string text =
      DescribeOtherRosters(s, invocation) + DescribeLinks(s, problems, names, invocation);
  if (!s.voting) absl::StrAppend(&text, "  voting     no: ", PrintableLine(s.not_voting_because), "\n");
  if (s.evidence > 0) {
    absl::StrAppend(&text, "  evidence   ", EvidenceForPerson(s), "; see '",
                    invocation.Advised("evidence ls"), "'\n");
  }
  return text;
}

// Each member's problems once, from the first node that knows them. `brief` lists the members with
// one problem together, such as a spent budget that they share.
void WarnOfMembers(const Context& context, const std::vector<NodeStatus>& reached,
                   const OnlineSetup& setup, bool brief) {
  struct Shared {
    std::string problem, members;
  };
  std::vector<Shared> lines;
  std::set<std::string> named;
  for (const NodeStatus& s : reached) {
    const MemberNames names = NamesOn(context.screen, setup.TrustedFor(s.cluster_id));
    for (const MemberPace& member : s.members) {
      const std::vector<std::string> problems = ReportedProblems(member);
      if (problems.empty() || !named.insert(member.name).second) continue;
      const std::string name = PrintableLine(names.WithName(member.name));
      for (std::string problem : problems) {
        if (brief) problem = InBrief(std::move(problem));
        // A peer's report of a budget ends with its age.
        const auto same = std::ranges::find_if(lines, [&](const Shared& one) {
          return problem == one.problem || problem == one.problem + " (as of its latest round)";
        });
        if (same == lines.end() || !brief) {
          lines.push_back({problem, name});
        } else {
          same->members += ", " + name;
        }
      }
    }
  }
  for (const auto& [problem, members] : lines) {
    const std::string text = absl::StrCat(members, ": ", problem);
    if (context.screen.terminal) {
      context.out << context.screen.Entry("Problem    ", text);
    } else {
      context.Warn(text);  // programs read the lines of the output
    }
  }
}

void ShowOlderNodes(const Context& context, const std::vector<NodeStatus>& reached,
                    const OnlineSetup& setup) {
  std::map<std::string, std::vector<std::string>> names;  // by problem
  for (const NodeStatus& s : reached) {
    if (const auto older = up::OlderThanThisProgram(s.version)) names[*older].push_back(s.name);
  }
  for (const auto& [problem, nodes] : names) {
    context.out << context.screen.Entry(
        "Version    ", absl::StrCat(PrintableLine(absl::StrJoin(nodes, ", ")),
                                    nodes.size() > 1 ? ": each " : " ", problem, "; ",
                                    up::AdviceToRestart(setup.roster_file)));
  }
}

struct StatusOptions : OnlineOptions {
  bool details = false;
};

bool AcceptsQuestionsOf(const NodeStatus& status, const Roster& roster) {
  return status.cluster_id == roster.cluster_id() ||
         std::ranges::any_of(status.rosters, [&](const RosterStatus& one) {
           return one.cluster_id == roster.cluster_id() && one.state == "active";
         });
}

// Empty if the user has named the nodes.
std::string FolderOfCouncil(const OnlineOptions& options) {
  if (!options.nodes.empty()) return "";
  return ChooseCouncilToRead(options.config, {}).value_or(CouncilChoice{}).Folder();
}

ExitCode Status(const Context& context, const StatusOptions& options, const OnlineSetup& setup) {
  const bool one_table = context.screen.terminal && !options.details;
  std::vector<NodeStatus> reached;
  std::string first_url, notes;
  std::set<std::string> noted;  // nodes often report the same
  Json nodes = Json::array();
  std::vector<std::pair<std::string, absl::Status>> failures;
  for (const auto& client : setup.clients) {
    const absl::StatusOr<NodeStatus> status = client->GetStatus();
    if (!status.ok()) {
      failures.emplace_back(client->url(), status.status());
      nodes.push_back({{"url", client->url()},
                       {"reached", false},
                       {"error", std::string(status.status().message())}});
      continue;
    }
    if (setup.roster && !AcceptsQuestionsOf(*status, *setup.roster)) {
      context.Warn(absl::StrCat(client->url(), " rejects questions for your roster of epoch ",
                                setup.roster->epoch(), " (", setup.roster->cluster_id().Hex(),
                                "); get the roster of epoch ", status->epoch, " (",
                                status->cluster_id.Hex(), ") from an operator that you trust"));
    }
    const std::vector<PeerInfo> peers = client->ListPeers().value_or(std::vector<PeerInfo>());
    const std::vector<PeerInfo> problems = LinkProblems(peers, *status);
    const RosterStanding standing = RosterStandingOf(*status, peers);
    nodes.push_back({{"url", client->url()}, {"reached", true}});
    nodes.back().update(ToJson(*status));
    nodes.back()["link_problems"] = Json::array();
    for (const PeerInfo& peer : problems) {
      nodes.back()["link_problems"].push_back({{"peer", peer.name}, {"problem", StateOf(peer)}});
    }
    nodes.back()["roster_claims"] = ClaimsAsJson(standing);
    auto proposals = client->ListProposals().value_or(std::vector<RosterProposal>());
    nodes.back()["proposals"] = Json::array();
    for (const RosterProposal& one : proposals) nodes.back()["proposals"].push_back(ProposalWithEffects(one));
    if (options.json) continue;
    if (reached.empty()) first_url = client->url();
    reached.push_back(*status);
    std::erase_if(proposals, [&](const RosterProposal& one) { return standing.Outdates(one); });
    const std::string proposed = DescribeStanding(standing, context) +
                                 DescribeProposals(proposals, context.screen, context.invocation);
    const MemberNames names = NamesOn(context.screen, setup.TrustedFor(status->cluster_id));
    if (!one_table) {
      context.out << Describe(*status, problems, client->url(), names, context) << proposed;
      continue;
    }
    const std::string note =
        DescribeProblems(*status, problems, names, context.invocation) + proposed;
    if (note.empty() || !noted.insert(note).second) continue;
    absl::StrAppend(&notes, names.WithName(status->name), " reports:\n", note);
  }
  if (one_table && !reached.empty()) {
    context.out << DescribeInOneTable(reached.front(), reached, first_url,
                                   setup.TrustedFor(reached.front().cluster_id))
                << notes;
  }
  WarnOfMembers(context, reached, setup, /*brief=*/one_table);
  if (context.screen.terminal) ShowOlderNodes(context, reached, setup);
  const std::string folder = FolderOfCouncil(options);
  if (options.json) {
    Json json = {{"nodes", nodes}};
    if (!folder.empty()) json["folder"] = folder;
    const auto containers = ContainersOfMembers(setup.trusted());
    if (!containers.empty()) json["containers"] = containers;
    context.out << DumpJson(json);
  } else {
    if (!folder.empty() && !reached.empty()) {
      context.out << (one_table ? "Folder     " : "  folder     ") << PrintableLine(folder) << "\n";
    }
    context.out << DescribeContainers(setup.trusted(), one_table ? "Container  " : "  container  ");
  }
  if (failures.size() == setup.clients.size()) {
    return FailOfCouncil(absl::Status(failures.front().second.code(), JoinReasons(failures)),
                         context);
  }
  for (const auto& failure : failures) {
    const std::string reason = JoinReasons({failure});
    context.Warn(IsUnreachable(failure.second) ? up::WithAdviceToStart(reason, context.invocation)
                                               : reason);
  }
  return ExitCode::kOk;
}

ExitCode Peers(const Context& context, const OnlineOptions& options, const OnlineSetup& setup) {
  const auto peers = AskOneOf<std::vector<PeerInfo>>(
      setup, [](const CouncilClient& client) { return client.ListPeers(); });
  if (!peers.ok()) return FailOfCouncil(peers.status(), context);
  if (options.json) {
    Json json = {{"node", peers->url}, {"peers", Json::array()}};
    for (const PeerInfo& peer : peers->value) json["peers"].push_back(ToJson(peer));
    context.out << DumpJson(json);
    return ExitCode::kOk;
  }
  using Align = TextTable::Align;
  TextTable table({{"peer"},
                   {"epoch", Align::kRight},
                   {"state"},
                   {"address"},
                   {"version"},
                   {"round trip", Align::kRight},
                   {"clock", Align::kRight},
                   {"sent", Align::kRight},
                   {"received", Align::kRight},
                   {"dropped", Align::kRight},
                   {"faults"},
                   {"last seen"}});
  for (const PeerInfo& peer : peers->value) {
    std::vector<std::string> faults;
    for (const auto& [kind, count] : peer.faults) faults.push_back(absl::StrCat(kind, " ", count));
    table.Add(
        {peer.name.empty() ? absl::StrCat("node ", peer.index.value) : peer.name,
         absl::StrCat(peer.epoch), StateOf(peer), peer.address, peer.version,
         peer.round_trip_ms ? absl::StrFormat("%.1f ms", *peer.round_trip_ms) : "-",
         peer.clock_offset_ms ? absl::StrFormat("%+.3f s", *peer.clock_offset_ms / 1000) : "-",
         FormatBytes(peer.bytes_sent), FormatBytes(peer.bytes_received),
         absl::StrCat(peer.frames_dropped), faults.empty() ? "-" : absl::StrJoin(faults, ", "),
         FormatLocalTime(peer.last_seen_unix_ms)});
  }
  context.out << "Reported by " << peers->url << ":\n" << table.Folded(0, context.screen.width);
  // The table shortens long causes. Programs read the lines of the output.
  std::ostream& causes = context.screen.terminal ? context.out : context.err;
  for (const PeerInfo& peer : peers->value) {
    if (peer.detail.empty()) continue;
    causes << context.screen.Entry(PrintableLine(peer.name) + ": ", PrintableLine(StateOf(peer)));
  }
  return ExitCode::kOk;
}

}  // namespace

void AddNodeCommands(CLI::App& app, Context& context) {
  const auto [status, of_status] = AddOnlineCommand<StatusOptions>(
      app, context, "status", "Show whether the nodes run, vote and reach a quorum", Status);
  status->add_flag("--details", of_status->details, "Describe each node (default in a pipe)");
  AddJsonFlag(status, of_status->json);
  SetExamples(status, {"decentctl status", "decentctl status --node 127.0.0.1:8400 --json"});
  const auto [peers, of_peers] = AddOnlineCommand<OnlineOptions>(
      app, context, "peers", "Show the links of a node to its peers", Peers);
  AddJsonFlag(peers, of_peers->json);
  SetExamples(peers, {"decentctl peers", "decentctl peers --node 127.0.0.1:8400 --json"});
}

}  // namespace decentd
