#include "node/daemon/reload.h"

#include <algorithm>
#include <set>

#include "node/base/text/text.h"

namespace decentd {
namespace {

bool IsReloadedSetting(const std::string& path) {
  for (const char* name : {"listen", "tls_certificate", "tls_key", "insecure", "max_connections"}) {
    if (path == Concat("http.", name)) return false;
  }
  if (path.starts_with("http.") || path.starts_with("limits.")) return true;
  return path.starts_with("spending") && path != "spending.ledger" && path != "spending.only_tests";
}

std::set<std::string> ChangesForRestart(const std::vector<Setting>& before,
                                        const std::vector<Setting>& after) {
  std::set<std::string> paths;
  for (const auto& [these, others] : {std::pair(&before, &after), std::pair(&after, &before)}) {
    for (const Setting& one : *these) {
      const bool kept = std::ranges::any_of(*others, [&](const Setting& other) {
        return other.path == one.path && other.value == one.value;
      });
      if (!kept && !IsReloadedSetting(one.path)) paths.insert(one.path);
    }
  }
  return paths;
}

}  // namespace

std::optional<std::string> EnvironmentKeysWarning(const HttpOptions& http) {
  if (http.api_keys_env.empty()) return std::nullopt;
  return Concat("the API keys in the variable ", http.api_keys_env,
                " remain as they were at the node's start; a change of them needs a restart");
}

void Reloader::SetApply(Apply apply) {
  const std::lock_guard lock(mutex_);
  apply_ = std::move(apply);
}

absl::StatusOr<std::vector<std::string>> Reloader::Reload() {
  const std::lock_guard lock(mutex_);
  auto result = ReadAndApply();
  if (result.ok()) return result;
  const std::string message = Concat("cannot reload, so the previous keys and limits still apply: ",
                                     result.status().message());
  logger_->error("{}", OneLine(message, message.size()));
  return absl::FailedPreconditionError(message);
}

absl::StatusOr<std::vector<std::string>> Reloader::ReadAndApply() {
  if (!apply_) return absl::UnavailableError("the node is starting or stopping");
  const absl::StatusOr<LoadedNodeConfig> loaded = LoadNodeConfig(file_);
  if (!loaded.ok()) return loaded.status();
  const absl::StatusOr<ApiKeys> api_keys = ReadApiKeys(loaded->config.http, ProcessEnvironment());
  if (!api_keys.ok()) return api_keys.status();
  std::set<std::string> others = ChangesForRestart(settings_, loaded->settings);
  if (absl::Status status = apply_(loaded->config, *api_keys, others); !status.ok()) return status;
  if (!others.empty()) {
    logger_->warn("these changed settings need a restart: {}", Join(others, ", "));
  }
  if (needed_key_ && !loaded->config.http.needs_key()) {
    logger_->warn("http.api_keys is no longer set; the node rejects all clients until a restart");
  }
  needed_key_ |= loaded->config.http.needs_key();
  if (const auto warning = EnvironmentKeysWarning(loaded->config.http)) {
    logger_->warn("reloaded the limits and the files of API keys, but {}", *warning);
  } else {
    logger_->info("reloaded the limits and the API keys ({} listed)", api_keys->size());
  }
  return std::vector(others.begin(), others.end());
}

}  // namespace decentd
