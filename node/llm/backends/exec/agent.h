// Runs a coding agent as a plain model, with the login of its user's plan (MODELS.md).
//
// Anyone who can ask the council writes the agent's prompt, and reads its reply. A list of features
// to switch off would miss those of the next version. The agent therefore receives a new, empty
// home folder and a short list of variables, and shares only the login with its user.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/base/process/child_process.h"
#include "node/base/process/scratch_directory.h"
#include "node/llm/backend.h"
#include "node/llm/model_options.h"
#include "node/llm/output/clean_reply.h"

namespace decentd::llm {

// The needs of one call of an agent, in addition to its program and its prompt.
struct AgentSetup {
  std::vector<std::string> arguments{};
  std::vector<std::string> variables{};                  // NAME=VALUE
  std::map<std::string, std::string> files{};            // contents, by path below the home
  std::map<std::string, std::filesystem::path> links{};  // targets, likewise
};

struct AgentOutcome {
  RawReply reply{};
  std::string error{};  // in the agent's words; empty after a success
  long status = 0;      // of its service, if the agent reports it
};

// The differences between the agents.
struct AgentDialect {
  std::vector<std::string> login_variables;  // they locate or contain the user's login
  // Whether the user has a stored login of a plan. Only the agent can find out if it is valid.
  bool (*has_login)();
  // UNAUTHENTICATED if the agent must not start with the stored login.
  absl::StatusOr<AgentSetup> (*set_up)(const std::string& model, const std::string& instructions,
                                       std::string_view catalog);
  // No value if the output has no result.
  std::optional<AgentOutcome> (*read)(std::string_view output);
  // Optional: with these arguments, the agent prints the `catalog` of its models.
  std::vector<std::string> catalog_arguments{};
};

const AgentDialect& ClaudeCodeDialect();
const AgentDialect& CodexDialect();
const AgentDialect& DialectOf(const PlanAgent& agent);

// The absolute path in the variable, or else this folder in the user's home folder.
std::filesystem::path LoginFolder(const char* variable, const char* below_home);

// The two functions below require options.agent. `home` must outlive the process. Without a
// `catalog`, the process only prints it.
absl::StatusOr<std::unique_ptr<ChildProcess>> StartAgent(const ExecBackend& options,
                                                         const ModelCall& call,
                                                         const std::optional<std::string>& catalog,
                                                         std::unique_ptr<ScratchDirectory>& home);
// No value if the agent has reported no result. A temporary failure has the kind kFailing.
std::optional<CallResult> ReadAgentReply(const ExecBackend& options, const ModelCall& call,
                                         std::string_view output);

}  // namespace decentd::llm
