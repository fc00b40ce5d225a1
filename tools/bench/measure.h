// Measures one setting with a new council: idle memory, warm-up, then load.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "tools/bench/baseline.h"
#include "tools/bench/council.h"
#include "tools/bench/load.h"

namespace decentd::bench {

struct Setting {
  CouncilOptions council;
  LoadOptions load;
  uint64_t warm_up_rounds = 0;
  absl::Duration idle;  // before the idle memory is measured
  bool previous = false;  // an earlier release, after the same setting with this one
};

// Values are per round, and totals of all nodes, unless the name says otherwise.
struct Measurement {
  int nodes = 0, concurrency = 0;
  bool previous = false;
  std::optional<double> speed_against_previous;  // ratio of the rounds per second
  std::string delay;
  std::string faulty;  // number and behaviour of the faulty nodes
  uint64_t rounds = 0, failed_rounds = 0;
  double seconds = 0, rounds_per_second = 0;
  double latency_p50_ms = 0, latency_p90_ms = 0, latency_p99_ms = 0;
  std::optional<double> overhead_p50_ms;  // in addition to two model calls with a constant duration
  double daemon_cpu_ms = 0, client_cpu_ms = 0;
  double signatures_verified = 0, synced_writes = 0;
  double bytes_written = 0, bytes_sent = 0, store_bytes_node = 0, bundle_bytes = 0;
  uint64_t idle_bytes_node = 0, peak_bytes_node = 0;  // maximum of all nodes
  double floor_rounds_per_second = 0;  // if all cores only verified signatures
  double achieved_of_floor = 0;
};

using Progress = std::function<void(const std::string& line)>;

absl::StatusOr<Measurement> Measure(const Setting& setting, const Baseline& baseline,
                                    const Progress& progress, const Interrupted& interrupted);

}  // namespace decentd::bench
