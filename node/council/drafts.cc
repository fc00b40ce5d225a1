#include "node/council/drafts.h"

#include <string>
#include <utility>

namespace decentd {
namespace {

// A round stays expected if its question is rejected, or if this node does not answer in it.
constexpr size_t kMaxExpectedRounds = 256;

Draft UnfinishedDraft(NodeIndex node, std::string_view text) {
  const auto answer = std::make_shared<Answer>();
  answer->text = text;
  return {node, answer};
}

}  // namespace

class DraftBoard::Handle final : public Subscription {
 public:
  Handle(std::shared_ptr<DraftBoard> board, const RoundId& round,
         std::function<void(const Draft&)> on_draft)
      : board_(std::move(board)), on_draft_(std::move(on_draft)) {
    const std::lock_guard lock(board_->mutex_);
    place_ = board_->watchers_.emplace(round, this);
    const auto drafts = board_->open_.find(round);
    if (drafts == board_->open_.end()) return;
    for (const auto& [node, draft] : drafts->second) Notify(draft);
  }
  ~Handle() override {
    const std::lock_guard lock(board_->mutex_);
    board_->watchers_.erase(place_);
  }

  void Notify(const Draft& draft) const { on_draft_(draft); }

 private:
  const std::shared_ptr<DraftBoard> board_;
  const std::function<void(const Draft&)> on_draft_;
  std::multimap<RoundId, const Handle*>::iterator place_;
};

void DraftBoard::RequestWith(const void* owner, RequestDraft request) {
  const std::lock_guard lock(requests_mutex_);
  requests_.erase(owner);
  if (request) requests_.emplace(owner, std::move(request));
}

void DraftBoard::Expect(const RoundId& round, const Query& query) {
  if (query.members.size() == 1) {
    const std::lock_guard lock(requests_mutex_);
    for (const auto& [owner, request] : requests_) request(round, query);
  }
  const std::lock_guard lock(mutex_);
  expected_.push_back(round);
  if (expected_.size() > kMaxExpectedRounds) expected_.pop_front();
}

std::function<void(std::string_view)> DraftBoard::Writer(const RoundId& round, NodeIndex self) {
  const std::lock_guard lock(mutex_);
  if (std::erase(expected_, round) == 0) return nullptr;
  open_.try_emplace(round);
  return [board = shared_from_this(), round, self](std::string_view text) {
    const std::lock_guard writing(board->mutex_);
    // The model can still write after the end of the round.
    if (board->open_.contains(round)) board->Show(round, UnfinishedDraft(self, text));
  };
}

void DraftBoard::OnEvent(const RoundId& round, const RoundEvent& event,
                         std::shared_ptr<const Answer> answer) {
  const std::lock_guard lock(mutex_);
  if (event.last()) open_.erase(round);
  if (event.type != RoundEvent::Type::kAnswerReceived) return;
  if (answer != nullptr) return Show(round, {*event.node, std::move(answer), /*complete=*/true});
  const auto drafts = open_.find(round);
  if (drafts != open_.end() && drafts->second.contains(*event.node)) {
    Show(round, UnfinishedDraft(*event.node, ""));  // the member abstains
  }
}

std::unique_ptr<Subscription> DraftBoard::Watch(const RoundId& round,
                                                std::function<void(const Draft&)> on_draft) {
  return std::make_unique<Handle>(shared_from_this(), round, std::move(on_draft));
}

void DraftBoard::Show(const RoundId& round, const Draft& draft) {
  open_[round].insert_or_assign(draft.node, draft);
  const auto [first, last] = watchers_.equal_range(round);
  for (auto watcher = first; watcher != last; ++watcher) watcher->second->Notify(draft);
}

}  // namespace decentd
