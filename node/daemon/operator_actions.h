// Connects the operator's routes (node/council/operator_actions.h) to the running node.
#pragma once

#include <spdlog/logger.h>

#include <memory>

#include "node/council/operator_actions.h"
#include "node/daemon/reload.h"
#include "node/daemon/roster_changes.h"
#include "node/daemon/seats.h"
#include "node/spending/ledger.h"
#include "storage/rocksdb_store.h"

namespace decentd {

// The references outlive the actions.
OperatorActions MakeOperatorActions(Seats& seats, RosterChanges& changes, DiskStore& store,
                                    spending::Ledger& ledger, Reloader& reloader,
                                    std::shared_ptr<spdlog::logger> logger);

}  // namespace decentd
