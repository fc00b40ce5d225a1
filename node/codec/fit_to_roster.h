// The fields of messages that need a feature of the roster. Pure, thread-safe.
#pragma once

#include "node/core/message.h"
#include "node/core/roster.h"

namespace decentd {

// Whether the roster allows all fields that are set. Nodes reject other messages.
bool FitsRoster(const Query& query, const Roster& roster);
bool FitsRoster(const Payload& payload, const Roster& roster);

// Clears the fields that the roster does not allow.
Payload FittedToRoster(Payload payload, const Roster& roster);

}  // namespace decentd
