#include "node/council/drafts.h"

#include <algorithm>
#include <string>
#include <utility>

namespace decentd {
namespace {

// A round stays expected if its question is rejected.
constexpr size_t kMaxExpectedRounds = 256;

Draft UnfinishedDraft(NodeIndex node, const AnswerSoFar& so_far) {
  const auto answer = std::make_shared<Answer>();
  answer->text = so_far.text;
  Draft draft{node, answer};
  if (const std::optional<SoloSoFar>& solo = so_far.solo) {
    draft.solo = std::make_shared<SoloState>(SoloState{
        std::string(solo->thoughts), std::string(solo->error), solo->continues_if_stopped});
  }
  return draft;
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
  if (!query.local) {
    const std::lock_guard lock(requests_mutex_);
    for (const auto& [owner, request] : requests_) request(round, query);
  }
  const std::lock_guard lock(mutex_);
  expected_.push_back(round);
  if (expected_.size() > kMaxExpectedRounds) expected_.pop_front();
}

TextSoFar DraftBoard::Writer(const RoundId& round, NodeIndex self) {
  const std::lock_guard lock(mutex_);
  if (std::ranges::count(expected_, round) == 0) return nullptr;
  open_.try_emplace(round);
  return [board = shared_from_this(), round, self](const AnswerSoFar& so_far) {
    const std::lock_guard writing(board->mutex_);
    // The model can still write after the end of the round.
    if (board->open_.contains(round)) board->Show(round, UnfinishedDraft(self, so_far));
  };
}

void DraftBoard::OnEvent(const RoundId& round, const RoundEvent& event,
                         std::shared_ptr<const Answer> answer) {
  const std::lock_guard lock(mutex_);
  if (event.last()) {
    open_.erase(round);
    std::erase(expected_, round);
  }
  if (event.type != RoundEvent::Type::kAnswerReceived) return;
  const auto drafts = open_.find(round);
  const bool has_draft = drafts != open_.end() && drafts->second.contains(*event.node);
  if (answer == nullptr) {  // the member abstains
    if (has_draft) Show(round, UnfinishedDraft(*event.node, {}));
    return;
  }
  Draft draft{*event.node, std::move(answer), /*complete=*/true};
  if (const auto solo = has_draft ? drafts->second.at(draft.node).solo : nullptr) {
    draft.solo = std::make_shared<SoloState>(SoloState{solo->thoughts});
  }
  Show(round, draft);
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
