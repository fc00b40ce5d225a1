// Runs a seat's local rounds. A twin has no links, no entry in the seat table and a keyspace of its
// own, so no peer can learn of these rounds (docs/internals/ARCHITECTURE.md).
#pragma once

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "node/codec/verifier.h"
#include "node/runtime/database/seat_table.h"
#include "node/runtime/driver.h"
#include "storage/keyspace.h"

namespace decentd {

struct SeatEnvironment;

// Thread-safe.
class Twin {
 public:
  Twin(const SeatEnvironment& environment, const SeatRecord& of_seat, NodeIndex self,
       Driver::Log log);

  // Recovers the open rounds, and starts. `options`: those of the seat.
  absl::Status Start(const SeatEnvironment& environment, Replica::Options options);

  const Verifier& verifier() const { return verifier_; }
  Driver& driver() { return driver_; }

 private:
  const Roster roster_;
  Keyspace store_;
  const Verifier verifier_;
  const std::unique_ptr<Links> links_;
  Driver driver_;
};

}  // namespace decentd
