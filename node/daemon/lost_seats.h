// A repair can lose records of the seat table, and keep their rounds. These rounds would be
// invisible, and a later roster could take over their keyspace.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "node/core/roster.h"
#include "storage/store.h"

namespace decentd {

// FAILED_PRECONDITION if another member's node has written this database. After a new key, `name`
// identifies the member.
absl::Status CheckOwnDatabase(const Store& store, const PublicKey& key, const std::string& name);

// Writes a record for each keyspace that has a proof and lacks one. The proof has the roster.
// `configured` is the content of the roster file.
absl::Status RestoreLostSeats(Store& store, const Roster& configured);

}  // namespace decentd
