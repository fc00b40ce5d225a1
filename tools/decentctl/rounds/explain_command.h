// decentctl explain
#pragma once

#include "tools/decentctl/base/context.h"

namespace decentd {

void AddExplainCommand(CLI::App& app, Context& context);

}  // namespace decentd
