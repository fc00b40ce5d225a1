// An answer can end inside a block of code, a comment or a hidden element. This block would swallow
// all Markdown that follows. Pure, thread-safe, and linear in the text's length.
#pragma once

#include <string>
#include <string_view>

namespace decentd {

// The few lines that close these blocks, beginning with a line break. Empty for an ordinary answer.
std::string EndOfOpenBlocks(std::string_view markdown);

}  // namespace decentd
