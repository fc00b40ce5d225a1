// Connects the operator's routes (node/council/operator_actions.h) to the running node.
#pragma once

#include <string>

#include "node/council/operator_actions.h"
#include "node/daemon/reload.h"
#include "node/daemon/seats.h"
#include "node/membership/roster_changes.h"
#include "storage/rocksdb_store.h"

namespace decentd {

// The references outlive the actions.
OperatorActions MakeOperatorActions(const SeatEnvironment& environment,
                                    const std::string& config_file, Seats& seats,
                                    RosterChanges& changes, DiskStore& store, Reloader& reloader);

}  // namespace decentd
