// Tests the hooks in the settings of Claude Code and Codex, by starting them as the agent would.
#pragma once

#include "tools/decentctl/base/finding.h"

namespace decentd::doctor {

// Empty without a hook of decentctl. `deep`: the judges score a harmless call.
Findings CheckHooks(bool deep);

}  // namespace decentd::doctor
