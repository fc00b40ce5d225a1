// The short report of a verified round, for `verify` and `rounds show`. Safe to print.
#pragma once

#include <cstddef>
#include <string>

#include "node/report/round_report.h"
#include "tools/decentctl/view/screen.h"

namespace decentd {

// "Valid: 4 of 4 nodes of your council signed this." It begins with "Valid" only if `authenticated`.
std::string SignaturesInWords(size_t signers, const Roster& roster, bool authenticated,
                              const Screen& screen);

// The delivered answer with its author and confidence, or else why there is none. Also each warning.
std::string DescribeSignedResult(const RoundReport& report, const Screen& screen);

}  // namespace decentd
