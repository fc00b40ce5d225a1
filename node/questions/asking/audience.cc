#include "node/questions/asking/audience.h"

#include <algorithm>

#include "node/base/text/text.h"

namespace decentd {
namespace {

bool IsAmong(const MemberList& members, const WantedMember& one) {
  return std::ranges::find(members, one) != members.end();
}

}  // namespace

MemberList MembersAmong(MemberList members, const MemberList& others) {
  std::erase_if(members, [&](const WantedMember& one) { return !IsAmong(others, one); });
  return members;
}

MemberList MembersOutside(MemberList members, const MemberList& others) {
  std::erase_if(members, [&](const WantedMember& one) { return IsAmong(others, one); });
  return members;
}

Audience AudienceOf(const Roster& roster, const Query& query) {
  Audience audience{.chosen = !query.members.empty(), .local = query.local};
  for (const RosterNode& node : roster.nodes()) {
    if (audience.chosen && std::ranges::count(query.members, node.name) == 0) continue;
    const bool answers = node.worker && query.candidates.empty();
    if (answers || node.evaluator) audience.members.push_back({node.name, node.model_family});
  }
  return audience;
}

Audience CommonAudience(Audience one, const Audience& other) {
  const MemberList checking = MembersAmong(WithCheckers(one), WithCheckers(other));
  one.members = MembersAmong(one.members, other.members);
  one.checkers = MembersOutside(checking, one.members);
  one.chosen |= other.chosen;
  one.local |= other.local;
  return one;
}

MemberList WithCheckers(const Audience& audience) {
  return JoinedAudience(audience, {audience.checkers}).members;
}

Audience JoinedAudience(Audience one, const Audience& other) {
  for (const WantedMember& member : other.members) {
    if (!IsAmong(one.members, member)) one.members.push_back(member);
  }
  return one;
}

AudienceChange CompareAudience(const Roster& roster, const Audience& audience, const Query& query) {
  const MemberList present = AudienceOf(roster, query).members;
  return {.left = MembersAmong(present, audience.members),
          .lost = MembersOutside(audience.members, present),
          .further = MembersOutside(present, audience.members)};
}

bool ChoosesAll(const Roster& roster, const Query& query) {
  return query.members.size() == AudienceOf(roster, Query()).members.size();
}

std::string ListOfModels(const MemberList& members) {
  std::vector<std::string> entries;
  for (const WantedMember& member : members) {
    const std::string model = member.model.value_or("");
    const std::string entry = model.empty() ? member.name : Concat(model, " (", member.name, ")");
    entries.push_back(OneLine(entry, 200));
  }
  return Join(entries, ", ");
}

}  // namespace decentd
