// Reads one line of a transcript of Claude Code or Codex. Neither agent promises a stable format,
// so unknown and damaged lines are empty. Pure.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>
#include <vector>

#include "tools/decentctl/hook/transcript/entry.h"

namespace decentd::hook {

// Reads the last line. The earlier ones show which call or command it belongs to.
std::vector<Entry> EntriesOf(std::span<const std::string_view> lines);

// Searches that are much faster than EntriesOf. False: the line has no such entry.
bool MayHaveMessage(std::string_view line);  // of kind kRequest
bool MayHaveDecision(std::string_view line);

// As text.find(word), and faster.
size_t FindText(std::string_view text, std::string_view word);

}  // namespace decentd::hook
