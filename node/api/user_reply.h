// Reads a user's reply to the question about a held call. Pure.
//
// A list of refusals can never be complete: "no" has too many forms and languages. The reader
// therefore lists what may stand beside the code, and any other text approves nothing. An unknown
// client or word then costs the user one more question, but never runs a call.
#pragma once

#include <string>
#include <string_view>

namespace decentd {

// A message of the user without the texts that known clients add, such as reminders and open files.
std::string WithoutClientBlocks(std::string_view message);

// Whether Claude Code has written the beginning of this text in the user's role.
bool IsNoteOfClaudeCode(std::string_view text);

// The code in capital letters, if the user's own text consists of one code, words of assent and
// punctuation. Otherwise empty.
std::string CodeOfConsent(std::string_view own);

}  // namespace decentd
