// The one step from a model's raw reply to a usable one, for all backends. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "node/llm/backend.h"
#include "node/llm/output/citations.h"
#include "node/llm/output/thoughts.h"

namespace decentd::llm {

// kInvalid: the server's own check rejected the model's output.
enum class Ending : uint8_t { kWhole, kCut, kFiltered, kToolCall, kInvalid, kBroken };

// Reads the finish reasons of all providers, because gateways forward them.
Ending ReadEnding(const std::string& reason, Ending unknown = Ending::kBroken);

struct RawReply {
  std::string text{};             // can contain thoughts, calls and end markers
  std::vector<ToolCall> calls{};  // that the server has read
  Ending ending = Ending::kWhole;
  std::string reason{};  // the server's word for the ending
  std::string refusal{};
  bool has_thoughts = false;  // outside the text
  std::string model{};
  Usage usage{};
  uint64_t token_limit = 0;  // of the request; 0: unknown
  std::vector<Citation> citations{};
  bool thoughts_loop = false;  // those outside the text
  std::string thoughts{};      // outside the text, as far as a stream shows them
  // Replaces `text` for a solo's watcher. Empty unless the model has written commentary.
  std::string with_commentary{};
  bool template_opens_thought = false;  // as the latest whole reply with this setting has shown
  Writer writer{};
};

// For this reply, or for the drafts of this call. Only the client and the operator can request
// tags.
MarkupRules RulesOf(const ModelCall& call, const RawReply& reply);

// Whether the token limit has ended the reply within a thought that the prompt's template has
// opened. All its text is this thought.
bool IsCutThought(const RawReply& reply);

enum class ProblemKind : uint8_t {
  kRepeatable,     // repeat later; the status decides how often (backends/http/retries.h)
  kLoading,        // likewise; the server loads its model
  kFailedReply,    // repeat; each attempt costs tokens
  kWrongJson,      // likewise; the model may not know the schema that the client requested
  kWrongCall,      // the model called a tool in a way that the client does not allow
  kNoText,         // likewise; the reply has no text, perhaps because a form was requested
  kRejected,       // repeat immediately with a changed request
  kPromptTooLong,  // rejected, or read only in part
  kContentFilter,  // the server refuses this content
  kRefused,        // the server refuses this request for an unknown reason, perhaps its content
  kTokenLimit,     // the reply's token limit ended it before any answer
  kPermanent,
};

inline bool IsPassing(ProblemKind kind) {
  return kind == ProblemKind::kRepeatable || kind == ProblemKind::kLoading;
}

struct ReplyProblem {
  ProblemKind kind;
  std::string detail;  // for people, on one line
  AbstainCause cause = AbstainCause::kOther;
};

// Each step runs once: it removes the thought and the markers, reads and checks tool calls, applies
// `stop`, and extracts the requested JSON. A judgement keeps its thoughts, because the score parser
// can distinguish them from quotations.
// `doubted`: as for TakeRequestedJson.
std::variant<Completion, ReplyProblem> CleanReply(const ModelCall& call, RawReply reply,
                                                  std::string* doubted = nullptr);

// The result of a call that ends with this problem.
CallFailure FailureOf(ReplyProblem problem);

// For backends that make only one attempt, and whose operators can invent finish reasons.
CallResult CleanOnlyReply(const ModelCall& call, RawReply reply);

}  // namespace decentd::llm
