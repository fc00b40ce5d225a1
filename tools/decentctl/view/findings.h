// The findings of a review as text that is safe to print.
#pragma once

#include <cstdint>
#include <string>

#include "node/core/review.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {

enum class ShownFindings : uint8_t { kUnfolded, kAll, kWithReasons };

// Each finding begins with "FILE:LINE: ", as editors expect. "-" and 0 are unknown.
std::string DescribeFindings(const FindingList& list, ShownFindings shown, const MemberNames& names,
                             const Screen& screen);

// One of them. `label` follows its counts.
std::string DescribeFinding(const ListedFinding& finding, const std::string& label,
                            ShownFindings shown, const MemberNames& names, const Screen& screen);

// "4 further findings of one member, and 1 finding that the judges refute", or empty.
std::string FoldedInWords(const FindingList& list);

}  // namespace decentd
