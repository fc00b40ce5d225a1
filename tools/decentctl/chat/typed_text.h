// The text in the line editor, with what was pasted into it. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tools/decentctl/base/screen.h"

namespace decentd::chat {

inline constexpr std::string_view kStartOfPaste = "\x1b[200~", kEndOfPaste = "\x1b[201~";

// One message or command, as the editor shows it. Invariant: no placeholder contains another one.
class TypedText {
 public:
  const std::string& shown() const { return shown_; }
  // The editor reports each change. An empty text forgets where its beginning came from.
  void SetShown(std::string text);

  // Returns what the editor inserts for a paste: the text with plain line breaks, or a placeholder
  // if the whole would be taller than the screen. `is_at_start`: of the shown text.
  std::string Paste(std::string_view bytes, bool is_at_start, const Screen& screen);
  // The length of the placeholder with which this text ends, or 0.
  size_t PlaceholderAtEndOf(std::string_view text) const;

  // Whether it begins with a slash that the user has typed.
  bool IsCommand() const;
  // With each paste in the place of its placeholder.
  std::string Whole() const;

 private:
  std::string shown_;
  std::map<std::string, std::string> pastes_;  // by their placeholders
  std::vector<std::string> pasted_slashes_;  // the first two bytes of each such paste at the start
};

// Divides a terminal's input at each Enter, and omits empty lines. A paste and Alt-Enter end no
// line.
std::vector<std::string> LinesOfKeys(std::string_view keys);

// The rows that a text fills if the terminal wraps it.
size_t RowsOnScreen(std::string_view text, size_t columns);

}  // namespace decentd::chat
