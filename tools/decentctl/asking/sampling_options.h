// The options that `ask` and `chat` pass on to the models.
#pragma once

#include "CLI/CLI.hpp"
#include "node/core/message.h"

namespace decentd {

void AddSamplingOptions(CLI::App* command, Sampling& sampling);

}  // namespace decentd
