// Stores the notices of the board, passes them on to the peers, and applies new addresses.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "node/daemon/notice_board.h"
#include "node/daemon/seats.h"

namespace decentd {

// Not thread-safe. The arguments outlive the object. REQUIRES: environment.notices is set.
class NoticeExchange {
 public:
  // Reads the stored notices.
  NoticeExchange(const SeatEnvironment& environment, Seats& seats);

  // Signs a notice of this node, stores it, and sends it with the next Step.
  absl::Status Publish(NoticeKind kind, const Digest& cluster_id, std::string_view payload);
  // Gives a member these addresses in the roster file and in all served rosters.
  absl::Status Move(const PublicKey& member, const std::vector<std::string>& addresses);
  void Step(int64_t monotonic_ms);

 private:
  void Keep(const std::vector<Seats::Served>& served);
  void Send(const Seats::Served& served, const NoticeBoard::News& news, bool everything) const;

  const SeatEnvironment& environment_;
  Seats& seats_;
  NoticeBoard& board_;
  std::set<NoticeSlot> unstored_;
  int64_t next_repeat_ms_ = 0;
};

}  // namespace decentd
