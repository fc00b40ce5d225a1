// Brings the members' drafts to the node at which a client watches their round. The watching node
// requests each draft before it sends the query, so the member normally knows in time that it must
// stream. A lost message costs only the draft, because the signed answer follows anyway.
//
// A member with rivals shares its draft only with own peers, because others could copy it.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "node/council/drafts.h"
#include "node/transport/link_options.h"

namespace decentd {

// Of one seat. Thread-safe. REQUIRES: a shared_ptr owns it.
class DraftRelay : public std::enable_shared_from_this<DraftRelay> {
 public:
  static constexpr std::string_view kStart = "solo\n";  // of each notice
  static constexpr size_t kMaxTextBytes = 128 << 10;    // of one update
  // Returns false if the peer has no link or a full queue.
  using Send = std::function<bool(NodeIndex peer, std::string notice, NoticeOrder order)>;

  // Whether the member is the only one of its round.
  enum class Role { kSolo, kRival };

  DraftRelay(std::shared_ptr<DraftBoard> board, const NodeSet& own_peers)
      : board_(std::move(board)), own_peers_(own_peers) {}

  // After it returns, the previous function is no longer called. Can be empty.
  void SendWith(Send send);
  // Returns false for a malformed notice.
  bool Receive(NodeIndex peer, std::string_view notice);

  // At the watching node. The board must expect the round, and receive each event afterwards.
  void Request(const RoundId& round, NodeIndex member, Role role);
  void OnEvent(const RoundId& round, const RoundEvent& event);

  // At a member. Extends `own`, which can be empty, to the peers that have asked.
  TextSoFar WithWatchers(const RoundId& round, Role role, TextSoFar own);

 private:
  struct Awaited {
    RoundId round;
    Role role;
    std::chrono::steady_clock::time_point since;
    std::string text{};
    SoloState solo{};
    bool has_update = false;
    int64_t updates = 0;  // that were shown
    TextSoFar show{};     // empty until the round runs here
  };
  // A peer's request, and the part of the draft that it has received.
  struct Watcher {
    RoundId round;
    std::string text{}, thoughts{};
  };

  bool Shares(NodeIndex peer, Role role) const {
    return role == Role::kSolo || own_peers_.Has(peer);
  }
  bool SendTo(NodeIndex peer, std::string notice, NoticeOrder order);
  void Update(NodeIndex peer, const AnswerSoFar& so_far, Watcher& watcher);
  static void Show(Awaited& awaited);

  const std::shared_ptr<DraftBoard> board_;
  const NodeSet own_peers_;
  std::mutex send_mutex_;
  Send send_;
  std::mutex mutex_;
  std::map<NodeIndex, std::deque<Awaited>> awaited_;  // from each member, oldest first
  std::map<NodeIndex, std::deque<Watcher>> wanted_;   // by each peer, oldest first
};

}  // namespace decentd
