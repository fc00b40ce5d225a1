#include "node/questions/asking/member_limit.h"

#include "node/base/text/text.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/policies/solo.h"

namespace decentd {

void AskLoneMemberAsSolo(const Roster& roster, NewQuery& query) {
  if (!query.limit() || !query.choice().list().empty()) return;
  const MemberList everybody = AudienceOf(roster, {}).members;
  if (everybody.size() == 1 || MembersAmong(everybody, *query.limit()).size() != 1) return;
  const std::string& policy = query.policy;
  if (!policy.empty() && policy != kAutoModelName && policy != kMergeModelName) return;
  query.policy = kSoloModelName;
  query.committee = 0;
}

absl::Status CheckWithinLimit(const Roster& roster, const MemberList& limit, const Query& query) {
  const MemberList outside = MembersOutside(AudienceOf(roster, query).members, limit);
  if (outside.empty()) return absl::OkStatus();
  return OutsideLimitError(Concat("the signed query would reach ", ListOfModels(outside)),
                           MembersAmong(AudienceOf(roster, {}).members, limit));
}

bool AsksWholeLimit(const Roster& roster, const MemberList& limit, const Query& query) {
  Query to_all;
  to_all.candidates.resize(query.candidates.size());
  return AudienceOf(roster, query).members ==
         MembersAmong(AudienceOf(roster, to_all).members, limit);
}

}  // namespace decentd
