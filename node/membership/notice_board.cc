#include "node/membership/notice_board.h"

namespace decentd {

bool NoticeBoard::Receive(const Roster& roster, std::string_view bytes) {
  // A replay changes nothing, so it needs none of the expensive checks.
  if (const std::optional<SignedNotice> claimed = PeekNotice(bytes)) {
    if (!claimed->slot.BelongsTo(roster)) return false;
    const NoticePtr kept = Find(claimed->slot);
    if (kept && !claimed->Replaces(*kept)) return true;
  }
  absl::StatusOr<SignedNotice> notice = ReadNotice(bytes);
  if (!notice.ok()) return absl::IsUnimplemented(notice.status());
  if (!notice->slot.BelongsTo(roster)) return false;
  Offer(*std::move(notice), /*is_news=*/true);
  return true;
}

void NoticeBoard::OnLink(const Roster& roster, NodeIndex peer) {
  std::lock_guard lock(mutex_);
  news_.linked.emplace(roster.cluster_id(), peer);
}

NoticeBoard::News NoticeBoard::TakeNews(int64_t monotonic_ms) {
  std::lock_guard lock(mutex_);
  std::erase_if(held_until_ms_, [&](const auto& held) { return held.second <= monotonic_ms; });
  News news{.linked = std::exchange(news_.linked, {})};
  for (const auto& [slot, notice] : notices_) {
    if (held_until_ms_.contains(slot) || news_.changed.erase(slot) == 0) continue;
    news.changed.insert(slot);
    held_until_ms_[slot] = monotonic_ms + static_cast<int64_t>(notice->bytes.size() / kBytesPerMs);
  }
  return news;
}

void NoticeBoard::Offer(SignedNotice notice, bool is_news) {
  std::lock_guard lock(mutex_);
  NoticePtr& kept = notices_[notice.slot];
  if (kept && !notice.Replaces(*kept)) {
    // A peer can be faster than the store at a start.
    if (!is_news && notice.bytes == kept->bytes) news_.changed.erase(notice.slot);
    return;
  }
  if (is_news) news_.changed.insert(notice.slot);
  kept = std::make_shared<const SignedNotice>(std::move(notice));
}

void NoticeBoard::Erase(const NoticeSlot& slot) {
  std::lock_guard lock(mutex_);
  notices_.erase(slot);
  news_.changed.erase(slot);
}

NoticePtr NoticeBoard::Find(const NoticeSlot& slot) const {
  std::lock_guard lock(mutex_);
  const auto found = notices_.find(slot);
  return found == notices_.end() ? nullptr : found->second;
}

std::vector<NoticePtr> NoticeBoard::All() const {
  std::lock_guard lock(mutex_);
  std::vector<NoticePtr> all;
  all.reserve(notices_.size());
  for (const auto& [slot, notice] : notices_) all.push_back(notice);
  return all;
}

}  // namespace decentd
