// The newest notice of each slot, and the work that the links have caused. Links only change
// memory. A flood therefore costs only the writes and copies that TakeNews allows.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/membership/notice.h"

namespace decentd {

using NoticePtr = std::shared_ptr<const SignedNotice>;

// Thread-safe.
class NoticeBoard {
 public:
  static constexpr size_t kBytesPerMs = 4;

  struct News {
    std::set<NoticeSlot> changed{};
    std::set<std::pair<Digest, NodeIndex>> linked{};  // these peers need all notices of the roster
  };

  // From a link of `roster`. Returns false if an honest peer would not have sent these bytes.
  // Ignores an outdated notice without checking its signature.
  bool Receive(const Roster& roster, std::string_view bytes);
  void OnLink(const Roster& roster, NodeIndex peer);
  // Holds back a slot that has recently changed, so that it uses at most kBytesPerMs.
  News TakeNews(int64_t monotonic_ms);

  // Keeps the notice if it is the newest of its slot. `is_news` is false for a stored one.
  void Offer(SignedNotice notice, bool is_news);
  void Erase(const NoticeSlot& slot);
  NoticePtr Find(const NoticeSlot& slot) const;  // or null
  std::vector<NoticePtr> All() const;            // ordered by slot

 private:
  mutable std::mutex mutex_;
  std::map<NoticeSlot, NoticePtr> notices_;
  News news_;
  std::map<NoticeSlot, int64_t> held_until_ms_;
};

}  // namespace decentd
