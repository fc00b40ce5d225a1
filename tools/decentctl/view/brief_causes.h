// Shortens the causes of missing members for a person. With --details, they keep their words.
#pragma once

#include <string>
#include <vector>

#include "node/proof/causes.h"

namespace decentd {

// A spent budget loses the sums that differ between the members of one ledger. A rate limit loses
// the provider's words. Other texts stay as they are.
std::string InBrief(std::string cause);
// Members with one brief cause are listed together.
std::vector<Cause> InBrief(const std::vector<Cause>& causes);

bool IsRateLimit(const Cause& cause);
// Whether the pause that this error names has not ended yet.
bool PauseLasts(const std::string& error);

}  // namespace decentd
