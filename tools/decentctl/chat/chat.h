// One person's conversation with a council. It only connects the steps of `ask` and `check`, and
// has no rule of its own for receivers, costs or summaries.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/asking/connection.h"
#include "tools/decentctl/asking/print_result.h"
#include "tools/decentctl/asking/turn.h"
#include "tools/decentctl/base/user_text.h"
#include "tools/decentctl/chat/attachments.h"
#include "tools/decentctl/chat/readers.h"

namespace decentd::chat {

struct ChatOptions : OnlineOptions {
  MemberOptions chosen{};
  std::string system{};
  std::vector<std::string> files{};
  EncodingOption encoding{};
  Sampling sampling{};
  CostOptions cost{};
  std::string timeout = kDefaultTimeout;  // for each message
  bool wait_for_all = false, no_history = false;
  bool continues = false;
  std::optional<std::string> id{};
};

// Each function reports its own errors, and the chat goes on after them.
class Chat {
 public:
  Chat(const Context& context, ChatOptions options);
  ~Chat();
  Chat(const Chat&) = delete;
  Chat& operator=(const Chat&) = delete;

  // Finds the council, and opens the conversation that the options name. REQUIRES of all other
  // functions: it has returned kOk.
  ExitCode Open();

  // Names the members that read the next message.
  std::string Prompt() const { return label_ + ">"; }
  const Roster& roster() const;
  const Context& context() const { return context_; }
  void BeforeEachConsent(std::function<void()> save) { context_.save_typed_keys = std::move(save); }

  // False if the conversation lacks the message afterwards.
  bool Send(std::string text);

  // The commands. Their argument is trimmed, and can be empty. False if the command has not had
  // its usual effect.
  bool PickModel(const std::string& words);
  bool AttachFiles(const std::string& words);
  bool Check(const std::string& members);
  bool Explain(const std::string& words);
  bool Revise(const std::string& words);
  bool Accept(const std::string& words);
  bool Undo(const std::string& words);
  bool BeginAnew(const std::string& words);

  // Prints the command that resumes the conversation with the present prompt, if there is one.
  void AdviseToResume() const;

 private:
  struct Connection;
  // One step that /undo can take back.
  struct Change {
    std::string name;  // as in "Removed the check"
    StoredTurns before;
  };

  // Anew for each action, because the roster can change. Null after an error.
  Asking* Connect();
  Asking* ConnectToContinue();  // also null if the conversation was deleted meanwhile
  ExitCode Resume(Asking& asking);
  ExitCode Pick(const MemberOptions& words);
  ExitCode Attach(const std::string& path);
  InquiryRequest NewRequest() const;
  History history() const { return options_.no_history ? History::kWithoutText : History::kStored; }
  // The members that the gate would ask, or none for all of them.
  MemberList NextReaders(const Readers& readers) const;
  std::string LabelFor(const Readers& readers) const;
  void PrintResumingCommand(const EarlierConversation& conversation,
                            const std::string& flags) const;
  void Show(const AskedTurn& asked, Presentation how);
  void Advance(std::string change, std::optional<EarlierConversation> next);
  // Removes it from `changes_`. No value if the state before it is unknown.
  std::optional<Change> TakeLastChange();
  void SetConversation(std::optional<EarlierConversation> conversation);
  bool RequireAnswer() const;
  void Say(const std::string& text) const;
  bool Decline(const std::string& text) const;  // says it, and returns false
  std::optional<std::string> OwnCommandFor(std::string_view words) const;

  const Invocation::OwnCommands own_commands_;
  Context context_;  // after Open, it advises the chat's own commands
  ChatOptions options_;
  KeyLoader key_;
  std::unique_ptr<Connection> connection_;
  Readers readers_;
  std::string label_;
  std::optional<EarlierConversation> conversation_;
  std::deque<Change> changes_;  // of the conversation; the latest is last
  Attachments files_;
  std::optional<RoundId> latest_;    // the round of the conversation's last turn
  std::optional<RoundId> shown_;     // the round of the last summary
  std::optional<RoundId> proposal_;  // the second pass whose proposal that summary has shown
};

}  // namespace decentd::chat
