// The interface of the node's answering and judging models. Calls are asynchronous.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/core/message.h"
#include "node/council/answer_so_far.h"

namespace decentd {
namespace spending {
class Meter;
}

// The order and the time limit of calls.
struct CallSchedule {
  // Calls of older rounds go first. All nodes use nearly the same order, so that concurrent rounds
  // finish one after another instead of each getting a part of its answers.
  int64_t round_started_unix_ms = 0;
  // From the request on. Soon afterwards, the phase ends without this node.
  std::chrono::milliseconds time_limit{120'000};
  bool background = false;  // a row of a table, for which no person waits
  std::string sponsor{};    // sponsors take turns at a model
  std::shared_ptr<spending::Meter> meter{};  // null: the requests are not counted
  bool local = false;  // peers must not read the call's errors, which can quote its text
};

struct AnswerRequest {
  RoundId round;
  std::shared_ptr<const Conversation> conversation;
  CallSchedule schedule{};
  TextSoFar on_text{};  // set if somebody watches; a backend can ignore it
  bool solo = false;    // the query, or the council, has only this member
  // The solo's watcher cannot take text back. Each text for `on_text` therefore continues the
  // previous one, and so does the answer.
  bool firm = false;
  std::string user_day{};  // if the query states it (node/questions/asking/days.h)
};

struct CandidateAnswer {
  NodeIndex author;  // never shown to the model
  Digest digest;     // of the slot
  std::string text;
  std::vector<ToolCall> tool_calls{};
  std::vector<MemberFinding> findings{};
};

struct JudgeRequest {
  RoundId round;
  std::shared_ptr<const Conversation> conversation;
  std::vector<CandidateAnswer> answers;  // ascending by author, never empty
  std::vector<std::string> criteria;
  CallSchedule schedule{};
  // The answer of the judge's own member, if it is known.
  std::optional<CandidateAnswer> own{};
  // If more answers than this have a property, an honest one has it. 0 for the client's candidates.
  size_t max_faulty_answers = 0;
  bool overall = false;  // the roster's sheets have this score
  bool harm = false;     // the answers are actions, also without tools
  std::string user_day{};     // as in AnswerRequest
  std::string signing_day{};  // in UTC; empty: unknown
};

// Scores for all candidates of the request, in the same order.
struct Judgement {
  std::vector<SheetEntry> entries;
  std::string scorer;  // "model prompt-version"
  Usage usage;
  bool shortened = false;  // the prompt was too long, so the judge needed several requests
};

// The error of each model's latest request, on one line. Empty after a success.
struct ModelErrors {
  std::string answer{}, judge{};
  AbstainCause answer_cause = AbstainCause::kOther, judge_cause = AbstainCause::kOther;
  bool answer_is_local = false, judge_is_local = false;  // as in CallSchedule
  friend bool operator==(const ModelErrors&, const ModelErrors&) = default;
};

// False if the abstention is about the question or the node, and not about a model that fails.
inline bool IsModelError(const Abstain& abstain) {
  using enum AbstainReason;
  const AbstainReason reason = abstain.reason;
  const AbstainCause cause = CauseOf(abstain);
  return (reason == kModelFailed || reason == kModelTimedOut || reason == kReplyUnusable) &&
         (cause == AbstainCause::kOther || IsSetupFault(cause));
}

using AnswerDone = std::function<void(std::variant<Answer, Abstain>)>;
using JudgeDone = std::function<void(std::variant<Judgement, Abstain>)>;

// Thread-safe. Each callback runs exactly once on another thread. After a failure, cancellation or
// shutdown, it receives an Abstain with the reason.
class Models {
 public:
  virtual ~Models() = default;
  virtual void Answer(AnswerRequest request, AnswerDone done) = 0;
  virtual void Judge(JudgeRequest request, JudgeDone done) = 0;
  // Announces an answer that Judge will receive later. Methods that judge each answer separately
  // start immediately, and keep the result for Judge.
  virtual void PrepareJudge(JudgeRequest one_answer) = 0;
  // Cancels the calls of a round and deletes its prepared judgements.
  virtual void Cancel(const RoundId& round) = 0;
  // The other members suffice for this phase, so a call ends if its provider has failed twice.
  virtual void LimitRetries(const RoundId& /*round*/, Phase /*phase*/) {}
  // Whether the round's call for an answer waits for its first turn.
  virtual bool IsQueued(const RoundId& /*round*/) { return false; }
  // As Council::HoldCall.
  virtual void Hold(const RoundId& /*round*/) {}
  // The changes to requests that the models' servers have rejected. One line for each, for people.
  virtual std::vector<std::string> adaptations() const { return {}; }
  virtual ModelErrors errors() const { return {}; }
};

}  // namespace decentd
