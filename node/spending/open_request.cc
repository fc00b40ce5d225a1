#include "node/spending/open_request.h"

#include <utility>

#include "node/core/check.h"
#include "node/spending/queued_calls.h"
#include "node/spending/stored_replies.h"

namespace decentd::spending {
namespace {

// Many late requests miss their round only by a moment. The others can stay silent for minutes.
constexpr int64_t kAwaitedLateMs = 5'000;

int64_t WrittenTokens(const Usage& reported, int64_t estimate) {
  return reported.completion_tokens ? Countable(*reported.completion_tokens) : estimate;
}

}  // namespace

Spending::OpenRequest::~OpenRequest() {
  if (!ended_ && terms_.binds) Settle(Ending::kClosed, {}, terms_.reply_tokens);
}

bool Spending::OpenRequest::IsAwaited(int64_t now_unix_ms) const {
  if (is_probe()) return false;          // it is probably silent, and holds almost no money
  if (is_stopped_stream_) return false;  // a long answer needs minutes
  return !late_since_ms_ || now_unix_ms - *late_since_ms_ < kAwaitedLateMs;
}

void Spending::OpenRequest::Abandon() {
  Require(terms_.binds && !ended_ && !late_since_ms_, "only a running request becomes late");
  const std::lock_guard lock(spending_.mutex_);
  late_since_ms_ = spending_.options_.now_unix_ms();
  if (is_probe()) return;
  spending_.BreakerOf(terms_.request.phase, terms_.row.second).OnLate(terms_.amount);
}

void Spending::OpenRequest::OnStoppedStream() {
  Require(late_since_ms_.has_value(), "only an abandoned request is a stopped stream");
  if (is_stopped_stream_ || is_probe()) return;
  const std::lock_guard lock(spending_.mutex_);
  is_stopped_stream_ = true;
  CircuitBreaker& breaker = spending_.BreakerOf(terms_.request.phase, terms_.row.second);
  breaker.OnLateEnd(terms_.amount, /*is_lost=*/false);
  breaker.OnProbeReply();
}

void Spending::OpenRequest::End(const Usage& reported, int64_t reply_tokens) {
  const bool has_run = WrittenTokens(reported, reply_tokens) > 0 || reported.prompt_tokens > 0U;
  Finish(has_run ? Ending::kReply : Ending::kError, reported, reply_tokens);
}

void Spending::OpenRequest::EndBroken(int64_t reply_tokens) {
  Finish(Ending::kBroken, {}, reply_tokens);
}

void Spending::OpenRequest::Finish(Ending ending, const Usage& reported, int64_t reply_tokens) {
  Require(!std::exchange(ended_, true), "a request ends once");
  const int64_t written = WrittenTokens(reported, reply_tokens);
  if (terms_.binds && !is_probe() && written > 0) WriteNotes(written);
  Settle(ending, reported, reply_tokens);
  spending_.WriteChanges(terms_.row.first);
}

void Spending::OpenRequest::WriteNotes(int64_t written) const {
  Ledger& ledger = spending_.ledger_;
  const std::string& node = spending_.node();
  const auto& [page, payer] = terms_.row;
  const Request& request = terms_.request;
  const bool cut = IsCutAt(written), is_shared = !terms_.round.empty();
  if (is_shared) ledger.AddNotes(page, terms_.round, {NoteOfEnd(node, request.phase, cut)});
  if (request.phase != Phase::kAnswer) return;
  if (!cut) return StoredReplies{ledger, node}.Add(page, payer, request.is_label, written);
  if (is_shared && !late_since_ms_ && reply_tokens() < request.reply->max) {
    QueuedCalls{ledger, page}.Add(terms_.round, node, {.replies = terms_.amount},
                                  spending_.options_.now_unix_ms());
  }
}

// A request counts for the day on which it began.
void Spending::OpenRequest::Settle(Ending ending, const Usage& usage, int64_t reply_tokens) {
  const Request& request = terms_.request;
  const std::lock_guard lock(spending_.mutex_);
  spending_.running_.erase(this);
  Tariff& tariff = spending_.options_.tariffs[static_cast<size_t>(request.phase)];
  Row& change = spending_.unwritten_[terms_.row];
  change.estimated -= terms_.amount;
  const std::optional<Amount> reported = tariff.Learn(usage);
  if (reported) {
    change.reported += *reported;
  } else {
    Amount estimate = Amount{.calls = 1} + tariff.Of(request, reply_tokens);
    if (usage.cost_micro_usd) estimate.micro_usd = Countable(*usage.cost_micro_usd);
    change.estimated += estimate;
  }
  if (!terms_.binds) return;
  InformBreaker(ending);
  const int64_t written = WrittenTokens(usage, reply_tokens);
  if (is_probe() || written == 0) return;
  ReplyHistory& history = spending_.histories_[terms_.row.second];
  if (!IsCutAt(written)) history.Add(request, terms_.known_tokens, written);
  // A broken or closed request counts with its whole limit, although no limit has cut it.
  if (request.is_read_live && ending == Ending::kReply && !late_since_ms_) {
    history.AddLiveReply(IsCutAt(written) && written < request.reply->max ? written : 0);
  }
}

void Spending::OpenRequest::InformBreaker(Ending ending) {
  CircuitBreaker& breaker = spending_.BreakerOf(terms_.request.phase, terms_.row.second);
  const bool is_lost = ending == Ending::kBroken || ending == Ending::kClosed;
  if (is_probe()) {
    if (is_lost) return breaker.OnProbeLost();
    // Some servers reject such a low token limit, which is a reply too.
    return breaker.OnProbeReply();
  }
  if (late_since_ms_ && !is_stopped_stream_) {
    breaker.OnLateEnd(terms_.amount, is_lost);
  } else if (ending == Ending::kBroken) {
    breaker.OnBroken(terms_.amount);
  }
  if (ending == Ending::kReply) breaker.OnReply();
}

}  // namespace decentd::spending
