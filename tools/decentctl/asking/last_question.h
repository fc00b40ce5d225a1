// The record of a terminal's or a script's last question. It shows whether the stored conversation
// is the one that the user means. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/core/message.h"

namespace decentd {

// How an answer relates to the commands since its question.
struct AnswerStanding {
  // This terminal or script has asked for it, and has begun no other conversation since. Only then
  // is a choice of members a consent for its conversation.
  bool is_known = true;
  bool is_last = true;  // no question has begun since, not even a follow-up

  void operator&=(const AnswerStanding& other) {
    is_known &= other.is_known;
    is_last &= other.is_last;
  }
};

// For a question that can have had any members. No member has this name.
inline constexpr char kUnknownChoice[] = "some members";

struct LastQuestion {
  AnswerStanding stored{};         // of the answer that ends the stored conversation
  bool is_unanswered = false;      // a later question was ready to be sent, and has no answer
  std::optional<RoundId> round{};  // of that question, while it can still get one
  AnswerStanding of_round{};       // replaces `stored` when that answer arrives
  // The members of the last question without a stored answer, as --model reads them. Empty for the
  // whole council. A follow-up can be as private as that question.
  std::string choice{};
  std::string answered_choice{};  // the same for the answered last question
  // As QuestionOrigin::time: of the last question that has begun, and of the last one that has a
  // claim to the stored conversation. Zero if the record lacks them.
  uint64_t begun = 0, asked = 0;
};

// The question that a process asks. Commands can overlap, so each event comes with its origin.
struct QuestionOrigin {
  uint64_t time = 0;     // in nanoseconds: the command's start, and later its event kAddressed
  std::string choice{};  // as in LastQuestion
};

// One step of a question. Each question begins, and can end after any step.
struct QuestionEvent {
  enum class Kind : uint8_t {
    kBegun,      // before anything can fail
    kAddressed,  // its members are certain, and its answer will be stored
    kUnstored,   // its members are certain, but its answer will not be stored
    kSent,
    kFailed,  // its round will have no answer
    kAnswered,
    kStopped,
  };

  Kind kind;
  bool follows = false;            // it continues the stored conversation
  std::string choice{};            // as in LastQuestion
  std::optional<RoundId> round{};  // the last one that was sent; none for a review or findings
  std::string conversation{};      // after an answer or a stop, as for DecodeConversation
};

QuestionEvent AddressedEvent(const Query& query, bool follows);

// Whether a later question has a claim to the stored conversation. The event must not replace it.
bool IsLate(const LastQuestion& last, const QuestionEvent& event, const QuestionOrigin& origin);
LastQuestion AfterEvent(LastQuestion last, const QuestionEvent& event,
                        const QuestionOrigin& origin);

// `asker`: the session of the command's terminal, or empty. Another asker's answers are unknown.
// An empty or damaged record, as after a full disk, allows the least.
std::string EncodeLastQuestion(const LastQuestion& last, std::string_view asker);
LastQuestion DecodeLastQuestion(std::string_view bytes, std::string_view asker);

}  // namespace decentd
