// The interface through which a backend reserves the cost of each request, before it sends it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/core/message.h"

namespace decentd::spending {

// A lower token limit would mostly pay for a cut reply.
inline constexpr int64_t kShortReplyTokens = 256;

// Of a probe (circuit_breaker.h). OpenAI accepts no lower limit.
inline constexpr int64_t kProbeReplyTokens = 16;

// The token limits that one request can carry. All of them include the model's thoughts.
struct ReplyRange {
  int64_t min = kShortReplyTokens;
  int64_t max = INT32_MAX;  // of the client, the settings and the model
  int64_t thoughts = 0;     // that the settings grant the model
  int64_t cut_at = 0;       // the limit that has cut this call's previous reply
  bool cut_by_budget = false;
};

// The factors by which one request can exceed the prices of its model, as with a longer cache.
struct Surcharge {
  double prompt = 1, completion = 1;
};

struct Request {
  Phase phase = Phase::kAnswer;
  int64_t prompt_tokens = 0;
  std::optional<ReplyRange> reply{};  // no value: the backend cannot limit the reply
  bool is_label = false;              // the answer is one of the client's labels, or a list of them
  Surcharge surcharge{};
  std::optional<int64_t> probe_prompt_tokens{};  // no value: the backend cannot send a probe
  bool has_cheaper_form = false;  // the backend tries it next, so a refusal leaves no trace
  // A client reads the reply while it arrives. After a cut, it begins anew or stays incomplete.
  bool is_read_live = false;
};

// The highest cost of one request, which the ledger holds. Without End, as after a crash,
// it counts as spent. It must end before its Spending.
class ReservedCost {
 public:
  virtual ~ReservedCost() = default;
  // Whether a limit counts the request. Its reply must then stay within reply_tokens. Otherwise,
  // they are only an estimate.
  virtual bool binds() const = 0;
  virtual bool binds_dollars() const = 0;
  virtual int64_t reply_tokens() const = 0;
  // The cost is that of a probe, which the backend must send instead of the request.
  virtual bool is_probe() const = 0;
  // Whether the budget can afford the whole amount for a stream that ends without its report.
  virtual bool may_close_stream() const = 0;
  // The call has ended, and the request continues only for its report. At most one call.
  virtual void Abandon() = 0;
  // The asker has cancelled the request, and its stream delivers events. It is thus not silent, and
  // no other request waits for its report. REQUIRES: after Abandon.
  virtual void OnStoppedStream() = 0;
  // Replaces the amount with the provider's report. If the report lacks a count, the prompt's
  // estimate and `reply_tokens` count. At most one call, which can wait for the disk.
  virtual void End(const Usage& reported, int64_t reply_tokens) = 0;
  // As End, for a request whose reply is missing or incomplete.
  virtual void EndBroken(int64_t reply_tokens) = 0;
};

// Of one round. Thread-safe.
class Meter {
 public:
  virtual ~Meter() = default;
  // Can wait for the disk. Returns null while only other calls block the request, so the
  // caller tries again later. After an error, the call ends, and the message is for the asker.
  // DEADLINE_EXCEEDED means that the model's server is silent.
  virtual absl::StatusOr<std::unique_ptr<ReservedCost>> Begin(const Request& request) = 0;
  // Whether another node with the same ledger has admitted the round, and awaits this call.
  virtual bool is_awaited() const { return false; }
  // Whether the asker has cancelled the round.
  virtual bool cancelled() const = 0;
  // The highest count that the model of this phase can bill.
  virtual int64_t PictureTokens(Phase phase, const Image& picture) const = 0;
};

inline constexpr int64_t kFrameTokens = 5;  // around a message, a tool or a call

// Counts that are rather too high, because they bound a request.
int64_t PromptTokens(std::string_view text);
int64_t PromptTokens(const Conversation& conversation);  // without its pictures

}  // namespace decentd::spending
