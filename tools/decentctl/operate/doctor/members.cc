#include "tools/decentctl/operate/doctor/members.h"

#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/member_problems.h"
#include "tools/decentctl/view/recent_words.h"

namespace decentd::doctor {
namespace {

constexpr char kSeeOverBudget[] = "see 'DecentdOverBudget' in docs/operate/OPERATIONS.md";

// Precedes the advice to test the models.
std::string RepairOf(AbstainCause cause) {
  switch (cause) {
    case AbstainCause::kRejectedKey:
      return "replace the API key, and ";
    case AbstainCause::kRegion:
      return "choose a provider that serves this region, and ";
    case AbstainCause::kNoCredit:
      return "add credit at the provider, and ";
    case AbstainCause::kUnknownModel:
      return "correct the model's name, and ";
    case AbstainCause::kWrongApi:
      return "correct the model's url or backend, and ";
    case AbstainCause::kProxy:
      return "correct the proxy or no_proxy, and ";
    default:
      return "";
  }
}

// Each further call fails too, until an operator acts.
bool IsPermanent(AbstainCause cause) {
  return cause == AbstainCause::kRejectedKey || cause == AbstainCause::kNoCredit ||
         cause == AbstainCause::kUnknownModel;
}

// The median time for the phases in which `member` delivers. REQUIRES: it is one of `members`.
double MedianPace(const std::vector<MemberPace>& members, const MemberPace& member) {
  std::vector<double> times;
  for (const MemberPace& one : members) {
    const std::optional<double> answer_ms = member.answer_ms ? one.answer_ms : 0.0;
    const std::optional<double> sheet_ms = member.sheet_ms ? one.sheet_ms : 0.0;
    if (answer_ms && sheet_ms) times.push_back(*answer_ms + *sheet_ms);
  }
  std::ranges::nth_element(times, times.begin() + (times.size() - 1) / 2);
  return times[(times.size() - 1) / 2];
}

// "through alice, bob", or empty if the member has a direct link or no path.
std::string PathTo(const NodeStatus& status, const std::string& name) {
  const auto path = std::ranges::find(status.paths, name, &MemberPath::name);
  if (path == status.paths.end() || path->through.empty()) return "";
  return absl::StrCat("through ", PrintableLine(absl::StrJoin(path->through, ", ")));
}

}  // namespace

Findings CheckLinks(const NodeStatus& status, const std::vector<PeerInfo>& peers) {
  Findings findings;
  for (const PeerInfo& peer : peers) {
    if (peer.epoch != status.epoch || peer.state == "linked") continue;
    if (peer.state == "second daemon") {
      findings.push_back({State::kWarning, "second daemon", peer.detail,
                          "see 'DecentdPeerUnstable' in docs/operate/OPERATIONS.md"});
      continue;
    }
    const std::string path = PathTo(status, peer.name);
    const bool expected = !path.empty() && peer.state == "waiting";  // the peer has no address
    findings.push_back(
        {expected ? State::kOk : State::kWarning, absl::StrCat("link to ", PrintableLine(peer.name)),
         absl::StrCat(path, path.empty() ? "" : "; the direct link is ", peer.state,
                      peer.detail.empty() ? "" : ": ", peer.detail),
         expected ? "" : "see 'DecentdPeerUnlinked' in docs/operate/OPERATIONS.md"});
  }
  for (const std::string& hub : status.hubs) {
    findings.push_back({State::kWarning, absl::StrCat("hub ", PrintableLine(hub)),
                        "this node is the only connection between some members, so it can stop "
                        "them or make their answers late",
                        "give another member an address that all members can reach"});
  }
  return findings;
}

Findings CheckRoles(const NodeStatus& status, const Roster& roster) {
  Findings findings;
  for (const auto& [phase, role, error, cause] :
       {std::tuple(Phase::kAnswer, "workers", &MemberPace::answer_error, &MemberPace::answer_cause),
        {Phase::kSheet, "evaluators", &MemberPace::judge_error, &MemberPace::judge_cause}}) {
    int usable = 0;
    std::vector<std::string> rejected;
    for (const MemberPace& member : status.members) {
      const std::optional<NodeIndex> node = roster.FindName(member.name);
      if (!node || !roster.panel(phase).Has(*node) || IsOffline(status, member.name)) continue;
      if (!(member.*error).empty() && IsPermanent(member.*cause)) {
        rejected.push_back(member.name);
      } else {
        ++usable;
      }
    }
    // A rejected member abstains immediately, so the round needs only its minimum.
    if (rejected.empty() || usable >= roster.minimum(phase)) continue;
    findings.push_back(
        {State::kFailure, "roles",
         absl::StrCat("too few ", role, ": ", usable, " of ", roster.panel_size(phase), " usable, ",
                      roster.minimum(phase), " needed (rejected by their providers: ",
                      absl::StrJoin(rejected, ", "), ")"),
         "repair these members; the finding ends with their next successful call"});
  }
  return findings;
}

Findings CheckRecentRounds(const NodeStatus& status, const Invocation& invocation,
                           const MemberNames& names) {
  Findings findings;
  for (const MemberPace& member : status.members) {
    if (!member.recent.named) continue;
    findings.push_back({State::kWarning, absl::StrCat("member ", names.WithName(member.name)),
                        "it " + OutvotedInWords(member.recent),
                        absl::StrCat("see '", CommandForOutvoted(member.recent, invocation),
                                     "'; if its answers are wrong, replace its model")});
  }
  if (status.recent.mostly_withheld) {
    findings.push_back({State::kWarning, "answers", WithheldInWords(status.recent),
                        absl::StrCat("compare the models with '", invocation.Advised("members"), "'")});
  }
  return findings;
}

Findings CheckOldestRound(const NodeStatus& status, absl::Time now) {
  constexpr absl::Duration kLong = absl::Seconds(10);
  if (status.oldest_open_unix_ms == 0 || status.waiting_for.empty()) return {};
  const absl::Duration open = now - absl::FromUnixMillis(status.oldest_open_unix_ms);
  if (open < kLong) return {};
  std::string advice = "ask the operators of the missing members to run 'decentctl doctor --deep'";
  const auto is_slowed = [](const MemberPace& member) { return !member.budget_notice.empty(); };
  if (std::ranges::any_of(status.members, is_slowed)) {
    advice = absl::StrCat("a daily budget has cut or delayed calls; ", kSeeOverBudget);
  }
  return {{State::kWarning, "open rounds",
           absl::StrCat("the oldest one began ", DurationText(open), " ago and waits for ",
                        PrintableLine(status.waiting_for)),
           advice}};
}

Findings CheckMembers(const NodeStatus& status, const Invocation& invocation,
                      const MemberNames& names, bool owns_all) {
  constexpr double kOften = 0.2, kMuchSlower = 3, kNoticeableMs = 2'000;
  Findings findings;
  for (const MemberPace& member : status.members) {
    const bool votes = member.not_voting_because.empty();
    // The link, or this node itself, has a finding of its own.
    if (votes ? IsOffline(status, member.name) : member.name == status.name) continue;
    const bool is_own = owns_all || member.name == status.name;
    const std::string owner = is_own ? "" : "ask its operator to ";
    const std::string test =
        absl::StrCat("test both models with '",
                     is_own ? invocation.Advised("doctor --deep") : "decentctl doctor --deep", "'");
    const std::string subject = absl::StrCat("member ", names.WithName(member.name));
    const auto warn = [&](std::string problem, const std::string& advice) {
      findings.push_back({State::kWarning, subject, std::move(problem), owner + advice});
    };
    const std::vector<ReportedProblem> problems = ProblemsOfMember(member);
    for (const ReportedProblem& problem : problems) {
      std::string advice = owner + RepairOf(problem.cause) + test;
      if (owns_all && !RepairOf(problem.cause).empty()) {
        absl::StrAppend(&advice, ". To continue without this member, run '",
                        invocation.Advised("up --remove " + PrintableLine(member.name)), "'");
      }
      if (problem.kind == ReportedProblem::Kind::kBudget) {
        advice = absl::StrCat(owner, kSeeOverBudget);
      }
      if (!votes) advice = owner + "see 'DecentdNotVoting' in docs/operate/OPERATIONS.md";
      findings.push_back({.state = State::kWarning,
                          .subject = subject,
                          .detail = problem.line,
                          .advice = advice,
                          .cause = problem.cause});
    }
    if (!problems.empty()) continue;
    const double no_answer = member.missed_answers.value_or(0);
    const double no_scores = member.missed_sheets.value_or(0);
    if (std::max(no_answer, no_scores) >= kOften) {
      const bool both = std::min(no_answer, no_scores) >= kOften;
      const std::string path = PathTo(status, member.name);
      warn(absl::StrFormat("its %s missing in %.0f%% of the recent rounds%s",
                           both                    ? "answers and scores are"
                           : no_answer > no_scores ? "answers are"
                                                   : "scores are",
                           std::max(no_answer, no_scores) * 100,
                           path.empty() ? "" : "; the cause may also be its path " + path),
           test + "; if one is too slow, reduce its reasoning effort, or raise patience_factor in "
                  "the roster; 'decentctl usage' counts the calls that a budget has refused");
      continue;
    }
    const double time = member.answer_ms.value_or(0) + member.sheet_ms.value_or(0);
    const double median = MedianPace(status.members, member);
    if (time > std::max(kMuchSlower * median, median + kNoticeableMs)) {
      warn(absl::StrFormat("each round waits for it: it needs %.1f s, half of the members %.1f s "
                           "for the same work",
                           time / 1000, median / 1000),
           "use a faster model, or reduce its reasoning effort");
    }
  }
  return findings;
}

}  // namespace decentd::doctor
