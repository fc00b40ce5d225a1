// Opens the conversation that a command means: the last one, or that of an id.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "tools/decentctl/asking/asking.h"

namespace decentd {

using ConversationOrExit = std::variant<EarlierConversation, ExitCode>;

// The error if the last conversation is with another council than that of the command.
std::optional<ExitCode> RefuseOtherCouncil(const Context& context, const LastConversation& last);

// Waits for the answer to the last question, if its round is open.
ConversationOrExit OpenLastConversation(Asking& asking);

// The proof of an id that the user has given to `flag`. Rejects "last", the round of any client.
// Waits for a round that is still running.
std::variant<SharedProof, ExitCode> FetchRoundOfFlag(Asking& asking, const char* flag,
                                                     const std::string& id);

// The last conversation with its checks, if it ends with the answer of this round.
std::optional<EarlierConversation> StoredCopyOf(const LastConversation& last, const RoundId& round);

// The printable beginning of the first question.
std::string TitleOf(const std::vector<ChatMessage>& messages);

}  // namespace decentd
