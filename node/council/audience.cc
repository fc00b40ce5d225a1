#include "node/council/audience.h"

#include <algorithm>

#include "node/core/check.h"
#include "node/text/text.h"

namespace decentd {
namespace {

bool IsAmong(const Choice& members, const WantedMember& one) {
  return std::ranges::find(members, one) != members.end();
}

}  // namespace

Audience AudienceOf(const Roster& roster, const Query& query) {
  Audience audience{.chosen = !query.members.empty()};
  for (const RosterNode& node : roster.nodes()) {
    if (audience.chosen && std::ranges::count(query.members, node.name) == 0) continue;
    const bool answers = node.worker && query.candidates.empty();
    if (answers || node.evaluator) audience.members.push_back({node.name, node.model_family});
  }
  return audience;
}

Audience CommonAudience(Audience one, const Audience& other) {
  std::erase_if(one.members, [&](const auto& member) { return !IsAmong(other.members, member); });
  one.chosen |= other.chosen;
  return one;
}

Audience JoinedAudience(Audience one, const Audience& other) {
  for (const WantedMember& member : other.members) {
    if (!IsAmong(one.members, member)) one.members.push_back(member);
  }
  return one;
}

AudienceChange CompareAudience(const Roster& roster, const Audience& audience, const Query& query) {
  const Choice present = AudienceOf(roster, query).members;
  AudienceChange change;
  for (const WantedMember& member : audience.members) {
    if (!IsAmong(present, member)) change.lost.push_back(member);
  }
  for (const WantedMember& member : present) {
    (IsAmong(audience.members, member) ? change.left : change.further).push_back(member);
  }
  return change;
}

absl::Status KeepAudience(const Roster& roster, const Audience& audience, Query& query) {
  Require(query.members.empty(), "a choice replaces the audience");
  const AudienceChange change = CompareAudience(roster, audience, query);
  if (change.left.empty()) {
    return absl::FailedPreconditionError(Concat(
        "no receiver of this conversation is left", change.lost.empty() ? "" : ": it went to ",
        ListOfModels(change.lost), "; choose again among ", ListOfModels(change.further)));
  }
  if (change.further.empty() && !audience.chosen) return absl::OkStatus();
  if (roster.Allows(Feature::kChosenMembers)) return ChooseMembers(roster, change.left, query);
  return absl::FailedPreconditionError(
      Concat("this conversation must leave out ", ListOfModels(change.further), ", but ",
             NeedsNewerRoster(Feature::kChosenMembers), " or 'decentctl up --upgrade'"));
}

bool ChoosesAll(const Roster& roster, const Query& query) {
  return query.members.size() == AudienceOf(roster, Query()).members.size();
}

std::string ListOfModels(const Choice& members) {
  std::vector<std::string> entries;
  for (const WantedMember& member : members) {
    const std::string model = member.model.value_or("");
    const std::string entry = model.empty() ? member.name : Concat(model, " (", member.name, ")");
    entries.push_back(OneLine(entry, 200));
  }
  return Join(entries, ", ");
}

}  // namespace decentd
