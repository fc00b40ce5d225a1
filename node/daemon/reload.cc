#include "node/daemon/reload.h"

#include <algorithm>
#include <set>

#include "node/config/key_limits.h"
#include "node/text/text.h"

namespace decentd {
namespace {

bool IsReloadedSetting(const std::string& path) {
  for (const NamedLimit& limit : kClientLimits) {
    if (path == Concat("http.", limit.name)) return true;
  }
  for (const char* name : {"api_keys", "api_keys_env", "on_withheld", "min_confidence",
                           "guard_allows_missing_judges", "cancel_on_disconnect"}) {
    if (path == Concat("http.", name)) return true;
  }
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

void Reloader::SetApply(Apply apply) {
  const std::lock_guard lock(mutex_);
  apply_ = std::move(apply);
}

absl::Status Reloader::Reload() {
  const std::lock_guard lock(mutex_);
  const absl::Status status = ReadAndApply();
  if (status.ok()) return absl::OkStatus();
  const std::string message =
      Concat("cannot reload, so the previous keys and limits still apply: ", status.message());
  logger_->error("{}", OneLine(message, message.size()));
  return absl::FailedPreconditionError(message);
}

absl::Status Reloader::ReadAndApply() {
  if (!apply_) return absl::UnavailableError("the node is starting or stopping");
  const absl::StatusOr<LoadedNodeConfig> loaded = LoadNodeConfig(file_);
  if (!loaded.ok()) return loaded.status();
  const absl::StatusOr<ApiKeys> api_keys = ReadApiKeys(loaded->config.http, ProcessEnvironment());
  if (!api_keys.ok()) return api_keys.status();
  if (absl::Status status = apply_(loaded->config, *api_keys); !status.ok()) return status;
  if (const auto others = ChangesForRestart(settings_, loaded->settings); !others.empty()) {
    logger_->warn("these changed settings need a restart: {}", Join(others, ", "));
  }
  logger_->info("reloaded the limits and the API keys ({} listed)", api_keys->size());
  return absl::OkStatus();
}

}  // namespace decentd
