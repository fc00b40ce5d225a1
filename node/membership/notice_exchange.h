// Stores the notices of the board, passes them on to the peers, and applies new addresses.
#pragma once

#include <spdlog/logger.h>

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "node/membership/notice_board.h"
#include "node/membership/seating.h"
#include "storage/store.h"

namespace decentd {

// The parts of a node that a change of its roster needs. They outlive their users.
struct ChangingNode {
  const Signer& identity;
  std::string roster_file;
  Store& store;
  NoticeBoard& notices;
  Seating& seats;
  spdlog::logger& logger;
};

// Not thread-safe.
class NoticeExchange {
 public:
  // Reads the stored notices.
  explicit NoticeExchange(ChangingNode node);

  // Signs a notice of this node, stores it, and sends it with the next Step.
  absl::Status Publish(NoticeKind kind, const Digest& cluster_id, std::string_view payload);
  // Gives this node these addresses, and publishes them even if the roster file is read-only.
  absl::Status MoveSelf(const std::vector<std::string>& addresses);
  // Publishes this node's addresses in `roster` if it has signed other ones, which would else
  // replace them at the peers. A failure is logged.
  void Announce(const Roster& roster);
  // Announces the addresses of a start, unless they are those that MoveSelf could not replace.
  void Resume();
  void Step(int64_t monotonic_ms);

 private:
  // Gives a member these addresses in all served rosters.
  absl::Status MoveInSeats(const PublicKey& member, const std::vector<std::string>& addresses);
  NoticePtr OwnAddresses() const;  // or null
  void Keep(const std::vector<ServedRoster>& served);
  void Send(const Roster& roster, const NoticeBoard::News& news, bool everything) const;

  const ChangingNode node_;
  NoticeBoard& board_;
  std::set<NoticeSlot> unstored_;
  int64_t next_repeat_ms_ = 0;
};

}  // namespace decentd
