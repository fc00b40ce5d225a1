// The messages of the protocol as plain values (SPEC.md, sections 2 to 9). node/codec converts
// them to bytes. node/codec/fit_to_roster.cc lists the fields that older rosters lack.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "crypto/signer.h"
#include "node/core/ids.h"

namespace decentd {

enum class Kind : uint8_t {
  kQuery = 1,
  kSponsor = 2,
  kPropose = 3,
  kVotes = 4,
  kDecision = 5,
  kHeartbeat = 6
};

// The author of envelopes that clients sign. The client's key is in the Query.
inline constexpr uint32_t kClientAuthor = 0xFFFFFFFF;

struct Envelope {
  Kind kind = Kind::kVotes;
  uint32_t author = 0;
  std::string body;  // the signed bytes
  std::string signature;
};

// A call of a function that the client has offered. Only the client executes it.
struct ToolCall {
  std::string id;         // in conversations, to match the result; empty in answers
  std::string name;
  std::string arguments;  // a JSON object, as the model wrote it
};

inline constexpr std::string_view kImageTypes[] = {"image/png", "image/jpeg", "image/gif",
                                                   "image/webp"};

struct Image {
  std::string media_type;  // one of kImageTypes
  std::string bytes;
  uint32_t position = 0;  // the picture follows this number of bytes of the message's text
};

struct ChatMessage {
  std::string role;  // system, user, assistant or tool
  std::string content;
  std::vector<ToolCall> tool_calls{};  // of an assistant
  std::string tool_call_id{};          // of a tool: the call with this result
  bool cache_mark = false;             // providers may cache the conversation up to here
  std::vector<Image> images{};         // of a user or a tool; ascending by position
  std::string phase{};                 // of an assistant: one of kMessagePhases, or empty
};

inline constexpr std::string_view kMessagePhases[] = {"commentary", "final_answer"};

// Whether one judge's objection holds a call of a tool.
enum class Guard : uint8_t {
  kNone = 0,
  kAllJudges = 1,     // a missing or partial sheet holds the call too
  kPresentJudges = 2  // only an objection holds it
};

struct Tool {
  std::string name, description;
  std::string parameters;  // JSON schema of the arguments, or empty
  bool require_agreed = false;                 // a call is delivered only at the level "agreed"
  std::vector<std::string> prose_arguments{};  // equal calls may differ in these arguments
  bool always_judged = false;                  // also if `judges_optional`
  bool strict = false;                         // arguments must match `parameters`
  Guard guard = Guard::kNone;
};

enum class ToolUse : uint8_t { kAuto = 0, kNone = 1, kRequired = 2 };

struct ToolOffer {
  std::vector<Tool> tools{};
  ToolUse use = ToolUse::kAuto;
  bool one_call = false;  // at most one call in each answer
  std::vector<Tool> other_tools{};  // the client's tools that this step must not call
};

struct Sampling {
  std::optional<uint32_t> max_tokens;
  std::optional<double> temperature;
  std::optional<double> top_p;
  std::optional<int64_t> seed;
  std::vector<std::string> stop;
  std::string response_format;  // JSON text, or empty
  std::string reasoning_effort{};  // one of kReasoningEfforts, or empty
  std::string cache_key{};         // groups requests in a provider's cache
};

inline constexpr std::string_view kReasoningEfforts[] = {"none", "minimal", "low", "medium",
                                                         "high", "xhigh",   "max"};

// The client's request to a model, in no vendor's format.
struct Conversation {
  std::vector<ChatMessage> messages{};
  Sampling sampling{};
  ToolOffer offer{};
  bool review = false;  // the reply lists the faults of the last message (node/core/review.h)
};

struct Usage {  // empty: unknown
  std::optional<uint64_t> prompt_tokens, completion_tokens, cost_micro_usd, elapsed_ms;
  // Parts of the counts above, which cover all attempts:
  uint64_t cached_tokens = 0;                // read from the provider's cache
  uint64_t discarded_prompt_tokens = 0;      // of attempts without a usable reply
  uint64_t discarded_completion_tokens = 0;  // of the same attempts
};

enum class Severity : uint8_t { kMinor, kMajor, kCritical };

struct FindingPlace {
  std::string file{};   // empty in a text without files
  uint32_t line = 0;    // from 1; 0: no place
  std::string quote{};  // the material's text there
};

// A fault that a member reports in a review. Its texts have no control characters.
struct MemberFinding {
  Severity severity = Severity::kMinor;
  std::string text{};  // the fault and its remedy
  FindingPlace place{};
};

struct FindingScore {
  uint32_t points = 0;  // 0 to 20, for "this is a real fault"
  uint32_t claim = 0;   // equal within a sheet if one change settles both findings; 0 equals none
  std::string reason{};
  bool misplaced = false;  // the material lacks the finding's place
};

struct Answer {
  std::string text;
  std::string model;
  std::string finish_reason;
  Usage usage;
  std::vector<ToolCall> tool_calls{};
  std::vector<MemberFinding> findings{};
  uint32_t cut_findings = 0;  // those beyond limits::kMaxFindings
};

// The round that a second pass improves on.
struct Parent {
  RoundId round;
  std::string winner;   // its text, which competes with the new answers
  bool shared = false;  // enough members had the winner's result
  uint32_t prompt_version = 0;  // of the last message; 0 names the same text as 1
};

struct Query : Conversation {
  PublicKey client_key;
  uint32_t answer_soft_ms = 0, answer_hard_ms = 0;  // 0: the roster's
  uint32_t sheet_soft_ms = 0, sheet_hard_ms = 0;
  std::string nonce;
  int64_t expiry_unix_ms = 0;
  uint32_t committee = 0;  // members of each panel that take part; 0: all
  std::vector<Answer> candidates{};  // answers to score; only text and tool_calls are set
  bool wait_for_all = false;         // nodes wait for each connected member until the deadline
  bool judges_optional = false;      // enough equal answers decide without score sheets
  std::string policy{};              // of the asking side, such as "decent-auto"; empty by default
  uint32_t instruction_bytes = 0;    // this beginning of the first message is OpenAI's `instructions`
  bool judge_harm = false;  // judges get the instructions about harm, also without a tool call
  std::optional<Parent> parent{};
  std::vector<std::string> members{};  // the names of those that take part, ascending; empty: all
  bool local = false;  // only the twin of the only member runs the round (Roster::Twin)
};

struct Sponsor {
  RoundId round;
};

enum class AbstainReason : uint8_t {
  kModelFailed = 1,
  kModelTimedOut = 2,
  kReplyUnusable = 3,
  kOverBudget = 4,
  kNotConfigured = 5,
  kShuttingDown = 6,
  kQueueTimedOut = 7,  // no time was left after waiting in the node's queue
  kDeclined = 8,       // the model's server rejects the content
  kCancelled = 9       // the round no longer needs the reply; sent only with a Cancellation
};

// For metrics and programs, for example "timed_out".
constexpr std::string_view AbstainReasonName(AbstainReason reason) {
  switch (reason) {
    case AbstainReason::kModelTimedOut:
      return "timed_out";
    case AbstainReason::kReplyUnusable:
      return "unusable";
    case AbstainReason::kOverBudget:
      return "over_budget";
    case AbstainReason::kNotConfigured:
      return "not_configured";
    case AbstainReason::kShuttingDown:
      return "shutting_down";
    case AbstainReason::kQueueTimedOut:
      return "queue_timed_out";
    case AbstainReason::kDeclined:
      return "declined";
    case AbstainReason::kCancelled:
      return "cancelled";
    case AbstainReason::kModelFailed:
      break;
  }
  return "failed";
}

struct SheetEntry {
  NodeIndex author;
  std::vector<uint32_t> scores;  // milli-points, one for each criterion
  bool declined = false;         // the judge's server rejects this answer; all scores are 0
  std::string reason{};      // of the judge, for people; at most limits::kMaxReasonBytes
  bool partial = false;      // the judge has not read all of the answer or of the conversation
  bool same_result = false;  // as the answer of the judge's own member, in other words
  std::string claim{};       // the answer's result in the judge's words; at most kMaxClaimBytes
  std::optional<uint32_t> overall{};  // milli-points; if absent, the mean of `scores`
  std::vector<FindingScore> findings{};  // one for each finding of the answer
};

struct Sheet {
  Digest answers;                   // H(A)
  std::vector<SheetEntry> entries;  // ascending by author
  std::string scorer;
  Usage usage;
  std::optional<SheetEntry> parent_winner{};  // for the Query's `parent.winner`; `author` is 0
};

// Why a call has failed, for the programs that react to it. `Abstain::detail` is only for people.
enum class AbstainCause : uint8_t {
  // Properties of the question. Members sign them, and clients react to them.
  kOther = 0,
  kUnseenPicture,
  kTokenLimit,
  kContextLength,
  // Faults of the member's own setup. It signs kOther, and reports the fault with its health.
  kRejectedKey,
  kForbidden,  // for an unknown reason, which can be the key's rights
  kRegion,     // the provider refuses this machine's country or address
  kNoCredit,
  kUnknownModel,
  kWrongApi,  // the server lacks the route, or replies in another format
  kProxy,
  kUnreachable,
};

constexpr bool IsSetupFault(AbstainCause cause) { return cause > AbstainCause::kContextLength; }

// A client's signature of a round's id. It counts only if the key is that of the round's Query.
struct Cancellation {
  PublicKey client_key{};
  std::string signature{};
};
inline constexpr std::string_view kCancelKind = "cancel";  // in the signed bytes

struct Abstain {
  AbstainReason reason = AbstainReason::kModelFailed;
  std::string detail;
  Usage usage{};  // of the attempts that failed
  AbstainCause cause = AbstainCause::kOther;  // read it with CauseOf
  std::optional<Cancellation> cancellation{};
};

// Under rosters without Feature::kAbstainCause, these beginnings of `detail` name the cause.
inline constexpr std::string_view kPictureUnseen = "the model cannot see the picture";
inline constexpr std::string_view kTokenLimitReached = "the model reached ";
inline constexpr std::string_view kConversationTooLong =
    "the conversation is too long for the model";

inline AbstainCause CauseOf(const Abstain& abstain) {
  if (abstain.cause != AbstainCause::kOther) return abstain.cause;
  if (abstain.detail.starts_with(kPictureUnseen)) return AbstainCause::kUnseenPicture;
  if (abstain.detail.starts_with(kTokenLimitReached)) return AbstainCause::kTokenLimit;
  if (abstain.detail.starts_with(kConversationTooLong)) return AbstainCause::kContextLength;
  return AbstainCause::kOther;
}

// The position of the first message after the assistant's last one. These messages are new.
inline size_t LastStep(const std::vector<ChatMessage>& messages) {
  size_t first = messages.size();
  while (first > 0 && messages[first - 1].role != "assistant") --first;
  return first;
}

// Stands in a message in place of a part that the model does not receive.
inline constexpr char kMissingPart[] = "[A picture or file is missing here. You can only read text.]";

using Payload = std::variant<Answer, Sheet, Abstain>;

struct Propose {
  RoundId round;
  Phase phase = Phase::kAnswer;
  Payload payload;
  bool usable() const { return !std::holds_alternative<Abstain>(payload); }
  const Cancellation* cancellation() const {  // null unless the slot is cancelled
    const auto* abstain = std::get_if<Abstain>(&payload);
    return abstain != nullptr && abstain->cancellation ? &*abstain->cancellation : nullptr;
  }
};

// A set of binary values as a mask: 1 = {0}, 2 = {1}, 3 = {0, 1}.
using ValueMask = uint8_t;

namespace vote {
struct Enter {
  Phase phase;
};
struct Echo {
  Slot slot;
  Digest digest;
};
struct Est {
  Slot slot;
  uint32_t round;
  bool value;
};
struct Aux {
  Slot slot;
  uint32_t round;
  ValueMask values;
};
struct Hint {
  Slot slot;
  uint32_t round;
  bool value;
};
struct Decided {
  Slot slot;
  bool value;
};
}  // namespace vote
using Vote = std::variant<vote::Enter, vote::Echo, vote::Est, vote::Aux, vote::Hint, vote::Decided>;

// All votes of a node in a round after one batch of input.
struct Votes {
  RoundId round;
  uint64_t seq = 0;  // 0, 1, 2, ... for each author and round
  std::vector<Vote> votes;
};

enum class Closed : uint8_t { kNone = 0, kSoft = 1, kAbsent = 2, kHard = 3 };

struct Decision {
  RoundId round;
  std::string verdict;  // canonical bytes, node/core/verdict.h
  Closed closed_answers = Closed::kNone;
  Closed closed_sheets = Closed::kNone;
};

struct Heartbeat {
  uint64_t boot = 0;
  uint64_t counter = 0;
};

// Two envelopes of one author that no honest node would both sign.
struct Evidence {
  enum class Type : uint8_t { kProposals = 1, kVotes = 2, kEchoes = 3 } type = Type::kProposals;
  NodeIndex author;
  std::shared_ptr<const Envelope> first, second;
};

}  // namespace decentd
