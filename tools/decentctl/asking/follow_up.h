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
// Whether the command is in the foreground of standard error's terminal. Unlike IsRunByPerson, it
// holds with a pipe or --quiet too.
bool IsPersonPresent();
// False without a question if no person is present.
bool PersonAgrees(const Context& context, const std::string& question);
// The line before a question about this conversation. Empty if it has no doubt.
std::string NoticeOfDoubt(const EarlierConversation& earlier);
// The error if no person has confirmed a conversation that has a doubt.
ExitCode FailOfDoubt(const Context& context, const EarlierConversation& earlier);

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
