// Finds the checks that the nodes have stored. Each one comes from its verified proof.
#pragma once

#include <string>

#include "node/questions/report/round_report.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/base/screen.h"

namespace decentd {

// "doubted", "no objection". Empty if no node sends a valid proof of a trusted roster.
std::string OutcomeOfStoredCheck(const RoundId& check, const OnlineSetup& setup);

// For a terminal: an entry for each check of the round's answer, with its members. A check names no
// round, so it must have this conversation and this text.
std::string DescribeKnownChecks(const RoundReport& report, const OnlineSetup& setup,
                                const Screen& screen);

}  // namespace decentd
