// Reads API keys from the places that the configuration names.
#include <algorithm>
#include <cstdlib>
#include <utility>

#include "absl/strings/ascii.h"
#include "crypto/secret_bytes.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/config/node_config.h"
#include "node/config/providers.h"
#include "node/config/stored_keys.h"

namespace decentd {
namespace {

void DescribeKey(const ModelBackend& backend, std::string_view model,
                 const Environment& environment, std::vector<Setting>& settings) {
  const auto* openai = std::get_if<OpenAiBackend>(&backend);
  if (openai == nullptr) return;
  if (openai->api_key_env.empty() && openai->api_key_file.empty()) return;
  absl::StatusOr<std::string> key = ResolveApiKey(*openai, environment);
  const std::string value =
      key.ok() ? "(set)" : Concat("(not usable: ", MessageOf(key.status()), ")");
  if (key.ok()) WipeString(*key);
  std::string file = openai->api_key_file;
  if (file.empty() && key.ok() && environment(openai->api_key_env).value_or("").empty()) {
    file = StoredKeyFile(KeyOwnerOf(*openai, environment), environment);
  }
  settings.push_back({Concat("models.", model, ".api_key"), value,
                      file.empty() ? "environment " + openai->api_key_env : "file " + file});
}

absl::StatusOr<std::string> ReadKeyFileOf(const OpenAiBackend& backend,
                                          const Environment& environment) {
  const std::vector<std::string> owners = OwnersOfKeyFile(backend.api_key_file, environment);
  const auto fits = [&](const std::string& one) { return IsServerOf(one, backend.url, environment); };
  if (owners.empty() || std::ranges::any_of(owners, fits)) {
    return ReadApiKeyFile(backend.api_key_file);
  }
  return absl::FailedPreconditionError(
      Concat("api_key_file is your stored key for ", owners.front(),
             ", but url names another server; put the key of this server into another file"));
}

}  // namespace

Environment ProcessEnvironment() {
  return [](const std::string& name) -> std::optional<std::string> {
    const char* value = std::getenv(name.c_str());
    if (value == nullptr) return std::nullopt;
    return value;
  };
}

absl::StatusOr<std::string> ResolveApiKey(const OpenAiBackend& backend,
                                          const Environment& environment) {
  // The key is of no use without the headers, so each check of the key also checks them.
  std::vector<ModelHeader> headers = backend.headers;
  if (absl::Status status = ResolveHeaders(headers, environment); !status.ok()) return status;
  if (!backend.api_key_file.empty()) return ReadKeyFileOf(backend, environment);
  if (backend.api_key_env.empty()) return "";
  // The value can be the key itself by mistake, so the error does not contain it.
  const bool is_name =
      std::all_of(backend.api_key_env.begin(), backend.api_key_env.end(),
                  [](char c) { return absl::ascii_isalnum(c) || c == '_'; });
  if (!is_name) {
    return absl::FailedPreconditionError(
        "invalid api_key_env; expected the name of an environment variable that contains the key, "
        "such as OPENAI_API_KEY");
  }
  std::optional<std::string> key = environment(backend.api_key_env);
  if (key && !key->empty()) return *std::move(key);
  const std::string owner = KeyOwnerOf(backend, environment);
  if (HasStoredKey(owner, environment)) return ReadApiKeyFile(StoredKeyFile(owner, environment));
  return absl::FailedPreconditionError(
      Concat("the environment variable ", backend.api_key_env,
             " is not set or empty; set it to the API key, run 'decentctl keys set ", owner,
             "', or use api_key_file"));
}

std::vector<Setting> SecretSettings(const NodeConfig& config, const Environment& environment) {
  std::vector<Setting> settings;
  if (config.answer_model) DescribeKey(*config.answer_model, "answer", environment, settings);
  if (config.judge_model) DescribeKey(config.judge_model->backend, "judge", environment, settings);
  return settings;
}

}  // namespace decentd
