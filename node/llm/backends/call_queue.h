// The calls of a backend that has its own thread. Other threads submit and cancel calls. The queue
// limits their number and ends them at their deadlines.
//
// Sponsors take turns, and a full queue drops a call of the sponsor that has the most. One member's
// flood thus delays another's call only until a running call ends. Among the calls of one sponsor,
// judgements go before answers, because they finish rounds. Calls of older rounds go before those
// of younger ones. All nodes then work on the same rounds at the same time, so that rounds finish
// one after another instead of each getting only a part of its answers.
//
// Other calls overtake the rows of tables, because a person can be waiting for them.
//
// A server that has recovered often never replies to its earlier requests, so a silent call gives
// its place to a waiting question. The call keeps running: a model that thinks is silent too, and a
// repeated request would be paid twice.
//
// A call that waits for money also holds back the later calls of its sponsor, or small ones could
// take each amount that becomes free.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "node/base/live_setting.h"
#include "node/base/text/text.h"
#include "node/llm/backend.h"
#include "node/llm/backends/metering.h"

namespace decentd::llm {

// Not time_point::min(), whose distance from the present overflows.
inline constexpr Clock::time_point kLongAgo{};

// Calls with lower values go first. The clocks of nodes differ by some milliseconds, so concurrent
// rounds count as equally old, and their ids decide.
inline auto QueueOrder(const ModelCall& call) {
  constexpr int64_t kConcurrentMs = 2'000;
  return std::tuple(!IsJudgement(call), call.round_started_unix_ms / kConcurrentMs, call.round);
}

// `Work` is the backend's state of a running call. Its destructor stops the work.
template <class Work>
class CallQueue {
 public:
  struct Limits {
    size_t running = 1;
    // In addition to running calls. Dropped calls abstain with kOverBudget.
    LiveSetting<uint32_t> waiting = 0;
  };
  struct Call {
    CallId id;
    ModelCall call;
    CallDone done;
    Work work{};
    Clock::time_point submitted = Clock::now();
    Clock::time_point not_before = kLongAgo;  // for waiting calls
    // The result if the deadline passes. Without it, the call has never run.
    std::optional<CallFailure> at_deadline{};
    bool started = false;
    Clock::duration queued{};  // until its first start
    std::optional<Usage> spent{};  // if set, the usage of the result, however the call ends
    bool limits_retries = false;   // see Backend::LimitRetries
    // The backend sets both while a request is open. Without `heard`, a call keeps its place.
    Clock::time_point sent{};
    std::optional<Clock::time_point> heard{};
    bool gave_way = false;
    bool awaits_money = false;
    bool has_paid = false;  // a request was covered; the backend sets it
  };
  using Calls = std::list<Call>;  // a call stays at its address until it ends

  // `wake` must cause a turn of the backend's thread. Any thread can call it, without a lock.
  // If `outlives` is true for a call that its deadline or Cancel ends, the call moves to late().
  CallQueue(const Limits& limits, std::function<void()> wake,
            std::function<bool(Call&)> outlives = nullptr)
      : limits_(limits), wake_(std::move(wake)), outlives_(std::move(outlives)) {}

  // For any thread:

  void Submit(CallId id, ModelCall call, CallDone done) {
    {
      std::lock_guard lock(mutex_);
      submitted_.push_back({id, std::move(call), std::move(done)});
      unstarted_.emplace(id, kLongAgo);
    }
    wake_();
  }
  void Cancel(CallId id) {
    {
      std::lock_guard lock(mutex_);
      cancelled_.push_back(id);
    }
    wake_();
  }
  void LimitRetries(CallId id) {
    {
      std::lock_guard lock(mutex_);
      limited_.insert(id);
    }
    wake_();
  }
  bool IsQueued(CallId id) {
    std::lock_guard lock(mutex_);
    return unstarted_.contains(id);
  }
  // Only once for each call, so that no client can delay it indefinitely.
  void Hold(CallId id) {
    std::lock_guard lock(mutex_);
    const auto call = unstarted_.find(id);
    if (call != unstarted_.end() && call->second == kLongAgo) call->second = Clock::now() + kHold;
  }
  void Stop() {
    {
      std::lock_guard lock(mutex_);
      stopping_ = true;
    }
    wake_();
  }

  // Only for the backend's thread:

  // Begins a turn: accepts new calls, and ends calls that are over budget, cancelled or late.
  // Returns false during shutdown, after all calls have ended.
  bool Turn() {
    Calls submitted;
    std::vector<CallId> cancelled;
    std::set<CallId> limited;
    bool stopping;
    {
      std::lock_guard lock(mutex_);
      submitted.swap(submitted_);
      cancelled.swap(cancelled_);
      limited.swap(limited_);
      stopping = stopping_;
    }
    while (!submitted.empty()) {
      const auto newest = submitted.begin();
      Queue(submitted, newest);
      for (auto call = waiting_.begin(); call != newest; ++call) HoldBack(*call, *newest);
      if (waiting_.size() + running_.size() > limits_.waiting + limits_.running) DropOne(*newest);
    }
    for (Calls* calls : {&waiting_, &running_}) {
      for (Call& call : *calls) call.limits_retries |= limited.contains(call.id);
    }
    for (const CallId id : cancelled) {
      // A failure of the server is news for the operator.
      EndIf([&](const Call& call) { return call.id == id; },
            [](Call& call) { return std::move(call.at_deadline).value_or(Cancelled()); });
    }
    const auto now = Clock::now();
    EndIf([&](const Call& call) { return call.call.deadline <= now; },
          [&](Call& call) { return Late(call); });
    if (stopping) {
      EndIf([](const Call&) { return true; }, [](Call&) { return ShuttingDown(); });
    }
    return !stopping;
  }

  // Moves the next call to running(). Returns null if no call can start.
  Call* StartNext() {
    const auto now = Clock::now();
    for (Call& call : running_) call.gave_way |= GivesWayAt(call) <= now;
    if (IsFull()) return nullptr;
    const auto row = NextInTurn(/*background=*/true, now);
    auto next = NextInTurn(/*background=*/false, now);
    if (row == waiting_.end()) {
      overtakes_ = 0;
    } else if (next == waiting_.end() ||
               (++overtakes_ > kMaxOvertakes && TurnOf(*row) <= TurnOf(*next))) {
      next = row;
      overtakes_ = 0;
    }
    if (next == waiting_.end()) return nullptr;
    if (!DequeueUnlessHeld(*next, now)) return StartNext();
    if (!next->started) next->queued = now - next->submitted;
    next->started = true;
    next->awaits_money = false;
    latest_start_[next->call.sponsor] = ++starts_;
    running_.splice(running_.end(), waiting_, next);
    return &running_.back();
  }

  // Moves a call back to the queue until `not_before`. REQUIRES: one of running().
  void PutBack(Call& call, Clock::time_point not_before) {
    call.not_before = not_before;
    call.gave_way = false;
    Queue(running_, Position(call));
  }
  // REQUIRES: one of running().
  void AwaitMoney(Call& call) {
    const auto position = Position(call);
    call.awaits_money = true;
    call.heard.reset();
    PutBack(call, Clock::now() + kMoneyPoll);
    for (auto later = std::next(position); later != waiting_.end(); ++later) HoldBack(call, *later);
  }
  // Their callbacks have run, and they take no place. The backend erases them.
  Calls& late() { return late_; }
  Calls& running() { return running_; }
  const Calls& running() const { return running_; }

  // Frees the call's place before its callback. REQUIRES: one of running().
  void End(const Call& call, CallResult result) {
    const auto found = Position(call);
    const CallDone done = std::move(found->done);
    if (call.spent) std::visit([&](auto& ended) { ended.usage = *call.spent; }, result);
    if (auto* completion = std::get_if<Completion>(&result)) completion->queued = call.queued;
    // The usual time follows a slow reply immediately, and fast ones gradually.
    if (call.heard && std::holds_alternative<Completion>(result)) {
      usual_ = std::max(Clock::now() - call.sent, usual_.value_or(Clock::duration()) * 9 / 10);
    }
    running_.erase(found);
    for (Call& other : waiting_) {
      if (other.awaits_money) other.not_before = kLongAgo;
    }
    done(std::move(result));
  }

  // Ends all calls for which `predicate` is true, with the results of `make_failure`.
  template <class Predicate, class MakeFailure>
  void EndIf(Predicate predicate, MakeFailure make_failure) {
    Calls ended;
    for (Calls* calls : {&waiting_, &running_}) {
      for (auto call = calls->begin(); call != calls->end();) {
        const auto next = std::next(call);
        if (predicate(*call)) ended.splice(ended.end(), *calls, call);
        call = next;
      }
    }
    while (!ended.empty()) {
      CallFailure failure = make_failure(ended.front());
      failure.usage = ended.front().spent.value_or(Usage{});
      const CallDone done = std::move(ended.front().done);
      Dequeue(ended.front());
      if (outlives_ && outlives_(ended.front())) {
        late_.splice(late_.end(), ended, ended.begin());
      } else {
        ended.pop_front();  // stops its work before the callback
      }
      done(failure);
    }
  }

  // The time of the next turn, at most `no_later`. Assumes that no call starts before
  // `first_start`.
  Clock::time_point NextTurn(Clock::time_point no_later,
                             Clock::time_point first_start = kLongAgo) const {
    for (const Calls* calls : {&waiting_, &running_}) {
      for (const Call& call : *calls) no_later = std::min(no_later, call.call.deadline);
    }
    for (const Call& call : running_) {
      no_later = std::min(no_later, std::max(GivesWayAt(call), first_start));
    }
    if (!IsFull()) {
      for (const Call& call : waiting_) {
        no_later = std::min(no_later, std::max(call.not_before, first_start));
      }
    }
    return no_later;
  }

 private:
  static constexpr int kMaxOvertakes = 4;  // then one row goes, so that a table cannot starve
  static constexpr Clock::duration kMinSilence = std::chrono::seconds(30);
  static constexpr Clock::duration kFirstSilence = std::chrono::seconds(60);  // the model loads
  static constexpr int kTimesUsual = 5;
  static constexpr Clock::duration kHold = std::chrono::seconds(3);

  bool IsFull() const {
    return std::cmp_greater_equal(std::ranges::count(running_, false, &Call::gave_way),
                                  limits_.running);
  }

  // A call that has paid can hold the sheet's money for which `earlier` waits, so it goes on.
  // So does one that other nodes await, whose queues can have another order.
  static void HoldBack(const Call& earlier, Call& later) {
    if (!earlier.awaits_money || later.has_paid || later.call.sponsor != earlier.call.sponsor ||
        later.call.background != earlier.call.background) {
      return;
    }
    if (later.call.meter != nullptr && later.call.meter->is_awaited()) return;
    later.awaits_money = true;
    later.not_before = earlier.not_before;
  }

  // Lower values go first: the sponsor with the fewest running calls, then with the oldest start.
  std::pair<std::ptrdiff_t, uint64_t> TurnOf(const Call& call) {
    const auto same_sponsor = [&](const Call& other) { return other.call.sponsor == call.call.sponsor; };
    return {std::ranges::count_if(running_, same_sponsor), latest_start_[call.call.sponsor]};
  }

  typename Calls::iterator NextInTurn(bool background, Clock::time_point now) {
    auto next = waiting_.end();
    for (auto call = waiting_.begin(); call != waiting_.end(); ++call) {
      if (call->not_before > now || call->call.background != background) continue;
      if (next != waiting_.end() && next->call.sponsor == call->call.sponsor) continue;
      if (next == waiting_.end() || TurnOf(*call) < TurnOf(*next)) next = call;
    }
    return next;
  }

  // Ends `newest`, unless another sponsor has more calls. That one loses its last waiting call.
  void DropOne(const Call& newest) {
    std::map<std::string, size_t> counts;
    for (const Calls* calls : {&waiting_, &running_}) {
      for (const Call& call : *calls) ++counts[call.call.sponsor];
    }
    const Call* dropped = &newest;
    for (auto call = waiting_.rbegin(); call != waiting_.rend(); ++call) {
      if (counts[call->call.sponsor] > counts[dropped->call.sponsor]) dropped = &*call;
    }
    EndIf([&](const Call& call) { return &call == dropped; },
          [&](Call&) {
            return Failure(AbstainReason::kOverBudget,
                           Concat("the queue of this node's model is full (limit ", limits_.waiting.Get(),
                                  ", limits.max_waiting_model_calls)"));
          });
  }

  Clock::time_point GivesWayAt(const Call& call) const {
    const auto is_question = [&](const Call& one) {
      return !one.started && !one.call.background && one.call.round != call.call.round;
    };
    if (!call.heard || call.gave_way || std::ranges::none_of(waiting_, is_question) || !IsFull()) {
      return Clock::time_point::max();
    }
    // The limit grows with the open requests, because the server can be silent from overload.
    const auto load = static_cast<int>(running_.size() / limits_.running);
    return *call.heard +
           load * (usual_ ? std::max(kMinSilence, kTimesUsual * *usual_) : kFirstSilence);
  }

  void Dequeue(const Call& call) {
    std::lock_guard lock(mutex_);
    unstarted_.erase(call.id);
  }

  bool DequeueUnlessHeld(Call& call, Clock::time_point now) {
    std::lock_guard lock(mutex_);
    const auto found = unstarted_.find(call.id);
    if (found != unstarted_.end() && found->second > now) {
      call.not_before = found->second;
      return false;
    }
    unstarted_.erase(call.id);
    return true;
  }

  typename Calls::iterator Position(const Call& call) {
    return std::find_if(running_.begin(), running_.end(),
                        [&](const Call& other) { return &other == &call; });
  }

  void Queue(Calls& from, typename Calls::iterator call) {
    const auto next = std::find_if(waiting_.begin(), waiting_.end(), [&](const Call& other) {
      return QueueOrder(call->call) < QueueOrder(other.call);
    });
    waiting_.splice(next, from, call);
  }

  CallFailure Late(Call& call) const {
    if (call.at_deadline.has_value()) return *std::move(call.at_deadline);
    if (call.awaits_money && (call.started || !IsFull())) return NoMoneyInTime();
    if (call.started) return TimedOut();
    const auto waited =
        std::chrono::duration_cast<std::chrono::seconds>(Clock::now() - call.submitted);
    return Failure(
        AbstainReason::kQueueTimedOut,
        Concat("waited ", waited.count(), " s in this node's queue for its model (concurrency ",
               limits_.running, "); raise concurrency if the model can serve more calls"));
  }

  const Limits limits_;
  const std::function<void()> wake_;
  const std::function<bool(Call&)> outlives_;

  std::mutex mutex_;
  Calls submitted_;
  std::vector<CallId> cancelled_;
  std::set<CallId> limited_;
  std::map<CallId, Clock::time_point> unstarted_;  // with the end of its hold
  bool stopping_ = false;

  // Only for the backend's thread.
  Calls waiting_, running_, late_;
  uint64_t starts_ = 0;
  std::map<std::string, uint64_t> latest_start_;  // a value of starts_, by sponsor
  int overtakes_ = 0;  // of the first waiting row
  std::optional<Clock::duration> usual_;
};

}  // namespace decentd::llm
