// `docker compose start` and `restart` run the existing container of setup again, with the
// variables from its creation. Another container can have replaced these settings since, and
// revoked a key.
#pragma once

#include <optional>

#include "absl/status/statusor.h"
#include "tools/cluster/locked_folder.h"
#include "tools/decentctl/base/site.h"

namespace decentd::up {

struct ContainerAge {
  bool superseded = false;  // a newer container has applied the present .env
  // To commit with the settings. It has only hashes of the container's variables and of .env.
  std::optional<FileChange> record{};
};

// FAILED_PRECONDITION if a newer container has applied other settings, and .env has changed again.
// `up` also reuses the old container if .env has its values again, so only a new one can decide.
// REQUIRES: the folder site.common is locked.
absl::StatusOr<ContainerAge> AgeOfContainer(const Site& site);

}  // namespace decentd::up
