// The options of `decentctl access` for a key's scope, expiry and limits.
#pragma once

#include "CLI/CLI.hpp"
#include "node/config/key_file.h"

namespace decentd {

// `settings` receives the checked values, and must outlive the parsing.
void AddKeySettingOptions(CLI::App* command, KeySettings& settings);

}  // namespace decentd
