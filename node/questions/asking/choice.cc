#include "node/questions/asking/choice.h"

#include <map>
#include <utility>

#include "absl/status/statusor.h"
#include "node/base/text/text.h"
#include "node/core/assurance.h"
#include "node/core/candidates.h"
#include "node/core/check.h"
#include "node/core/limits.h"
#include "node/questions/asking/model_names.h"
#include "node/questions/asking/policies/guarded.h"
#include "node/questions/asking/policies/solo.h"

namespace decentd {
namespace {

NodeSet ChoosableIn(const Roster& roster) {
  return roster.panel(Phase::kAnswer) | roster.panel(Phase::kSheet);
}

// "alice (openai/gpt-5), bob (only judges)"
std::string ListWithModels(const Roster& roster, const NodeSet& members) {
  std::vector<std::string> entries;
  members.ForEach([&](NodeIndex member) {
    const RosterNode& node = roster.node(member);
    std::vector<std::string> facts;
    if (!node.model_family.empty()) facts.push_back(node.model_family);
    if (node.worker != node.evaluator) {
      facts.emplace_back(node.worker ? "only answers" : "only judges");
    }
    entries.push_back(facts.empty() ? node.name : Concat(node.name, " (", Join(facts, ", "), ")"));
  });
  return Join(entries, ", ");
}

absl::Status ErrorWithMembers(absl::StatusCode code, const std::string& problem,
                              const Roster& roster) {
  return {code, Concat(problem, "; the members are ", ListWithModels(roster, ChoosableIn(roster)))};
}

std::string QuotedName(std::string_view name) { return Concat("'", OneLine(name, 200), "'"); }

absl::StatusOr<NodeIndex> FindKeptMember(const Roster& roster, const WantedMember& kept) {
  const std::optional<NodeIndex> member = roster.FindName(kept.name);
  const bool present = member && ChoosableIn(roster).Has(*member);
  if (present && roster.node(*member).model_family == kept.model) return *member;
  return ErrorWithMembers(
      absl::StatusCode::kFailedPrecondition,
      Concat("this conversation chose ", QuotedName(kept.name),
             kept.model->empty() ? "" : " with the model " + QuotedName(*kept.model), ", which ",
             present ? "has another model now" : "has left", ", so choose again"),
      roster);
}

absl::Status CheckLoneWorker(const Roster& roster, const Query& query) {
  if (!query.offer.tools.empty() && query.offer.use != ToolUse::kNone) {
    return ErrorWithMembers(absl::StatusCode::kInvalidArgument,
                            "the choice needs a member that judges, because the request offers "
                            "tools, and a judge must read each call",
                            roster);
  }
  return absl::OkStatus();
}

}  // namespace

Choice Choice::Of(MemberList members) {
  Require(!members.empty(), "a choice names a member");
  return {false, std::move(members)};
}

absl::StatusOr<NodeIndex> FindWantedMember(const Roster& roster, std::string_view wanted) {
  const std::string name = LowerCase(Trim(wanted)), model = ComparableModelName(name);
  const NodeSet choosable = ChoosableIn(roster);
  const auto not_found = [&](const std::string& problem) {
    return ErrorWithMembers(absl::StatusCode::kNotFound, problem + ", so choose again", roster);
  };
  // A name precedes models. Otherwise a member could hide another one behind its own model's name.
  if (const std::optional<NodeIndex> named = roster.FindName(name)) {
    if (choosable.Has(*named)) return *named;
    return not_found(name + " is a witness, which has no model");
  }
  std::vector<NodeIndex> matches;
  size_t marked = 0;  // members with this model at another server
  choosable.ForEach([&](NodeIndex member) {
    const std::string& family = roster.node(member).model_family;
    if (NamesOfModel(family).contains(model)) {
      matches.push_back(member);
    } else if (NamesOfModel(WithoutServerMark(family)).contains(model)) {
      ++marked;
    }
  });
  if (matches.size() + marked > 1) {
    return ErrorWithMembers(absl::StatusCode::kInvalidArgument,
                            Concat(matches.size() + marked, " members have the model ",
                                   QuotedName(wanted), ", so use a name"),
                            roster);
  }
  if (!matches.empty()) return matches.front();
  if (marked > 0) return not_found(QuotedName(wanted) + " has meant another server");
  return not_found("no member has the name or model " + QuotedName(wanted));
}

NodeSet MembersBehindName(const Roster& roster, const WantedMember& wanted) {
  const std::string name = LowerCase(Trim(wanted.name));
  const std::optional<NodeIndex> named = roster.FindName(name);
  NodeSet behind;
  if (wanted.model || !named) return behind;
  ChoosableIn(roster).ForEach([&](NodeIndex member) {
    const std::string_view family = WithoutServerMark(roster.node(member).model_family);
    if (member != *named && NamesOfModel(family).contains(name)) behind.Add(member);
  });
  return behind;
}

Choice ParseChoice(std::string_view list) {
  MemberList choice;
  for (size_t comma = list.find(','); comma != list.npos && choice.size() < limits::kMaxNodes;
       comma = list.find(',')) {
    choice.push_back({std::string(list.substr(0, comma))});
    list.remove_prefix(comma + 1);
  }
  // After as many names as a roster can have, the rest is one name that no member has.
  choice.push_back({std::string(list)});
  return Choice::Of(std::move(choice));
}

ModelAndChoice SplitChoice(std::string_view model) {
  const size_t colon = model.find(':');
  if (colon == std::string_view::npos) return {model};
  return {model.substr(0, colon), ParseChoice(model.substr(colon + 1))};
}

MemberList KeptChoice(const Roster& roster, const Query& query) {
  MemberList choice;
  for (const std::string& name : query.members) {
    choice.push_back({name, roster.node(roster.FindName(name).value()).model_family});
  }
  return choice;
}

absl::StatusOr<MemberList> ResolveMembers(const Roster& roster, const MemberList& wanted) {
  std::map<std::string, std::string> models;
  for (const WantedMember& one : wanted) {
    const absl::StatusOr<NodeIndex> member =
        one.model ? FindKeptMember(roster, one) : FindWantedMember(roster, one.name);
    if (!member.ok()) return member.status();
    models[roster.node(*member).name] = roster.node(*member).model_family;
  }
  MemberList members;
  for (const auto& [name, model] : models) members.push_back({name, model});
  return members;
}

std::vector<std::string> NamesIn(const MemberList& members) {
  std::vector<std::string> names;
  for (const WantedMember& member : members) names.push_back(member.name);
  return names;
}

absl::Status CheckChoice(const Roster& roster, const Query& query) {
  if (IsSolo(query) && query.members.size() != 1) {
    return ErrorWithMembers(
        absl::StatusCode::kInvalidArgument,
        Concat(kSoloModelName, " needs exactly one member, as in '", kSoloModelName, ":NAME'"),
        roster);
  }
  if (query.members.empty()) return absl::OkStatus();
  const bool guards = GuardOf(query.offer) != Guard::kNone && query.offer.use != ToolUse::kNone;
  if (guards || query.policy == kGuardedModelName) {
    return absl::PermissionDeniedError(
        "the guard needs all judges, so it allows no choice of members; ask the whole council");
  }
  const bool skips_judges = IsSolo(query) || query.judges_optional;
  const bool has_no_judge = roster.Chosen(query.members).panel(Phase::kSheet).Empty();
  if (has_no_judge && skips_judges && query.members.size() == 1 && query.candidates.empty() &&
      !query.judge_harm) {
    return CheckLoneWorker(roster, query);
  }
  const std::optional<Phase> empty = EmptyPanelOf(roster, query);
  if (!empty) return absl::OkStatus();
  return ErrorWithMembers(
      absl::StatusCode::kInvalidArgument,
      Concat("the choice needs a member that ", empty == Phase::kAnswer ? "answers" : "judges"),
      roster);
}

absl::Status CheckChosenArePresent(const Roster& panels, const NodeSet& stopped) {
  if (stopped.Size() > panels.f()) {
    return absl::UnavailableError(Concat("each round needs the votes of ", panels.n() - panels.f(),
                                         " nodes, but this node does not reach ",
                                         ListWithModels(panels, stopped), "; start them"));
  }
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    const NodeSet running = panels.panel(phase) - stopped;
    const NodeSet missing = panels.panel(phase) - running;
    if (missing.Empty() || running.Size() >= panels.gate(phase)) continue;
    return absl::UnavailableError(Concat("the round needs ", panels.gate(phase),
                                         " of the chosen members, but this node does ",
                                         "not reach ", ListWithModels(panels, missing),
                                         "; start the missing members, or choose others"));
  }
  return absl::OkStatus();
}

}  // namespace decentd
