// Finds the address of a provider's server for a model on the command line.
#pragma once

#include <string>

#include "node/config/providers.h"
#include "tools/decentctl/base/site.h"

namespace decentd::up {

// The result of ProviderUrl, except for llama.cpp without its variable: its default port has moved
// from 8080 to 9931. A member of the council keeps its port. For another model, the function
// contacts both ports of this machine. `model`: without the provider's name.
std::string UsualServer(const Provider& provider, const std::string& model, const Site& site,
                        const Environment& environment);

}  // namespace decentd::up
