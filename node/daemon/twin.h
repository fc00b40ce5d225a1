// Runs a seat's local rounds. A twin has no links, no entry in the seat table and a keyspace of its
// own, so no peer can learn of these rounds (docs/internals/ARCHITECTURE.md).
#pragma once

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "node/codec/verifier.h"
#include "node/runtime/database/seat_table.h"
#include "node/runtime/driver.h"
#include "storage/keyspace.h"

namespace decentd {

struct SeatEnvironment;

// Thread-safe.
class Twin {
 public:
  // Recovers the open rounds, and starts. Null if the roster lacks this node, or if it is retired
  // and has no open local round.
  static absl::StatusOr<std::shared_ptr<Twin>> StartIfNeeded(const SeatEnvironment& environment,
                                                             const SeatRecord& of_seat);

  const Verifier& verifier() const { return verifier_; }
  Driver& driver() { return driver_; }

 private:
  Twin(const SeatEnvironment& environment, const SeatRecord& of_seat, NodeIndex self);
  absl::Status Start(const SeatEnvironment& environment, const Replica::Options& options);

  const Roster roster_;
  Keyspace store_;
  const Verifier verifier_;
  const std::unique_ptr<Links> links_;
  Driver driver_;
};

}  // namespace decentd
