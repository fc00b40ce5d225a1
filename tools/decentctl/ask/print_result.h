// The output of `ask`, `check` and `judge`. Standard output has only the result: the answer, a
// check's findings, or the report that a flag names. All else goes to standard error.
#pragma once

#include "tools/decentctl/asking/asking.h"

namespace decentd {

// Returns the exit status.
ExitCode PrintResult(const Context& context, const AskOptions& options, const Answered& answered);

}  // namespace decentd
