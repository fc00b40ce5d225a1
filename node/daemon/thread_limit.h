// Explains a low limit of threads, on which gRPC, RocksDB and std::thread would abort the process.
#pragma once

#include "absl/status/status.h"

namespace decentd {

// RESOURCE_EXHAUSTED, with the limits to raise, if this process cannot start a node's threads.
absl::Status CheckThreadLimit();

// If a later thread cannot start, the process ends with status 1 and the same advice.
void ExplainMissingThreads();

}  // namespace decentd
