// A container keeps the variables of its creation, and `docker compose start` and `restart` run the
// existing container of setup again. The user can have withdrawn a model or a key since.
#pragma once

#include "absl/status/statusor.h"
#include "tools/decentctl/base/site.h"

namespace decentd::up {

// Whether .env has changed since this container's first start. An unreadable file counts as
// changed. The first call in a container records the file's hash, so it must precede each step that
// can fail.
absl::StatusOr<bool> IsContainerOutdated(const Site& site);

}  // namespace decentd::up
