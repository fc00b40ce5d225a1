// The answers of open rounds before they are judged. They exist only in memory, and only for
// clients that ask for them, because a faulty member's text bypasses the council here.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "node/council/answer_so_far.h"
#include "node/council/council.h"

namespace decentd {

// A SoloSoFar that owns its texts.
struct SoloState {
  std::string thoughts{}, error{};
  bool continues_if_stopped = false;
};

// The present state of one member's answer.
struct Draft {
  NodeIndex node;
  std::shared_ptr<const Answer> answer;     // never null; an empty one withdraws the draft
  bool complete = false;                    // the member has signed it
  std::shared_ptr<const SoloState> solo{};  // null unless a solo's model writes for a watcher
};

// Thread-safe. REQUIRES: a shared_ptr owns it.
class DraftBoard : public std::enable_shared_from_this<DraftBoard> {
 public:
  // A client will watch the round. Call it before the question is submitted.
  void Expect(const RoundId& round, const Query& query = {});
  // Expect calls `request` for each round that is not local. An empty function removes the owner's.
  using RequestDraft = std::function<void(const RoundId& round, const Query& query)>;
  void RequestWith(const void* owner, RequestDraft request);
  // Receives the whole text that one node's model has written so far. Empty unless the round is
  // expected, so that other calls of the model need no stream.
  TextSoFar Writer(const RoundId& round, NodeIndex self);
  // For each event of each round. `answer`: the one that the event announces, or null.
  void OnEvent(const RoundId& round, const RoundEvent& event, std::shared_ptr<const Answer> answer);

  // Calls `on_draft` with each present draft and each change. It must not block or use the board.
  std::unique_ptr<Subscription> Watch(const RoundId& round,
                                      std::function<void(const Draft&)> on_draft);

 private:
  class Handle;

  void Show(const RoundId& round, const Draft& draft);  // REQUIRES: mutex_ is held

  std::mutex requests_mutex_;  // locked before mutex_
  std::map<const void*, RequestDraft> requests_;
  std::mutex mutex_;
  std::deque<RoundId> expected_;                        // oldest first
  std::map<RoundId, std::map<NodeIndex, Draft>> open_;  // until the round's last event
  std::multimap<RoundId, const Handle*> watchers_;
};

}  // namespace decentd
