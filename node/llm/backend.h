// The interface for calls of a language model. Prompts, parsing and further attempts belong to its
// callers (answering.h, judging.h), so that they are the same for all backends.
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
#include "node/llm/models.h"

namespace decentd::llm {

using Clock = std::chrono::steady_clock;
using CallId = uint64_t;

// An answer as the judge sees it, without its author.
struct ShownAnswer {
  std::string id;  // a random label for the reply
  std::string text;
};

// After a label, the name of the list with an answer's reason and result. Prompts call the result a
// claim, because small models take "result" for that of their own judgement.
inline constexpr std::string_view kNotesSuffix = "_reason_and_claim";

inline constexpr double kJudgeTemperature = 0;

// A place in the text of a message where a block ends. Caches of providers compare whole blocks.
struct BlockEnd {
  size_t position = 0;
  const Image* image = nullptr;  // follows the block; in ModelCall::asked
  bool cache_mark = false;  // as in ChatMessage
  std::string role{};       // of the judged conversation's turn that ends here, or empty
};

// The content of a judge's prompt, for programs that do not use the prompt itself.
struct JudgeTask {
  std::string_view question;         // the whole conversation; in the prompt
  std::vector<ShownAnswer> answers;  // in the order in which they are shown
  std::vector<std::string> criteria;
  std::string schema;  // JSON schema of the reply, as JSON text
  bool without_form = false;  // request no form, because an earlier reply in this form was unusable
  std::vector<BlockEnd> blocks{};  // of the prompt's last message, ascending
};

struct ModelCall {
  RoundId round;
  std::shared_ptr<const Conversation> asked = std::make_shared<Conversation>();  // by the client
  // For the model: the client's conversation, or a judge's prompt.
  std::shared_ptr<const Conversation> conversation = asked;
  std::string system_prompt;       // the operator's, before the conversation
  std::string note_on_day{};       // the node's, after the system text; can be empty
  std::optional<JudgeTask> judge;  // absent: the call requests an answer
  // Requests the likelihood of this text as the model's reply, and no new reply.
  std::optional<std::string> likelihood_of;
  int64_t round_started_unix_ms = 0;  // queues prefer judgements, then older rounds
  Clock::time_point deadline;         // includes time in queues and all retries
  // The call ends with kFailing after this number of server failures, perhaps before the retry
  // time ends. 0: no such limit.
  uint32_t max_failures = 0;
  uint32_t max_replies = 3;  // of a server, until one is usable
  // Receives each failure after which the call continues, on the backend's thread. Can be empty.
  std::function<void(const Abstain&)> on_retry{};
  TextSoFar on_text{};
  bool solo = false, firm = false;  // as in AnswerRequest, but only with `on_text`
  // As in CallSchedule:
  bool background = false, local = false;
  std::string sponsor{};
  std::shared_ptr<spending::Meter> meter{};
};

// Whether the call belongs to the judging of answers.
inline bool IsJudgement(const ModelCall& call) {
  return call.judge.has_value() || call.likelihood_of.has_value();
}

// A complete reply, without thoughts and end markers.
struct Completion {
  std::string text;  // unchecked bytes, up to the backend's limit
  std::string model;
  std::string finish_reason;  // OpenAI's: "length" if the token limit cut the text
  Usage usage;                // of all attempts (usage.h); the caller measures elapsed_ms
  // Natural logarithms of the probabilities of the tokens of `likelihood_of`, then of its end.
  std::vector<double> log_probabilities{};
  std::vector<ToolCall> tool_calls{};
  Clock::duration queued{};  // its wait for other calls of this node
};

// The meaning of a failure for the next request. Backends have already retried temporary failures.
enum class FailureKind : uint8_t {
  kOther,          // the same request fails again, or no time is left
  kPromptTooLong,  // the server rejects its length, or read only a part of it
  kRefused,        // the server refuses the request; with kDeclined certainly for its content
  kFailing,        // the server failed `max_failures` times, perhaps because of the content
  kNoReply,        // the model's replies were broken
  kNoText,         // they were empty, perhaps because a form was requested
  kTokenLimit,     // the reply's token limit ended it before any text, mostly while thinking
  kNoLikelihood,   // this server cannot report the likelihood of a given text
};

struct CallFailure {
  Abstain abstain;
  FailureKind kind = FailureKind::kOther;
  Usage usage{};  // of all attempts, as far as the server reported it
};

using CallResult = std::variant<Completion, CallFailure>;
using CallDone = std::function<void(CallResult)>;

inline CallFailure Failure(AbstainReason reason, std::string detail) {
  return {{reason, std::move(detail)}};
}

// Thread-safe. The backend calls `done` exactly once, on its own thread and without a lock, so
// `done` may call Complete. The destructor ends all calls with kShuttingDown.
class Backend {
 public:
  virtual ~Backend() = default;
  // REQUIRES: an id not in use.
  virtual void Complete(CallId id, ModelCall call, CallDone done) = 0;
  // Ends the call asynchronously with kModelFailed. Ignores unknown ids.
  virtual void Cancel(CallId id) = 0;
  // As in Models. All ignore unknown ids.
  virtual void LimitRetries(CallId /*id*/) {}
  virtual bool IsQueued(CallId /*id*/) { return false; }
  virtual void Hold(CallId /*id*/) {}
  // The changes to requests that the model's server has rejected. One line for each change, such as
  // `gpt-5: temperature: omitted ("Unsupported value")`.
  virtual std::vector<std::string> adaptations() const { return {}; }
};

inline CallFailure Cancelled() {
  return Failure(AbstainReason::kCancelled, "the round no longer needs the reply");
}
inline CallFailure TimedOut() {
  return Failure(AbstainReason::kModelTimedOut, "the model did not reply in time");
}
inline CallFailure ShuttingDown() {
  return Failure(AbstainReason::kShuttingDown, "the node is shutting down");
}

}  // namespace decentd::llm
