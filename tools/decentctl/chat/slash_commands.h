// The commands of a chat: their names, their help and their completion.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "node/core/roster.h"
#include "tools/decentctl/chat/chat.h"
#include "tools/decentctl/chat/line_editor.h"

namespace decentd::chat {

// The effect of a command on the loop.
enum class CommandEnd : uint8_t { kDone, kFailed, kExit };

// Runs a line that begins with a slash. An unknown command gets an error, and is never sent.
CommandEnd RunSlashCommand(Chat& chat, std::string_view line);

// Completes commands, models and paths.
Completions CompleteSlashCommand(const Roster& roster, std::string_view line);

}  // namespace decentd::chat
