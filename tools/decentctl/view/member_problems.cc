#include "tools/decentctl/view/member_problems.h"

#include <algorithm>

#include "tools/decentctl/base/terminal_text.h"

namespace decentd {

bool IsOffline(const NodeStatus& status, const std::string& name) {
  return std::ranges::any_of(status.rosters, [&](const RosterStatus& roster) {
    return roster.epoch == status.epoch &&
           std::ranges::find(roster.missing, name) != roster.missing.end();
  });
}

std::vector<ReportedProblem> ProblemsOfMember(const MemberPace& member) {
  using enum ReportedProblem::Kind;
  std::vector<ReportedProblem> problems;
  const auto add = [&](ReportedProblem::Kind kind, const char* opening, const std::string& words,
                       AbstainCause cause = AbstainCause::kOther) {
    if (!words.empty()) problems.push_back({kind, opening + PrintableLine(words), cause});
  };
  add(kNoVote, "it does not vote: ", member.not_voting_because);
  add(kModel, "its model fails: ", member.answer_error, member.answer_cause);
  add(kModel, "its judge fails: ", member.judge_error, member.judge_cause);
  add(kBudget, "it is ", member.over_budget);
  add(kBudget, "", member.budget_notice);
  return problems;
}

std::vector<std::string> ReportedProblems(const MemberPace& member) {
  std::vector<std::string> lines;
  for (const ReportedProblem& problem : ProblemsOfMember(member)) lines.push_back(problem.line);
  return lines;
}

}  // namespace decentd
