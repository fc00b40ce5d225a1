// The summary of `ask --merge-from` if the first answer stays, with the proposal if there is one.
#pragma once

#include <string>

#include "node/questions/report/round_report.h"
#include "tools/decentctl/base/invocation.h"
#include "tools/decentctl/base/screen.h"

namespace decentd {

// REQUIRES: `report.later` is the second pass.
std::string ReportOfKeptAnswer(const RoundReport& report, const Screen& screen,
                               const Invocation& invocation);

// The command that prints the whole best answer of this second pass.
std::string BestNewAnswerCommand(const RoundId& second, const Invocation& invocation);

}  // namespace decentd
