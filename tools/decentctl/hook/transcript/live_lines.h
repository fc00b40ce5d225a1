// The lines of a transcript that still apply. Both agents keep the lines that a user has rewound.
// Searches for text instead of parsing, because transcripts reach hundreds of megabytes. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace decentd::hook {

// In their order. If links between lines are broken, the lines stay.
std::vector<std::string_view> LiveLines(std::string_view transcript);

// The folder in which the agent has started, or an empty text.
std::string StartFolderIn(std::string_view transcript);

}  // namespace decentd::hook
