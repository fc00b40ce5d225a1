#include "tools/decentctl/view/roster_effects.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <span>
#include <utility>

#include "node/base/text/text.h"
#include "node/config/roster_file.h"
#include "node/config/roster_words.h"
#include "node/core/limits.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

// A roster names only one model of each member.
std::vector<SharedModel> FamiliesOf(const Roster& roster) {
  std::map<std::string, SharedModel> by_name;
  for (const RosterNode& node : roster.nodes()) {
    if (!node.worker && !node.evaluator) continue;
    // As for the level of confidence, each scripted member counts as a model of its own.
    const bool is_own = node.model_family.empty() || node.model_family == "scripted";
    SharedModel& family = by_name[is_own ? node.key.Hex() : LowerCase(node.model_family)];
    family.model = node.model_family;
    family.members.push_back(node.name);
  }
  std::vector<SharedModel> families;
  families.reserve(by_name.size());
  for (auto& [name, family] : by_name) families.push_back(std::move(family));
  return families;
}

// The most nodes that can be faulty while the workers and the evaluators keep their honest
// majority.
int LargestMinority(const Roster& roster) {
  const int workers = roster.panel_size(Phase::kAnswer);
  const int evaluators = roster.panel_size(Phase::kSheet);
  const auto in_both = static_cast<int>(std::ranges::count_if(
      roster.nodes(), [](const RosterNode& node) { return node.worker && node.evaluator; }));
  const int faulty_workers = (workers - 1) / 2, faulty_evaluators = (evaluators - 1) / 2;
  // A node with both roles counts in both minorities, so nodes with one role fill them first.
  const int only_workers = std::min(faulty_workers, workers - in_both);
  const int only_evaluators = std::min(faulty_evaluators, evaluators - in_both);
  return only_workers + only_evaluators +
         std::min(faulty_workers - only_workers, faulty_evaluators - only_evaluators);
}

// Witnesses replace votes, but neither answers nor sheets.
std::string FaultyNodesInWords(int nodes, const Roster& roster,
                               std::string_view noun = "stopped or faulty node") {
  std::vector<std::string> limits;
  for (const auto& [phase, role] :
       {std::pair(Phase::kAnswer, "worker"), {Phase::kSheet, "evaluator"}}) {
    const int faulty = roster.panel_faulty(phase);
    if (faulty < nodes) limits.push_back(FormatCount(faulty, role));
  }
  return Concat(FormatCount(nodes, noun),
                limits.empty() ? "" : Concat(" (at most ", Join(limits, " and "), ")"));
}

// Only the members with the role of this phase, and only the models that have such members.
std::vector<SharedModel> ModelsInRole(std::vector<SharedModel> models, const Roster& roster,
                                      Phase phase) {
  for (SharedModel& one : models) {
    std::erase_if(one.members, [&](const std::string& name) {
      const std::optional<NodeIndex> member = roster.FindName(name);
      return !member || !roster.panel(phase).Has(*member);
    });
  }
  std::erase_if(models, [](const SharedModel& one) { return one.members.empty(); });
  return models;
}

absl::StatusOr<Roster> WithMajority(const Roster& roster) {
  RosterParameters parameters = roster.parameters();
  parameters.majority = true;
  return MakeRoster(roster.epoch(), roster.nodes(), parameters);
}

// A council that has grown keeps the options of its founding.
std::string MajorityInWords(const Roster& roster) {
  const absl::StatusOr<Roster> with = WithMajority(roster);
  if (!with.ok() || WithstoodMembers(*with) <= WithstoodMembers(roster)) return "";
  return Concat("With the option majority: ", FormatCount(WithstoodMembers(*with), "faulty member"),
                ". Run 'decentctl roster propose --set majority=true'.");
}

}  // namespace

int MissingWitnesses(const Roster& roster) {
  return std::max(0, 3 * LargestMinority(roster) + 1 - roster.n());
}

std::string MissingWitnessesInWords(const Roster& roster) {
  const int missing = MissingWitnesses(roster);
  if (missing == 0) return MajorityInWords(roster);
  if (std::cmp_greater(roster.n() + missing, limits::kMaxNodes)) return "";
  return Concat("With ", missing, missing == 1 ? " more witness" : " more witnesses",
                roster.parameters().majority ? "" : " and the option majority", ": ",
                FaultyNodesInWords(LargestMinority(roster), WithMajority(roster).value_or(roster)),
                ". See 'decentctl init --witness'.");
}

int ToleratedInRole(const std::vector<SharedModel>& models, const Roster& roster, Phase phase) {
  if (roster.parameters().rule == Rule::kUnsafeMean) return 0;
  std::vector<int> sizes;
  for (const SharedModel& one : ModelsInRole(models, roster, phase)) {
    sizes.push_back(static_cast<int>(one.members.size()));
  }
  std::ranges::sort(sizes, std::greater());
  int left = roster.panel_faulty(phase);
  return static_cast<int>(
      std::ranges::count_if(sizes, [&](int size) { return (left -= size) >= 0; }));
}

int ToleratedAmong(const std::vector<SharedModel>& models, const Roster& roster) {
  return std::min(ToleratedInRole(models, roster, Phase::kAnswer),
                  ToleratedInRole(models, roster, Phase::kSheet));
}

std::vector<std::string> FaultsOfRoles(const std::vector<SharedModel>& models,
                                       const Roster& roster) {
  std::vector<std::string> lines;
  for (const auto& [phase, role] :
       {std::pair(Phase::kAnswer, "worker"), {Phase::kSheet, "evaluator"}}) {
    const int tolerated = ToleratedInRole(models, roster, phase);
    const std::string faults =
        tolerated > 0
            ? FormatCount(tolerated, "faulty model") + " (lying, failing or silent)."
            : "no faulty model" + WhyNoFaultyModel(ModelsInRole(models, roster, phase), roster);
    lines.push_back(Concat("Of ", FormatCount(roster.panel_size(phase), role), ": ", faults));
  }
  lines.push_back(Concat("Of ", FormatCount(roster.n(), "node"), ": ",
                         FaultyNodesInWords(roster.f(), roster, "stopped node"), "."));
  return lines;
}

std::string WhyNoFaultyModel(const std::vector<SharedModel>& models, const Roster& roster) {
  if (roster.parameters().rule == Rule::kUnsafeMean) return ", because of the rule unsafe_mean.";
  const auto shared = std::ranges::max_element(
      models, {}, [](const SharedModel& one) { return one.members.size(); });
  if (shared != models.end() && shared->members.size() > 1) {
    const std::span<const std::string> members = shared->members;
    return Concat(": ", Join(members.first(members.size() - 1), ", "), " and ", members.back(),
                  " use ", PrintableLine(shared->model), ", so they make the same mistakes.");
  }
  if (models.size() < 3) return ". Three different models withstand one.";
  return ", because of the members' roles or the roster's settings.";
}

std::vector<std::string> FaultsInWords(const Roster& roster) {
  const std::vector<SharedModel> families = FamiliesOf(roster);
  const int models = ToleratedAmong(families, roster);
  std::vector<std::string> lines = {
      roster.f() == 0
          ? "no stopped node. Four nodes withstand one, and a witness needs no model."
          : Concat(FaultyNodesInWords(roster.f(), roster),
                   models > 0 ? ", or " + FormatCount(models, "faulty model") + "."
                              : ", but no faulty model" + WhyNoFaultyModel(families, roster))};
  std::vector<std::string> open;
  for (const RosterNode& node : roster.nodes()) {
    if (!node.addresses.empty()) open.push_back(node.name);
  }
  if (!open.empty() && std::cmp_less_equal(open.size(), roster.f())) {
    lines.push_back(Concat("The exception is ", Join(open, " and "),
                           ": no other member has an address, so all messages pass there."));
  }
  return lines;
}

std::string LiesInWords(const Roster& roster) {
  return roster.parameters().rule == Rule::kMembersFirst
             ? "A lie loses against a shared result, unless it convinces a judge."
             : "Under this rule, a lie can win even if judges score it a little lower.";
}

nlohmann::ordered_json FaultsInJson(const Roster& roster) {
  return {{"models", ToleratedAmong(FamiliesOf(roster), roster)}, {"nodes", roster.f()}};
}

std::vector<std::string> RosterEffects(const Roster& roster) {
  std::vector<std::string> lines = FaultsInWords(roster);
  lines.front().insert(0, "withstands ");
  for (const std::string& warning : RosterWarnings(roster)) lines.push_back("warning: " + warning);
  return lines;
}

std::string DescribeRosterChange(std::vector<std::string> changes, const Roster& next) {
  std::ranges::move(RosterEffects(next), std::back_inserter(changes));
  std::string text;
  for (const std::string& line : changes) Append(text, "  ", PrintableLine(line), "\n");
  return text;
}

}  // namespace decentd
