// The rosters that this database has served, and the keyspace of each. A cluster changes by a new
// roster, and a round always belongs to one roster (SPEC.md, section 1). The first roster uses
// the store without a prefix. Each later roster has its own keyspace. Thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/core/roster.h"
#include "storage/store.h"

namespace decentd {

struct SeatRecord {
  enum class State : uint8_t {
    kActive = 1,   // accepts questions of clients
    kClosing = 2,  // only joins rounds of other nodes
    kRetired = 3,  // only its finished rounds are kept
  };
  Roster roster;  // with addresses
  std::string keyspace;
  State state = State::kActive;
  int64_t since_unix_ms = 0;  // of this state

  bool live() const { return state != State::kRetired; }
};

// "active", "closing", "retired".
std::string_view SeatStateName(SeatRecord::State state);

namespace seat_table {

// By epoch, and then in the order of adoption. Returns DATA_LOSS if a record does not decode.
absl::StatusOr<std::vector<SeatRecord>> Read(const Store& store);

// The keyspace of the next roster, if the table has `adopted` records.
std::string KeyspaceOf(size_t adopted);

void Put(const SeatRecord& record, WriteBatch* writes);
// REQUIRES: it is the latest roster, and this node signed nothing under it.
void Remove(const SeatRecord& record, WriteBatch* writes);

// All keyspaces that may contain rounds, in the order of Read. Includes the first one even if the
// table is empty, as in databases of older versions.
absl::StatusOr<std::vector<std::string>> Keyspaces(const Store& store);

// The keyspace of the seat's local rounds. The table does not list it, so no code that serves peers
// finds these rounds.
std::string TwinKeyspaceOf(std::string_view keyspace);
// As Keyspaces. Each one is followed by that of its twin.
absl::StatusOr<std::vector<std::string>> KeyspacesWithTwins(const Store& store);

}  // namespace seat_table
}  // namespace decentd
