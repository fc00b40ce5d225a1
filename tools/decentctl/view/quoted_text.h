// A model's whole text inside a report. Each line has a margin, so the text cannot imitate the
// report.
#pragma once

#include <string>
#include <string_view>

#include "node/questions/report/round_report.h"
#include "tools/decentctl/base/screen.h"

namespace decentd {

// Each line begins with "   > ". Safe to print. Empty for a blank text.
std::string QuotedText(std::string_view text, const Screen& screen);
// The text, and then each tool call below a heading.
std::string QuotedAnswer(const Answer& answer, const Screen& screen);

}  // namespace decentd
