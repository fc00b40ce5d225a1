// The objections against an answer, for a table's cell.
#pragma once

#include <string>
#include <vector>

#include "node/report/round_report.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {

// One printable line for each judge that objects, and one for the differing fields of JSON.
std::vector<std::string> ObjectionLines(const RoundReport& report, const MemberNames& names);

}  // namespace decentd
