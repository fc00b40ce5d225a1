#include "node/llm/backends/scripted/scripted.h"

#include <map>
#include <mutex>
#include <utility>
#include <variant>

#include "node/llm/backends/metering.h"
#include "node/llm/backends/scripted/scripted_file.h"
#include "node/llm/timer_queue.h"

namespace decentd::llm {
namespace {

class ScriptPlayer final : public Backend {
 public:
  ScriptPlayer(std::string node, Script script)
      : node_(std::move(node)), script_(std::move(script)) {}

  ~ScriptPlayer() override {
    std::map<CallId, Pending> pending;
    {
      std::lock_guard lock(mutex_);
      pending.swap(pending_);
    }
    for (auto& [id, call] : pending) End(std::move(call.done), ShuttingDown());
  }

  void Complete(CallId id, ModelCall call, CallDone done) override {
    std::lock_guard lock(mutex_);
    pending_.emplace(id, Pending{std::move(call), std::move(done), Clock::now()});
    timers_.Post([this, id] { Play(id); });
  }

  void Cancel(CallId id) override {
    std::lock_guard lock(mutex_);
    auto pending = pending_.extract(id);
    if (!pending.empty()) End(std::move(pending.mapped().done), Cancelled());
  }

 private:
  struct Pending {
    ModelCall call;
    CallDone done;
    Clock::time_point start;
  };

  void End(CallDone done, CallResult result) {
    timers_.Post([done = std::move(done), result = std::move(result)] { done(result); });
  }

  // Runs on the thread of the timers.
  void Play(CallId id) {
    ModelCall call;
    Clock::time_point start;
    {
      std::lock_guard lock(mutex_);
      auto pending = pending_.find(id);
      if (pending == pending_.end()) return;
      call = pending->second.call;
      start = pending->second.start;
    }
    MeteredRequest metered;
    Coverage coverage = metered.Begin(call, UnlimitedRequest(call));
    if (auto* refusal = std::get_if<CallFailure>(&coverage)) return Finish(id, std::move(*refusal));
    if (std::holds_alternative<AwaitsMoney>(coverage)) {
      if (Clock::now() >= call.deadline) return Finish(id, NoMoneyInTime());
      timers_.Add(Clock::now() + kMoneyPoll, [this, id] { Play(id); });
      return;
    }
    ScriptedReply reply = script_.Reply(call, node_);
    Clock::time_point due = start + reply.delay;
    if (reply.never || due > call.deadline) {
      reply.result = TimedOut();
      due = call.deadline;
    }
    if (auto* completion = std::get_if<Completion>(&reply.result)) completion->model = "scripted";
    std::visit([](auto& result) { result.usage.cost_micro_usd = 0; }, reply.result);
    std::visit([&](const auto& result) { metered.End(result.usage); }, reply.result);
    if (due <= Clock::now()) {
      Finish(id, std::move(reply.result));
    } else {
      timers_.Add(due, [this, id, result = std::move(reply.result)] { Finish(id, result); });
    }
  }

  void Finish(CallId id, CallResult result) {
    CallDone done;
    {
      std::lock_guard lock(mutex_);
      auto pending = pending_.extract(id);
      if (pending.empty()) return;  // cancelled meanwhile
      done = std::move(pending.mapped().done);
    }
    done(std::move(result));
  }

  const std::string node_;
  const Script script_;
  std::mutex mutex_;
  std::map<CallId, Pending> pending_;
  TimerQueue timers_;  // last, because its thread uses the other members
};

}  // namespace

absl::StatusOr<std::shared_ptr<Backend>> MakeScripted(const ScriptedBackend& options,
                                                      const std::string& node) {
  auto script = Script::Read(options.file);
  if (!script.ok()) return script.status();
  return std::make_shared<ScriptPlayer>(node, *std::move(script));
}

}  // namespace decentd::llm
