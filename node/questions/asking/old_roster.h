// The refusal of new questions under an older version of the roster. Such a roster lacks
// protections that users rely on. Its open rounds still finish, and its proofs stay valid. Pure.
#pragma once

#include <string>

#include "absl/status/status.h"

namespace decentd {

// The code of the API's error.
inline constexpr char kRosterTooOld[] = "roster_too_old";

// FAILED_PRECONDITION, with the commands of the upgrade, if this version allows no new round.
absl::Status CheckRosterVersion(int version);
bool IsRosterTooOld(const absl::Status& status);

// The commands by which several operators upgrade their roster, as part of a sentence.
std::string UpgradeByProposal();

}  // namespace decentd
