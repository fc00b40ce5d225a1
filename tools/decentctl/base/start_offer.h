// Offers a person at a terminal to start their stopped council, for example after a reboot.
#pragma once

#include "tools/decentctl/base/invocation.h"
#include "tools/decentctl/base/site.h"

namespace decentd::up {

// `verb`: "up" or "join". Asks at most once in a process. Returns whether the council has started.
// Otherwise the command continues, and reports the unreachable nodes as it does to a program.
bool OfferToStart(const char* verb, const fs::path& folder, const Invocation& invocation);

}  // namespace decentd::up
