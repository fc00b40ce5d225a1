// Changes the council that receives the questions of commands without --dir. Only the user decides
// that another council replaces it.
#pragma once

#include <cstdint>

#include "tools/decentctl/base/context.h"
#include "tools/decentctl/base/site.h"

namespace decentd::up {

// The choice of a command if the user's default is another council.
enum class OtherDefault : uint8_t {
  kAsk,  // keeps it without a terminal
  kReplace,
  kKeep,
};

// Adds --make-default.
void AddMakeDefaultFlag(CLI::App* command, OtherDefault& choice);

// Returns whether commands without --dir now use the client of `site`. Warns if they use another
// council.
bool OfferAsDefault(const Site& site, OtherDefault choice, const Context& context);

// Gives the user's own client.yaml priority again.
void PreferOwnClient();

}  // namespace decentd::up
