// Creates the daemon's Models from one backend that answers and one that judges.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "crypto/digest.h"
#include "node/base/live_setting.h"
#include "node/llm/backend.h"
#include "node/llm/model_options.h"
#include "node/llm/models.h"
#include "node/llm/judge/prompts.h"

namespace decentd::llm {

// Receives the first of a series of failures that the node retries, on any thread. `model`: "answer"
// or "judge".
using ModelRetried = std::function<void(const std::string& model, const Abstain& why)>;

struct ModelsConfig {
  std::string node_name;               // scripted replies can depend on it
  std::string system_prompt;           // added to conversations without a system message
  std::optional<ModelBackend> answer;  // absent: the node abstains with kNotConfigured
  std::optional<JudgeConfig> judge;    // likewise
  std::string answer_api_key = {}, judge_api_key = {};  // empty: the node sends none
  LiveSetting<uint32_t> max_waiting_calls = 64;  // of each backend, beside its concurrent calls
  bool waits_for_servers = true;    // that are unreachable
  ModelRetried on_retry{};
  std::function<void(const std::string&)> warn{};  // the operator, on any thread
};

// Starts the threads of the backends. Two models on one server share its queue and the larger
// concurrency. INVALID_ARGUMENT or NOT_FOUND names the wrong setting or file, and contains no
// secret. REQUIRES: options within the limits of node/config.
absl::StatusOr<std::unique_ptr<Models>> MakeModels(const ModelsConfig& config);

// For MakeModels and tests. A null backend abstains with kNotConfigured. Both backends can be the
// same. `judge_secret` determines the labels and the order of judged answers.
std::unique_ptr<Models> ComposeModels(std::shared_ptr<Backend> answer,
                                      std::shared_ptr<Backend> judge, std::string system_prompt,
                                      JudgeConfig judging, PromptSet prompts,
                                      const Digest& judge_secret, ModelRetried on_retry = {});

}  // namespace decentd::llm
