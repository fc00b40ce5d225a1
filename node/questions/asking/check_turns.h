// A check's findings as turns of a conversation. A later question can refer to them. A later check
// leaves them out, because its members must answer without the judges' opinion. Pure, thread-safe.
//
// Models imitate earlier turns, so the findings end with their own digest. The digest proves no
// origin: only the round's proof does. tools/dashboard/proof has the same texts.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/core/message.h"

namespace decentd {

// The user's turn before the findings, if the user has only run a command or pressed a button.
inline constexpr char kAskForCheck[] = "Let the council check this answer.";

// Puts the heading before `body`, and the mark behind it. REQUIRES: `body` ends within emphasis.
std::string MarkedCheckFindings(std::string_view body);

// Clients trim texts and change line breaks, so white space does not count.
bool IsCheckFindings(std::string_view text);

// Removes the findings, and the user's messages that have triggered them.
void RemoveCheckTurns(std::vector<ChatMessage>& messages);

}  // namespace decentd
