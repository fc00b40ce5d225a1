#include "node/stored/upgrade_members.h"

#include <optional>
#include <string>
#include <vector>

#include "node/proof/verify.h"
#include "node/questions/asking/audience.h"
#include "node/runtime/database/keys.h"

namespace decentd {
namespace {

// One run of `up` can upgrade the nodes and add models, so the present roster can be too wide.
std::string RosterOfLastProof(Council& council, const Roster& present) {
  if (present.epoch() == 1) return present.CanonicalBytes();
  constexpr size_t kMaxRounds = 100;  // the newest ones can be open
  for (const RoundSummary& round :
       council.ListRounds(kMaxRounds, std::nullopt).value_or(std::vector<RoundSummary>())) {
    const auto proof = VerifyBundle(council.GetBundle(round.id).value_or(""), nullptr);
    if (proof.ok()) return proof->roster.CanonicalBytes();
  }
  return "";
}

}  // namespace

MemberList MembersAtUpgrade(Store& store, Council& council, const Roster& present) {
  absl::StatusOr<std::string> bytes = store.Get(keys::kUpgradeRoster);
  if (absl::IsNotFound(bytes.status())) {
    bytes = RosterOfLastProof(council, present);
    WriteBatch batch;
    batch.Put(std::string(keys::kUpgradeRoster), *bytes);
    store.WriteSynced(batch).IgnoreError();  // on a full disk, the next start tries again
  }
  const std::optional<Roster> roster = Roster::FromCanonicalBytes(bytes.value_or(""));
  return roster ? AudienceOf(*roster, {}).members : MemberList();
}

}  // namespace decentd
