// Delivers the events of rounds to the clients that watch them. Thread-safe. Callbacks run on the
// thread that publishes or subscribes, and may end their own subscription.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "absl/status/statusor.h"
#include "node/council/council.h"
#include "storage/store.h"

namespace decentd {

class Board {
 public:
  // The store must outlive this object.
  explicit Board(const Store& store) : store_(store) {}

  // REQUIRES: the event is durable. An event with a known seq is ignored.
  void Publish(const RoundId& round, const RoundEvent& event);
  // REQUIRES: the round is over. Later watchers get what the store has.
  void Forget(const RoundId& round);
  // As Council::Watch.
  absl::StatusOr<std::unique_ptr<Subscription>> Watch(
      const RoundId& round, uint64_t after_seq, std::function<void(const RoundEvent&)> on_event);

 private:
  struct Watcher;
  class Handle;
  struct Entry {
    std::vector<RoundEvent> events;
    std::vector<std::shared_ptr<Watcher>> watchers;
    bool over = false;
  };

  absl::StatusOr<std::vector<RoundEvent>> StoredEvents(const RoundId& round) const;
  void Remove(const RoundId& round, const Watcher* watcher);

  const Store& store_;
  std::mutex mutex_;
  std::map<RoundId, Entry> entries_;
  std::deque<RoundId> over_;  // finished rounds among the entries, oldest first
};

}  // namespace decentd
