// The council of a benchmark, and its counters.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "tools/bench/delay.h"
#include "tools/bench/faulty.h"
#include "tools/decentctl/cluster/local_council.h"

namespace decentd::bench {

struct CouncilOptions {
  int nodes = 4;
  Delay delay;
  int faulty = 0;    // nodes 0 to faulty - 1
  Faulty behaviour;  // of these nodes
  uint32_t max_open_rounds = 64;  // concurrently
  std::string program;            // decentd
  std::string directory;          // created; must not exist
  RosterParameters parameters = NewRosterParameters();
  // If set, the models are OpenAI-compatible servers instead of a script.
  std::function<std::string(int node, bool judge)> model_url;
};

// Totals over all nodes since their start.
struct Counters {
  double cpu_seconds = 0;
  uint64_t signatures_verified = 0, synced_writes = 0, bytes_written = 0;
  uint64_t bytes_sent = 0, store_bytes = 0, rounds_open = 0;
};

// Starts the council. Returns when each node reaches all others. Errors of
// LocalCouncil.
absl::StatusOr<LocalCouncil> StartCouncil(const CouncilOptions& options,
                                          const Interrupted& interrupted);

// Returns when no node has an open round.
absl::Status WaitUntilQuiet(LocalCouncil& council, const Interrupted& interrupted);

absl::StatusOr<Counters> ReadCounters(const LocalCouncil& council);

}  // namespace decentd::bench
