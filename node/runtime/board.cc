#include "node/runtime/board.h"

#include <algorithm>

#include "node/runtime/database/archive.h"
#include "node/runtime/round_event.h"

namespace decentd {
namespace {

// Clients often ask for the events right after the end of a round. Older events are in the store.
constexpr size_t kFinishedInMemory = 256;

}  // namespace

// The mutex is held while the callback runs, so that the destructor of the handle waits for it.
struct Board::Watcher {
  std::recursive_mutex mutex;
  bool alive = true;
  uint64_t seen = 0;
  std::function<void(const RoundEvent&)> on_event;

  void Notify(const RoundEvent& event) {
    std::lock_guard lock(mutex);
    if (!alive || event.seq <= seen) return;
    seen = event.seq;
    on_event(event);
  }
};

class Board::Handle : public Subscription {
 public:
  Handle(Board& board, RoundId round, std::shared_ptr<Watcher> watcher)
      : board_(board), round_(round), watcher_(std::move(watcher)) {}
  ~Handle() override {
    {
      std::lock_guard lock(watcher_->mutex);
      watcher_->alive = false;
    }
    board_.Remove(round_, watcher_.get());
  }

 private:
  Board& board_;
  const RoundId round_;
  const std::shared_ptr<Watcher> watcher_;
};

void Board::Publish(const RoundId& round, const RoundEvent& event) {
  std::vector<std::shared_ptr<Watcher>> watchers;
  {
    std::lock_guard lock(mutex_);
    Entry& entry = entries_[round];
    if (event.seq <= entry.events.size()) return;
    entry.events.push_back(event);
    watchers = entry.watchers;
    if (event.type == RoundEvent::Type::kGivenUp) {
      // The journal is deleted too. A record that is taken over later starts with new events.
      entries_.erase(round);
    } else if (event.last() && !entry.over) {
      entry.over = true;
      over_.push_back(round);
    }
    for (size_t i = over_.size(); i > kFinishedInMemory; --i) {
      auto it = entries_.find(over_.front());
      // A watched round stays in memory.
      if (it != entries_.end() && !it->second.watchers.empty()) {
        over_.push_back(over_.front());
      } else if (it != entries_.end()) {
        entries_.erase(it);
      }
      over_.pop_front();
    }
  }
  for (const auto& watcher : watchers) watcher->Notify(event);
}

void Board::Forget(const RoundId& round) {
  const std::lock_guard lock(mutex_);
  entries_.erase(round);
}

absl::StatusOr<std::unique_ptr<Subscription>> Board::Watch(
    const RoundId& round, uint64_t after_seq, std::function<void(const RoundEvent&)> on_event) {
  auto watcher = std::make_shared<Watcher>();
  watcher->seen = after_seq;
  watcher->on_event = std::move(on_event);
  // Locked until the watcher has the past events, so that a new event waits and the order is kept.
  std::unique_lock notifying(watcher->mutex);
  std::vector<RoundEvent> past;
  bool known = false;
  {
    std::lock_guard lock(mutex_);
    if (auto it = entries_.find(round); it != entries_.end()) {
      past = it->second.events;
      it->second.watchers.push_back(watcher);
      known = true;
    }
  }
  if (!known) {
    absl::StatusOr<std::vector<RoundEvent>> stored = StoredEvents(round);
    if (!stored.ok()) return stored.status();
    past = *std::move(stored);
  }
  for (const RoundEvent& event : past) watcher->Notify(event);
  notifying.unlock();
  return std::make_unique<Handle>(*this, round, std::move(watcher));
}

void Board::Remove(const RoundId& round, const Watcher* watcher) {
  std::lock_guard lock(mutex_);
  auto it = entries_.find(round);
  if (it == entries_.end()) return;
  std::erase_if(it->second.watchers, [&](const auto& held) { return held.get() == watcher; });
}

absl::StatusOr<std::vector<RoundEvent>> Board::StoredEvents(const RoundId& round) const {
  const absl::StatusOr<store::v1::RoundSummary> summary = archive::ReadSummary(store_, round);
  if (absl::IsNotFound(summary.status())) return archive::WhyNoRecord(store_, round);
  if (!summary.ok()) return summary.status();
  std::vector<RoundEvent> events;
  for (const store::v1::StoredEvent& stored : summary->events()) {
    events.push_back(ToRoundEvent(stored));
  }
  return events;
}

}  // namespace decentd
