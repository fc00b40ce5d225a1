#include "tools/decentctl/hook/judges.h"

#include <algorithm>
#include <set>

#include "node/base/text/text.h"
#include "node/config/earlier_rosters.h"
#include "node/config/roster_file.h"

namespace decentd::hook {
namespace {

absl::Status NeedsInstallation(const std::string& cause) {
  return InvalidArgument(cause,
                         "; to accept its present judges, run 'decentctl hook install' again");
}

absl::Status LostJudge(const std::string& judge) {
  return NeedsInstallation("the council has lost its judge " + judge + ", or never had it");
}

Query QueryForJudges() {
  Query judgement;
  judgement.candidates.emplace_back();
  return judgement;
}

// A command can name only the models, or nothing.
absl::StatusOr<Audience> JudgesIn(const Roster& roster, const HookOptions& options) {
  const auto allows = [](const std::vector<std::string>& named, const std::string& name) {
    return named.empty() || name.empty() || std::ranges::count(named, name) > 0;
  };
  Audience judges;
  for (const RosterNode& node : roster.nodes()) {
    if (node.evaluator && allows(options.judge_members, node.name) &&
        allows(options.judge_models, node.model_family)) {
      judges.members.push_back({node.name, node.model_family});
    }
  }
  for (const std::string& model : options.judge_models) {
    const auto has_it = [&](const WantedMember& judge) { return judge.model == model; };
    if (std::ranges::none_of(judges.members, has_it)) return LostJudge(model);
  }
  for (const std::string& name : options.judge_members) {
    if (std::ranges::count(judges.members, name, &WantedMember::name) == 0) return LostJudge(name);
  }
  return judges;
}

}  // namespace

void NameJudges(const Roster& roster, HookOptions& options) {
  std::set<std::string> models;
  options.judge_members.clear();
  for (const RosterNode& node : roster.nodes()) {
    if (!node.evaluator) continue;
    options.judge_members.push_back(node.name);
    if (!node.model_family.empty()) models.insert(node.model_family);
  }
  options.judge_models.assign(models.begin(), models.end());
}

absl::StatusOr<Audience> InstalledJudges(const OnlineSetup& setup, const HookOptions& options) {
  const Roster& roster = setup.roster.value();
  absl::StatusOr<Audience> judges = JudgesIn(roster, options);
  if (!judges.ok()) return judges;
  if (options.judge_members.empty()) {
    // In a folder that only the node can write, the node keeps the roster before it replaces it.
    KeepRosterForHooks(setup.roster_file, roster).IgnoreError();
    absl::StatusOr<Roster> before = LoadRoster(RosterFileOfHooks(setup.roster_file));
    if (absl::IsNotFound(before.status())) before = roster;
    if (!before.ok()) return before.status();
    judges = JudgesIn(*before, options);
    if (!judges.ok()) {
      return NeedsInstallation(
          "a model that has joined the council later also needs --judge-member");
    }
  }
  const AudienceChange change = CompareAudience(roster, *judges, QueryForJudges());
  if (!change.lost.empty()) return LostJudge(ListOfModels(change.lost));
  if (change.left.empty()) return NeedsInstallation("the hook names no judge of this council");
  return judges;
}

std::string LeftOutJudges(const Roster& roster, const Audience& judges) {
  return ListOfModels(CompareAudience(roster, judges, QueryForJudges()).further);
}

}  // namespace decentd::hook
