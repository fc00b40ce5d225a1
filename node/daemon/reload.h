// Reads the API keys and the limits of a running node again.
#pragma once

#include <spdlog/logger.h>

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/config/node_config.h"

namespace decentd {

// A warning for each reload if keys are in the environment, which a running process cannot reread.
std::optional<std::string> EnvironmentKeysWarning(const HttpOptions& http);

// Thread-safe.
class Reloader {
 public:
  // Applies valid files. If it fails, it must have changed no setting. It can add settings to
  // `needs_restart`.
  using Apply = std::function<absl::Status(const NodeConfig&, const ApiKeys&,
                                           std::set<std::string>& needs_restart)>;

  // `file`: node.yaml. `started`: its content at the start.
  Reloader(std::string file, LoadedNodeConfig started, std::shared_ptr<spdlog::logger> logger)
      : file_(std::move(file)),
        settings_(std::move(started.settings)),
        logger_(std::move(logger)),
        needed_key_(started.config.http.needs_key()) {}

  // Waits for a running reload. Without a function, reloads fail.
  void SetApply(Apply apply);
  // Returns the changed settings that need a restart. Also logs its result.
  absl::StatusOr<std::vector<std::string>> Reload();

 private:
  absl::StatusOr<std::vector<std::string>> ReadAndApply();

  const std::string file_;
  const std::vector<Setting> settings_;
  const std::shared_ptr<spdlog::logger> logger_;
  std::mutex mutex_;  // so that an older file cannot replace a newer one
  Apply apply_;
  bool needed_key_;  // at any time since the start
};

}  // namespace decentd
