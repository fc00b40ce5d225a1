// The newest notice of each slot, and the work that the links have caused. Links only change
// memory, so a flood costs at most one write and one forwarded copy for each slot and TakeNews.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/daemon/notice.h"

namespace decentd {

using NoticePtr = std::shared_ptr<const SignedNotice>;

// Thread-safe.
class NoticeBoard {
 public:
  struct News {
    std::set<NoticeSlot> changed{};
    std::set<std::pair<Digest, NodeIndex>> linked{};  // these peers need all notices of the roster
  };

  // From a link of `roster`. Returns false if an honest peer would not have sent these bytes.
  bool Receive(const Roster& roster, std::string bytes);
  void OnLink(const Roster& roster, NodeIndex peer);
  News TakeNews();

  // Keeps the notice if it is the newest of its slot. `is_news` is false for a stored one.
  void Offer(SignedNotice notice, bool is_news);
  void Erase(const NoticeSlot& slot);
  NoticePtr Find(const NoticeSlot& slot) const;  // or null
  std::vector<NoticePtr> All() const;            // ordered by slot

 private:
  mutable std::mutex mutex_;
  std::map<NoticeSlot, NoticePtr> notices_;
  News news_;
};

}  // namespace decentd
