// decentctl rounds delete: removes a conversation or a text from the operator's own nodes.
#pragma once

#include "tools/decentctl/base/context.h"

namespace decentd {

void AddDeleteCommand(CLI::App& rounds, Context& context);

}  // namespace decentd
