#include "node/questions/asking/old_roster.h"

#include "node/base/text/text.h"
#include "node/core/features.h"

namespace decentd {

absl::Status CheckRosterVersion(int version) {
  if (version >= kMinRosterVersionToAsk) return absl::OkStatus();
  absl::Status status = absl::FailedPreconditionError(
      Concat("the roster has version ", version, ", but new questions need version ",
             kMinRosterVersionToAsk, ". To upgrade a local council, run 'decentctl up'. In any ",
             "other council, ", UpgradeByProposal(),
             ". If the council has already upgraded, get its new roster from an operator"));
  status.SetPayload(kRosterTooOld, {});
  return status;
}

bool IsRosterTooOld(const absl::Status& status) {
  return status.GetPayload(kRosterTooOld).has_value();
}

std::string UpgradeByProposal() {
  return Concat("one operator runs 'decentctl roster propose --set version=", kNewestRosterVersion,
                "', and each operator runs 'decentctl roster approve ID'");
}

}  // namespace decentd
