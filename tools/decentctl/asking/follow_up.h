// Turns a question into the follow-up of a stored conversation, for its receivers only.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "absl/time/time.h"
#include "tools/decentctl/asking/asking.h"
#include "tools/decentctl/asking/last_conversation.h"
#include "tools/decentctl/asking/query_options.h"

namespace decentd {

using ConversationOrExit = std::variant<EarlierConversation, ExitCode>;

// As FetchRound, for an id that the user has given to `flag`. Rejects "last".
std::variant<Answered, ExitCode> FetchRoundOfFlag(const Context& context, OnlineSetup& setup,
                                                  const char* flag, const std::string& id);
// Waits for the answer to the last question, if its round is open. Errors go to the context.
ConversationOrExit ConversationOfTerminal(const Context& context, OnlineSetup& setup,
                                          const LastConversation& last, absl::Time deadline);
// The printable beginning of the first question.
std::string TitleOf(const std::vector<ChatMessage>& messages);
// False if a script or a job in the background runs the command.
bool IsRunByPerson(const AskOptions& options);
// False without a question if a script or a job in the background runs the command.
bool UserConsents(const Context& context, const AskOptions& options, const std::string& question);
// The same for further members of this conversation. After a typed command, a pipe or --quiet does
// not prevent the question.
bool UserAddsMembers(const Context& context, const AskOptions& options,
                     const EarlierConversation& earlier, const std::string& question);
// Call it if the last question has no answer. The user may mean this missing answer, so a terminal
// asks before an older one costs money. A script's follow-up gets a warning. A script's check
// fails, because its consent is meant for another text. `title`: of the older conversation.
ExitCode ConfirmOlderAnswer(const Context& context, const AskOptions& options,
                            const std::string& title);

// Applies --continue or --continue-from. Errors go to the context. REQUIRES: the query has the
// options' model and choice.
ExitCode FollowConversation(const Context& context, const AskOptions& options, OnlineSetup& setup,
                            absl::Time deadline, InquiryRequest& query);

// Makes a review the last conversation. `messages`: the material, and the findings as the
// assistant's reply. Its receivers are those that all `rounds` have.
void RememberReview(const Context& context, const AskOptions& options,
                    const std::vector<ChatMessage>& messages,
                    const std::vector<SharedProof>& rounds);

// A further line for a consent that would take a local conversation to other nodes, or empty.
std::string NoteOnOperators(const Audience& receivers);

}  // namespace decentd
