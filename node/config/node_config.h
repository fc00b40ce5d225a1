// Reads node.yaml, the settings of one node. Settings that all nodes share are in the roster
// (roster_file.h).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "node/api/http_options.h"
#include "node/config/yaml_reader.h"
#include "node/llm/model_options.h"
#include "node/spending/limits.h"

namespace decentd {

struct LimitsConfig {
  uint32_t max_open_rounds = 256;  // of questions that this node has accepted from clients
  // For each model, in addition to its concurrent calls. The node abstains from further calls. The
  // default is enough for 8 rounds with 7 answers to judge.
  uint32_t max_waiting_model_calls = 64;
};

struct RetentionConfig {
  uint64_t rounds = 100'000;  // maximum number of finished rounds; 0 = no limit
  uint64_t age_ms = 0;        // maximum age of finished rounds; 0 = no limit
  size_t bytes = 0;           // maximum size of finished rounds, uncompressed; 0 = no limit
  uint64_t leaves = 1'000'000;  // maximum number of leaves in the history; 0 = no limit
};

enum class LogLevel : uint8_t { kDebug, kInfo, kWarn, kError };
enum class LogFormat : uint8_t { kText, kJson };

struct LogConfig {
  LogLevel level = LogLevel::kInfo;
  LogFormat format = LogFormat::kText;
};

// Paths are absolute or relative to the working directory. In the file, they are relative to the
// file.
struct NodeConfig {
  std::string name;  // in the roster
  std::string identity_key = "identity.key";
  std::string passphrase_file;  // of an encrypted identity key
  std::string data_directory = "data";
  std::string roster = "roster.yaml";
  std::string peers_listen = "0.0.0.0:7400";
  std::string peers_proxy{};  // host:port of an HTTP proxy for calls to peers, or empty
  std::vector<PublicKey> own_peers{};  // the other nodes of this node's operator
  HttpOptions http;
  std::optional<ModelBackend> answer_model;  // absent: the node abstains as a worker
  std::string system_prompt;               // for conversations without a system message
  std::optional<JudgeConfig> judge_model;  // absent: the node abstains as an evaluator
  LimitsConfig limits;
  RetentionConfig retention;
  LogConfig log;
  spending::Config spending{};
};

struct LoadedNodeConfig {
  NodeConfig config;
  std::vector<Setting> settings;  // all effective values with their origins
  std::vector<std::string> warnings{};  // about settings that were translated
};

// INVALID_ARGUMENT contains one line "file:line:column: message" for each problem. Relative paths
// are relative to the folder of `file`. Thread-safe, as all functions below.
absl::StatusOr<LoadedNodeConfig> ParseNodeConfig(std::string_view text, const std::string& file);
absl::StatusOr<LoadedNodeConfig> LoadNodeConfig(const std::string& path);

// The value of an environment variable, or nothing if it is not set.
using Environment = std::function<std::optional<std::string>(const std::string& name)>;
Environment ProcessEnvironment();

// The API keys from the files or environment variable in `http`, or none. A line contains the
// SHA-256 of a key as 64 hexadecimal digits, and optionally limits of this key, such as
// max_requests_per_minute=6 or require_agreed=pay,send. '#' begins a comment.
// INVALID_ARGUMENT contains the line number.
// FAILED_PRECONDITION if the variable is not set. Else the errors of ReadTextFile.
absl::StatusOr<ApiKeys> ReadApiKeys(const HttpOptions& http, const Environment& environment);

// Adds the warnings about translated settings of node.yaml and of the API keys.
void WarnOfOldNames(const LoadedNodeConfig& loaded, const Environment& environment,
                    std::vector<std::string>& warnings);

// The backend's API key, or an empty text if none is configured. A stored key replaces an unset or
// empty variable. FAILED_PRECONDITION without both, else the errors of ReadSecretFile. The caller
// wipes the key.
absl::StatusOr<std::string> ResolveApiKey(const OpenAiBackend& backend,
                                          const Environment& environment);

// Whether the configured secrets exist. The result does not contain their values.
std::vector<Setting> SecretSettings(const NodeConfig& config, const Environment& environment);

}  // namespace decentd
