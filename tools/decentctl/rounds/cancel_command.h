// decentctl rounds cancel
#pragma once

#include "tools/decentctl/base/context.h"

namespace decentd {

void AddCancelCommand(CLI::App& rounds, Context& context);

}  // namespace decentd
