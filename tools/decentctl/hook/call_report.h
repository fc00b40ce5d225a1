// Describes a round of the hook. Its call has no rival, so it has no winner either.
#pragma once

#include <optional>
#include <string>

#include "node/questions/report/round_report.h"
#include "tools/decentctl/base/screen.h"

namespace decentd::hook {

// No value for other rounds.
std::optional<std::string> DescribeJudgedCall(const RoundReport& report, const Screen& screen);

}  // namespace decentd::hook
