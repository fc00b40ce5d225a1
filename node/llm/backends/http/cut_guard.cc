#include "node/llm/backends/http/cut_guard.h"

#include <mutex>
#include <random>
#include <set>
#include <utility>

#include "node/base/text/text.h"
#include "node/llm/output/clean_reply.h"
#include "node/llm/output/prompt_counts.h"
#include "node/llm/usage.h"

namespace decentd::llm {
namespace {

uint64_t TokensRead(const Usage& usage) { return KeptTokens(usage).prompt_tokens.value_or(0); }

CallFailure CutConversation(const Usage& usage) {
  CallFailure failure =
      FailureOf({ProblemKind::kPromptTooLong,
                 Concat("the model server read only ", TokensRead(usage),
                        " tokens of a longer prompt; raise the server's context length")});
  failure.usage = usage;
  return failure;
}

// A test that has ended in the queue has no usage.
Usage WithUsageOfTest(const Usage& usage, const Usage& test) {
  std::optional<Usage> sum = usage;
  if (test.prompt_tokens) AddUsage(Discarded(test), sum);
  return *sum;
}

class CutGuard final : public Backend {
 public:
  explicit CutGuard(std::shared_ptr<Backend> backend)
      : backend_(*backend), owner_(std::move(backend)) {}

  void Complete(CallId id, ModelCall call, CallDone done) override {
    if (IsJudgement(call)) return backend_.Complete(id, std::move(call), std::move(done));
    backend_.Complete(id, call, [this, id, call, done = std::move(done)](CallResult result) {
      auto* answer = std::get_if<Completion>(&result);
      if (answer == nullptr) return done(std::move(result));
      Check(id, call, std::move(*answer), done);
    });
  }
  void Cancel(CallId id) override { backend_.Cancel(id); }
  void LimitRetries(CallId id) override { backend_.LimitRetries(id); }
  // A test waits under the id of an answer that is already paid.
  bool IsQueued(CallId id) override {
    const bool is_queued = backend_.IsQueued(id);
    const std::lock_guard lock(mutex_);
    return is_queued && !tested_.contains(id);
  }
  void Hold(CallId id) override { backend_.Hold(id); }
  std::vector<std::string> adaptations() const override { return backend_.adaptations(); }

 private:
  void Check(CallId id, const ModelCall& call, Completion answer, const CallDone& done) {
    std::unique_lock lock(mutex_);
    const auto verdict = counts_.Check(*call.conversation, TokensRead(answer.usage));
    if (verdict == PromptCounts::Verdict::kNeedsTest) tested_.insert(id);
    lock.unlock();
    switch (verdict) {
      case PromptCounts::Verdict::kWhole:
        return done(std::move(answer));
      case PromptCounts::Verdict::kCut:
        return done(CutConversation(answer.usage));
      case PromptCounts::Verdict::kNeedsTest:
        break;
    }
    ModelCall test = TestOf(call, TokensRead(answer.usage));
    backend_.Complete(
        id, std::move(test),
        [this, id, asked = call.conversation, answer = std::move(answer),
         done](const CallResult& result) { done(AfterTest(id, *asked, answer, result)); });
    backend_.LimitRetries(id);
  }

  ModelCall TestOf(ModelCall call, uint64_t read) {
    const std::lock_guard lock(mutex_);
    call.conversation = call.asked = std::make_shared<Conversation>(
        counts_.Test(*call.conversation, read, std::random_device()()));
    call.on_text = nullptr;
    call.solo = call.firm = false;
    call.on_retry = nullptr;
    call.max_replies = 1;
    // The answer must still arrive in time if the test hangs.
    call.deadline -= (call.deadline - Clock::now()) / 2;
    return call;
  }

  CallResult AfterTest(CallId id, const Conversation& asked, Completion answer,
                       const CallResult& test) {
    const Usage usage = std::visit([](const auto& result) { return result.usage; }, test);
    const std::lock_guard lock(mutex_);
    tested_.erase(id);
    if (counts_.IsCutAfterTest(asked, TokensRead(answer.usage), TokensRead(usage))) {
      CallFailure failure = CutConversation(answer.usage);
      failure.usage = WithUsageOfTest(answer.usage, usage);
      return failure;
    }
    answer.usage = WithUsageOfTest(answer.usage, usage);
    return answer;
  }

  std::mutex mutex_;
  PromptCounts counts_;  // guarded by mutex_, like the next one
  std::set<CallId> tested_;
  Backend& backend_;  // still usable while its destructor ends the open calls
  const std::shared_ptr<Backend> owner_;
};

}  // namespace

std::shared_ptr<Backend> WithCutGuard(std::shared_ptr<Backend> backend) {
  return std::make_shared<CutGuard>(std::move(backend));
}

}  // namespace decentd::llm
