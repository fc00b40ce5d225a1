#include "tools/decentctl/view/member_problems.h"

#include <algorithm>

#include "tools/decentctl/view/terminal_text.h"

namespace decentd {

bool IsOffline(const NodeStatus& status, const std::string& name) {
  return std::ranges::any_of(status.rosters, [&](const RosterStatus& roster) {
    return roster.epoch == status.epoch &&
           std::ranges::find(roster.missing, name) != roster.missing.end();
  });
}

std::vector<std::string> ReportedProblems(const MemberPace& member) {
  std::vector<std::string> problems;
  const auto add = [&](const char* problem, const std::string& words) {
    if (!words.empty()) problems.push_back(problem + PrintableLine(words));
  };
  add("it does not vote: ", member.not_voting_because);
  add("its model fails: ", member.answer_error);
  add("its judge fails: ", member.judge_error);
  add("it is ", member.over_budget);
  add("", member.budget_notice);
  return problems;
}

}  // namespace decentd
