// A limit in money counts only the costs that members report. Clients are warned of the others, and
// not rejected, because one member without prices must not stop all clients that have a limit.
// Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "node/proof/verify.h"
#include "node/questions/asking/inquiry.h"

namespace decentd {

// The names of the members that sent an answer or a score sheet without a cost.
std::set<std::string> UnpricedMembers(const CheckedBundle& proof);
std::set<std::string> UnpricedMembers(const InquiryResult& result);

// `limit`: its name for the client. Without `members`, the warning states that no cost is known.
std::string UnpricedWarning(std::string_view limit, const std::set<std::string>& members);

}  // namespace decentd
