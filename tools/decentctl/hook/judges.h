// The judges that a hook asks: exactly those that the council had at its installation.
#pragma once

#include <string>

#include "node/questions/asking/audience.h"
#include "tools/decentctl/hook/hook.h"

namespace decentd::hook {

// Writes the roster's judges into the options of a new installation.
void NameJudges(const Roster& roster, HookOptions& options);

// Fails if the council has lost one of them, or cannot leave out the others. REQUIRES: a roster.
absl::StatusOr<Audience> InstalledJudges(const OnlineSetup& setup, const HookOptions& options);

// The council's other judges, as in "openai/gpt-5 (bob)", or empty.
std::string LeftOutJudges(const Roster& roster, const Audience& judges);

}  // namespace decentd::hook
