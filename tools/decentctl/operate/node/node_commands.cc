// decentctl status and peers.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "node/base/json/members.h"
#include "node/council/roster_standing.h"
#include "node/questions/asking/old_roster.h"
#include "node/questions/report/json.h"
#include "node/questions/report/proposal_json.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/older_node.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/operate/roster/roster_proposals.h"
#include "tools/decentctl/view/brief_causes.h"
#include "tools/decentctl/view/member_containers.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/member_problems.h"
#include "tools/decentctl/view/recent_words.h"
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

std::string DescribeReach(const NodeStatus& s) {
  const int needed = s.n - s.f;
  return absl::StrCat(s.reachable, " of ", s.n, " nodes reachable; a question needs ", needed,
                      s.reachable < needed ? ", so questions wait" : "", "\n  tolerates  ",
                      FormatCount(s.f, "faulty node"), "; a proof needs ",
                      FormatCount(s.quorum, "signature"), "\n");
}

std::string EvidenceInWords(const NodeStatus& s) {
  return FormatCount(s.evidence, "proof") + " that a member signed contradictory statements";
}

std::string DescribeLinks(const NodeStatus& s, const std::vector<PeerInfo>& problems,
                          const MemberNames& names, const Context& context) {
  const Screen& screen = context.screen;
  std::string text;
  for (const PeerInfo& peer : problems) {
    text += screen.Entry("  link       ",
                         Concat(names.WithName(peer.name), ": ", PrintableLine(StateOf(peer))));
  }
  for (const MemberPath& path : s.paths) {
    if (path.through.empty()) continue;
    text += screen.Entry("  path       ",
                         Concat(names.WithName(path.name), ": through ", names.List(path.through)));
  }
  for (const std::string& hub : s.hubs) {
    text += screen.Entry("  warning    ",
                         Concat(names.WithName(hub), " is the only connection between some members; ",
                                "see '", context.invocation.Advised("doctor"), "'"));
  }
  return text;
}

// Empty unless questions to only this node's model stay on it.
std::string PrivacyInWords(const NodeStatus& s) {
  if (!s.shared || s.answer_provider.empty()) return "";
  const std::string stays = Concat("a question to only ", PrintableLine(s.name), " stays on its node");
  if (s.judge_provider.empty() || s.judge_provider == s.answer_provider) return stays;
  return Concat(stays, ", but its judge at ", PrintableLine(s.judge_provider), " reads tool calls");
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
                  DescribeReach(s), DescribeLinks(s, problems, names, context));
  absl::StrAppend(&text, "  voting     ",
                  s.voting ? "yes" : absl::StrCat("no: ", PrintableLine(s.not_voting_because)),
                  "\n");
  for (const auto& [label, provider] : {std::pair("  answers at ", s.answer_provider),
                                        std::pair("  judges at  ", s.judge_provider)}) {
    if (!provider.empty()) absl::StrAppend(&text, label, PrintableLine(provider), "\n");
  }
  if (const std::string privacy = PrivacyInWords(s); !privacy.empty()) {
    text += context.screen.Entry("  solo       ", privacy);
  }
  absl::StrAppend(&text, "  rounds     ", s.rounds_open, " open, ", s.rounds_stored, " stored in ",
                  FormatBytes(s.store_bytes), "\n");
  absl::StrAppend(&text, "  work       ", FormatCount(s.signatures_verified, "signature"),
                  " verified, ", FormatCount(s.synced_writes, "synced write"), ", ",
                  FormatBytes(s.bytes_written), " written\n");
  absl::StrAppend(&text, "  evidence   ", EvidenceInWords(s),
                  s.evidence == 0 ? "" : "; see '" + invocation.Advised("evidence ls") + "'", "\n");
  const bool any_rounds = std::ranges::any_of(
      s.members, [](const MemberPace& m) { return m.missed_sheets.has_value(); });
  return any_rounds ? text + DescribePace(s.members, names) : text;
}

// A member as the short report shows it.
struct MemberRow {
  std::string name;
  const char* state = "up";
  bool down = false, votes = true;
  std::string time{}, link_error{};
};

// As the first of the nodes `all` sees the members. `links`: its LinkProblems.
std::vector<MemberRow> RowsOfMembers(const std::vector<NodeStatus>& all,
                                     const std::vector<PeerInfo>& links) {
  const NodeStatus& s = all.front();
  std::vector<MemberRow> rows;
  for (const MemberPace& member : s.members) {
    const auto own = std::ranges::find(all, member.name, &NodeStatus::name);
    const auto link = std::ranges::find(links, member.name, &PeerInfo::name);
    const auto path = std::ranges::find(s.paths, member.name, &MemberPath::name);
    // A node still counts a member for some seconds after it has lost the link.
    const bool is_lost = own == all.end() && link != links.end() && !link->linked &&
                         (path == s.paths.end() || path->through.empty());
    MemberRow row{.name = member.name, .time = member.answer_ms ? Seconds(member.answer_ms) : ""};
    if (!member.not_voting_because.empty() || (own != all.end() && !own->voting)) {
      row = {.name = member.name, .state = "not voting", .votes = false};
    } else if (is_lost || IsOffline(s, member.name)) {
      row = {.name = member.name, .state = "down", .down = true, .votes = false};
      if (link != links.end()) row.link_error = PrintableLine(link->detail);
    } else if (!member.answer_error.empty() || !member.judge_error.empty()) {
      row.state = "failing";
    } else if (!member.over_budget.empty()) {
      row.state = "no budget";
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

int NodesUp(const NodeStatus& s, const std::vector<MemberRow>& rows) {
  const auto voting = static_cast<int>(std::ranges::count(rows, true, &MemberRow::votes));
  return rows.empty() ? s.reachable : std::min(s.reachable, voting);
}

// "3 of 4 nodes are up. One more failure stops it."
std::string HealthInWords(const NodeStatus& s, const std::vector<MemberRow>& rows) {
  const int up = NodesUp(s, rows), needed = s.n - s.f;
  const std::string text =
      Concat(up, " of ", FormatCount(s.n, "node"), up == 1 ? " is up." : " are up.");
  if (up < needed) return Concat(text, " It needs ", needed, " to answer.");
  if (up > needed) return text;
  return text + (up < s.n ? " One more failure stops it." : " One failure stops it.");
}

// A row ends with the usual time of an answer, or with the error of its link. `roster` can be null.
std::string DescribeMemberRows(const std::vector<MemberRow>& rows, const Roster* roster,
                               const Screen& screen) {
  const MemberNames names(roster);
  TextTable table({{""}, {""}, {""}, {""}});
  for (const MemberRow& row : rows) {
    const auto index = roster != nullptr ? roster->FindName(row.name) : std::nullopt;
    const bool witness = index && !roster->node(*index).worker && !roster->node(*index).evaluator;
    const std::string model = witness ? "(witness)" : names.ModelOf(row.name);
    table.Add({row.name, model.empty() ? "-" : model, row.state, row.time});
  }
  const std::string lines = table.ToString(2);
  std::string_view rest = lines;
  TakeLine(rest);  // the empty titles
  std::string text;
  for (const MemberRow& row : rows) {
    const std::string_view cells = TakeLine(rest);
    const std::string line = Concat(cells, row.link_error.empty() ? "" : "  ", row.link_error);
    const bool fits = screen.width == 0 || DisplayWidth(line) < screen.width;
    text += fits ? line + "\n" : Concat(cells, "\n", screen.Indented(row.link_error, 4));
  }
  return text;
}

// "$0.34 of $5.00". Empty if the client may not read the ledger, or if the models cost nothing.
std::string DescribeToday(const CouncilClient& client, const std::string& node) {
  const Json usage = client.GetUsage(0).value_or(Json());
  const Json &spent = ValueAt(usage, {"today", "cost_usd"}),
             &limit = ValueAt(usage, {"limits", "max_cost_usd_per_day"});
  if (!spent.is_number() || (spent == 0 && !limit.is_number())) return "";
  return Concat("Today      ", FormatUsd(spent.get<double>()),
                limit.is_number() ? " of " + FormatUsd(limit.get<double>()) : ", without a limit",
                ValueAt(usage, {"shared_ledger"}) == true ? "" : ", for the models of " + node, "\n");
}

// Only the lines of Describe that need attention.
std::string DescribeProblems(const NodeStatus& s, const std::vector<PeerInfo>& problems,
                             const MemberNames& names, const Context& context) {
  const Invocation& invocation = context.invocation;
  std::string text =
      DescribeOtherRosters(s, invocation) + DescribeLinks(s, problems, names, context);
  if (!s.voting) absl::StrAppend(&text, "  voting     no: ", PrintableLine(s.not_voting_because), "\n");
  if (s.evidence > 0) {
    absl::StrAppend(&text, "  evidence   ", EvidenceInWords(s), "; see '",
                    invocation.Advised("evidence ls"), "'\n");
  }
  return text;
}

// What one node reports beside its status.
struct NodeNotes {
  std::vector<PeerInfo> links;  // its LinkProblems
  std::string proposed;         // the lines about other rosters
};

// Nodes often report the same, so each text appears once. The row of a member that is down already
// has its error.
std::string DescribeNotes(const std::vector<NodeStatus>& reached, std::vector<NodeNotes> notes,
                          const std::vector<MemberRow>& rows, const OnlineSetup& setup,
                          const Context& context) {
  std::string text;
  std::set<std::string> noted;
  for (size_t i = 0; i < reached.size(); ++i) {
    for (const MemberRow& row : rows) {
      std::erase_if(notes[i].links, [&](const auto& peer) { return row.down && peer.name == row.name; });
    }
    const MemberNames names(setup.TrustedFor(reached[i].cluster_id));
    const std::string note =
        DescribeProblems(reached[i], notes[i].links, names, context) + notes[i].proposed;
    if (note.empty() || !noted.insert(note).second) continue;
    Append(text, names.WithName(reached[i].name), " reports:\n", note);
  }
  return text;
}

// Each member's problems once, from the first node that knows them. `brief` lists the members with
// one problem together, such as a spent budget that they share.
void ShowProblemsOfMembers(const Context& context, const std::vector<NodeStatus>& reached,
                   const OnlineSetup& setup, bool brief) {
  struct Shared {
    std::string problem, members;
  };
  std::vector<Shared> lines;
  std::set<std::string> named;
  for (const NodeStatus& s : reached) {
    const MemberNames names(setup.TrustedFor(s.cluster_id));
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
    context.out << context.screen.Entry("Problem    ", absl::StrCat(members, ": ", problem));
  }
}

// All honest nodes derive the same from the stored rounds, so one of them suffices.
void ShowRecentRounds(const Context& context, const NodeStatus& s, const OnlineSetup& setup) {
  const MemberNames names(setup.TrustedFor(s.cluster_id));
  for (const MemberPace& member : s.members) {
    if (!member.recent.named) continue;
    context.out << context.screen.Entry(
        "Outvoted   ",
        Concat(PrintableLine(names.WithName(member.name)), " ", OutvotedInWords(member.recent),
               "; see '", CommandForOutvoted(member.recent, context.invocation), "'"));
  }
  if (!s.recent.mostly_withheld) return;
  context.out << context.screen.Entry(
      "Withheld   ",
      Concat(WithheldInWords(s.recent), "; see '", context.invocation.Advised("members"), "'"));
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

// The refusal that a new question would get because of the version of the node's present roster.
absl::Status CheckVersionOfPresentRoster(const NodeStatus& status, const OnlineSetup& setup) {
  if (setup.roster && setup.roster->cluster_id() == status.cluster_id) {
    return CheckRosterVersion(setup.roster->parameters().version);
  }
  const auto own = std::ranges::find(status.rosters, status.cluster_id, &RosterStatus::cluster_id);
  if (own == status.rosters.end() || own->version == 0) return absl::OkStatus();
  return CheckRosterVersion(own->version);
}

// Empty if the user has named the nodes.
std::string FolderOfCouncil(const OnlineOptions& options) {
  if (!options.nodes.empty()) return "";
  return ChooseCouncilToRead(options.config, {}).value_or(CouncilChoice{}).Folder();
}

ExitCode Status(const Context& context, const StatusOptions& options, const OnlineSetup& setup) {
  const bool one_table = !options.details;
  std::vector<NodeStatus> reached;
  const CouncilClient* first = nullptr;  // of those that reply
  std::vector<NodeNotes> reports;        // of each node in `reached`
  Json nodes = Json::array();
  std::vector<std::pair<std::string, absl::Status>> failures;
  absl::Status recent;
  for (const auto& client : setup.clients) {
    const absl::StatusOr<NodeStatus> status = client->GetStatus();
    if (!status.ok()) {
      failures.emplace_back(client->url(), status.status());
      nodes.push_back({{"url", client->url()},
                       {"reached", false},
                       {"error", std::string(status.status().message())}});
      continue;
    }
    recent.Update(CheckVersionOfPresentRoster(*status, setup));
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
    if (reached.empty()) first = &*client;
    reached.push_back(*status);
    std::erase_if(proposals, [&](const RosterProposal& one) { return standing.Outdates(one); });
    const bool is_removed = std::ranges::any_of(proposals, &RosterProposal::HasRemovedThisNode);
    const std::string proposed = (is_removed ? "" : DescribeStanding(standing, context)) +
                                 DescribeProposals(proposals, context.invocation);
    const MemberNames names(setup.TrustedFor(status->cluster_id));
    if (!one_table && !options.json) {
      context.out << Describe(*status, problems, client->url(), names, context) << proposed;
    }
    reports.push_back({.links = problems, .proposed = proposed});
  }
  const std::string folder = FolderOfCouncil(options);
  std::vector<MemberRow> rows;
  if (first != nullptr) rows = RowsOfMembers(reached, reports.front().links);
  if (one_table && !options.json && first != nullptr) {
    const NodeStatus& s = reached.front();
    const std::string council = folder.empty() ? "at " + first->url() : PrintableLine(folder);
    const Roster* roster = setup.TrustedFor(s.cluster_id);
    if (roster != nullptr && roster->cluster_id() != s.cluster_id) roster = nullptr;
    const std::string privacy = PrivacyInWords(s);
    context.out << context.screen.Entry("", Concat("Council ", council, ": ", HealthInWords(s, rows)))
                << DescribeMemberRows(rows, roster, context.screen)
                << (privacy.empty() ? "" : context.screen.Entry("Solo       ", privacy))
                << DescribeToday(*first, PrintableLine(s.name)) << "Dashboard  " << first->url()
                << "/\n" << DescribeNotes(reached, reports, rows, setup, context);
  }
  if (options.json) {
    const bool has_quorum =
        first != nullptr && NodesUp(reached.front(), rows) >= reached.front().n - reached.front().f;
    Json json = {{"can_answer", has_quorum && recent.ok()}, {"nodes", nodes}};
    if (!folder.empty()) json["folder"] = folder;
    const auto containers = ContainersOfMembers(setup.trusted());
    if (!containers.empty()) json["containers"] = containers;
    context.out << DumpJson(json);
  } else {
    ShowProblemsOfMembers(context, reached, setup, /*brief=*/one_table);
    if (!reached.empty()) ShowRecentRounds(context, reached.front(), setup);
    ShowOlderNodes(context, reached, setup);
    if (!one_table && !folder.empty() && !reached.empty()) {
      context.out << "  folder     " << PrintableLine(folder) << "\n";
    }
    context.out << DescribeContainers(setup.trusted(), one_table ? "Container  " : "  container  ");
  }
  if (failures.size() == setup.clients.size()) {
    return FailOfCouncil(absl::Status(failures.front().second.code(), JoinReasons(failures)),
                         context);
  }
  if (!failures.empty()) {
    const std::string reasons = JoinReasons(failures);
    const bool has_stopped =
        std::ranges::any_of(failures, [](const auto& one) { return IsUnreachable(one.second); });
    context.Warn(has_stopped ? up::WithAdviceToStart(reasons, context.invocation) : reasons);
  }
  return recent.ok() ? ExitCode::kOk : FailOfCouncil(recent, context);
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
  // The table shortens long causes.
  for (const PeerInfo& peer : peers->value) {
    if (peer.detail.empty()) continue;
    context.out << context.screen.Entry(PrintableLine(peer.name) + ": ", PrintableLine(StateOf(peer)));
  }
  return ExitCode::kOk;
}

}  // namespace

void AddNodeCommands(CLI::App& app, Context& context) {
  const auto [status, of_status] = AddOnlineCommand<StatusOptions>(
      app, context, "status", "Show whether the nodes run, vote and reach a quorum", Status);
  status->add_flag("--details", of_status->details, "Describe each node, with its roster and its work");
  AddJsonFlag(status, of_status->json);
  SetExamples(status, {"decentctl status", "decentctl status --node 127.0.0.1:8400 --json"});
  const auto [peers, of_peers] = AddOnlineCommand<OnlineOptions>(
      app, context, "peers", "Show the links of a node to its peers", Peers);
  AddJsonFlag(peers, of_peers->json);
  SetExamples(peers, {"decentctl peers", "decentctl peers --node 127.0.0.1:8400 --json"});
}

}  // namespace decentd
