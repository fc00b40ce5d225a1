// The rounds in which the reader needs each result, so that a summary has no room for them.
#pragma once

#include <string>

#include "node/questions/report/round_report.h"
#include "tools/decentctl/base/screen.h"

namespace decentd {

// The members' calls and the objections, if the winning call is withheld. The scores, if the client
// has given the answers. Otherwise empty.
std::string ListedResults(const RoundReport& report, const Screen& screen);

}  // namespace decentd
