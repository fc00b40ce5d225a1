// A backend that starts a program of the operator for each call (input and output: exec_wire.h).
// One thread serves all calls.
#pragma once

#include <cstdint>
#include <memory>

#include "absl/status/statusor.h"
#include "node/base/live_setting.h"
#include "node/llm/backend.h"
#include "node/llm/model_options.h"

namespace decentd::llm {

// Fails only if the system has no more descriptors. REQUIRES: a command.
absl::StatusOr<std::shared_ptr<Backend>> MakeExec(const ExecBackend& options,
                                                  const LiveSetting<uint32_t>& max_waiting_calls);

}  // namespace decentd::llm
