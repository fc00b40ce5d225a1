// The folder in which decentctl keeps a user's conversations, reviews and notes between its runs.
#pragma once

#include <filesystem>

#include "node/config/client_config.h"

namespace decentd {

// $XDG_STATE_HOME/decentd or ~/.local/state/decentd. Empty without a home folder.
inline std::filesystem::path UserStateFolder() {
  return UserDirectory(ProcessEnvironment(), "XDG_STATE_HOME", ".local/state");
}

}  // namespace decentd
