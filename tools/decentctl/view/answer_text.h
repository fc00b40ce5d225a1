// The layout of a model's whole text, from which code can be copied.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "node/core/message.h"
#include "tools/decentctl/base/screen.h"

namespace decentd {

// Replaces control characters, and ends with a line break unless the text is blank. A terminal also
// gets its prose broken at spaces outside of inline code, and its tables drawn. With colours, it
// shows headings, lists and emphasis. Code keeps its columns, its tabs and its long lines.
std::string AnswerText(std::string_view text, const Screen& screen);

// The text, and then one line for each tool call, whose arguments are no Markdown.
std::string AnswerAndCalls(const Answer& answer, const Screen& screen);

// The rows of AnswerText for a picture that is redrawn, so code is broken too. REQUIRES: at least
// 24 columns.
std::vector<std::string> FittedRows(std::string_view text, size_t columns, bool styled);

inline constexpr size_t kMinProseColumns = 20;
inline size_t ProseColumns(const Screen& screen) {
  return std::max(screen.MaxLineWidth(), kMinProseColumns) - 2;
}

}  // namespace decentd
