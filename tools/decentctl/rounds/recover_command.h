// decentctl rounds recover
#pragma once

#include "tools/decentctl/base/context.h"

namespace decentd {

void AddRecoverCommand(CLI::App& rounds, Context& context);

}  // namespace decentd
