#include "tools/decentctl/review/clone_receivers.h"

#include <string>

#include "tools/decentctl/asking/member_options.h"
#include "tools/decentctl/asking/receivers.h"
#include "tools/decentctl/review/memory.h"
#include "tools/decentctl/stored/reviews.h"

namespace decentd::review {
namespace {

constexpr char kReceiverRecords[] = "receivers", kAudienceRecord[] = "audience";

}  // namespace

absl::StatusOr<std::optional<JobAudience>> LoadReceivers(const Git& git, const OnlineSetup& setup) {
  const Records records(kReceiverRecords, OwnerOfClone(git.common()));
  if (!records.Has(kAudienceRecord)) return ReceiversInProofs(git, setup);
  return std::optional(AudienceOfJson(records.Read(kAudienceRecord)).value_or(JobAudience()));
}

absl::Status StoreReceivers(const Git& git, const JobAudience& audience) {
  const Records records(kReceiverRecords, OwnerOfClone(git.common()));
  const Json record = AudienceAsJson(audience);
  if (records.Read(kAudienceRecord) == record) return absl::OkStatus();
  return records.Write(kAudienceRecord, record);
}

absl::Status ChooseReceivers(const Git& git, const OnlineOptions& options,
                             const std::vector<std::string>& members, OtherMembers others) {
  const auto known =
      AudienceOfJson(Records(kReceiverRecords, OwnerOfClone(git.common())).Read(kAudienceRecord));
  if (members.empty() || (!known && others == OtherMembers::kStay)) return absl::OkStatus();
  const absl::StatusOr<OnlineSetup> setup = SetUpWithoutNodes(options);
  if (!setup.ok()) return setup.status();
  NewQuery query;
  absl::Status valid = ApplyMembersFlag(options, members, setup->trusted(), query);
  if (valid.ok()) valid = CheckChoice(*setup->roster, query);
  if (!valid.ok()) return valid;
  const Audience chosen = AudienceOf(*setup->roster, query);
  JobAudience audience = known.value_or(JobAudience());
  const CouncilPlace place = PlaceOfCouncil(options, setup->earlier, /*in_hook=*/false);
  if (!audience.folders.empty()) RecordCouncil(*setup->roster, place, audience);
  if (others == OtherMembers::kDeclined) {
    audience.members.clear();
    for (auto& [id, folder] : audience.folders) folder.members.clear();
    audience.Decline(CompareAudience(*setup->roster, chosen, {}).further);
  }
  audience.members = JoinedAudience(audience, chosen).members;
  return StoreReceivers(git, audience);
}

}  // namespace decentd::review
