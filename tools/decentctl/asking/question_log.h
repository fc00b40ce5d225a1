// The user's latest questions, without their text, and the rules by which `ask --continue` and
// `check` use a conversation without a confirmation (ADR 26). Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/core/message.h"
#include "node/questions/asking/choice.h"

namespace decentd {

// A process of one machine and boot. The order is that of their starts.
struct ProcessKey {
  uint64_t start = 0, pid = 0;
  auto operator<=>(const ProcessKey&) const = default;
};

// Where a command runs.
struct CommandOrigin {
  std::string session{};  // "SPACE-NUMBER", or empty if it is unknown
  ProcessKey parent{}, self{};
};

// The part of a session's name that identifies a machine, its boot and its container.
std::string_view SpaceOfSession(std::string_view session);

// An `ask`, a `review`, a `check --answer-file`, or a `check` that a person has confirmed.
struct NotedQuestion {
  uint64_t id = 0;
  CommandOrigin origin{};
  std::string council{};           // empty until the receivers are known
  MemberList receivers{};          // empty until they are known
  std::optional<RoundId> round{};  // a later command can fetch the answer from it
  std::optional<Digest> answer{};  // of the stored conversation, without its checks
  // A person has agreed to this conversation, so its parent no longer means an older one.
  bool is_confirmed = false;
  // Its options are valid, and cannot limit its members. So it is not private by itself.
  bool is_unrestricted = false;
};

using QuestionLog = std::vector<NotedQuestion>;  // the oldest one comes first
inline constexpr size_t kRecentQuestions = 250;

// The reason why a person must confirm a conversation.
enum class Doubt : uint8_t {
  kNone,
  kNoQuestion,
  kNoParent,
  kOtherParent,
  kNoAnswer,
  kNarrowerQuestion,
  kNarrowerBefore,    // in this session
  kNarrowerAnywhere,  // since the last confirmation
};

void AddQuestion(NotedQuestion question, QuestionLog& log);
// Stands for the questions of a lost log, in each session of the space. `noticed_by`: the first
// command after the loss. With an unknown origin, the result concerns only a person.
NotedQuestion LostQuestions(const CommandOrigin& noticed_by);
// Keeps the recent questions. An older one goes only if a later one causes the same doubts.
void DropRedundantQuestions(const std::function<bool(const NotedQuestion&)>& has_open_session,
                            QuestionLog& log);
// The questions that precede a command. `id`: of the command's own question, if it has one.
std::span<const NotedQuestion> QuestionsBefore(const QuestionLog& log, uint64_t id,
                                               const CommandOrigin& origin);

// A stored conversation that a command wants to use.
struct FoundAnswer {
  std::string council;
  Digest digest;  // as NotedQuestion::answer
  MemberList receivers;
};
Doubt DoubtAbout(const FoundAnswer& found, std::span<const NotedQuestion> earlier,
                 const CommandOrigin& origin);

// The kind of text that a command adds to a conversation. Addressed text has a choice of members.
enum class NewWords : uint8_t { kNoneOrAddressed, kOfScript, kOfPerson };
// An earlier question endangers only new words without a choice of members. A script means one of
// its own questions, but a person can come from another terminal.
Doubt DoubtThatRemains(Doubt doubt, NewWords words);

std::string EncodeQuestionLog(const QuestionLog& log);
// No value if the log is damaged.
std::optional<QuestionLog> DecodeQuestionLog(std::string_view bytes);

}  // namespace decentd
