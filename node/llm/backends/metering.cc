#include "node/llm/backends/metering.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"

namespace decentd::llm {

CallFailure NoMoneyInTime() {
  return Failure(AbstainReason::kOverBudget,
                 "other calls held the rest of its daily budget until the deadline; its operator "
                 "can raise 'spending' in node.yaml");
}

spending::Request UnlimitedRequest(const ModelCall& call) {
  if (call.meter == nullptr) return {};
  int64_t tokens = spending::PromptTokens(*call.conversation);
  tokens += spending::PromptTokens(call.system_prompt + call.note_on_day);
  const Phase phase = PhaseOf(call);
  for (const ChatMessage& message : call.conversation->messages) {
    for (const Image& image : message.images) tokens += call.meter->PictureTokens(phase, image);
  }
  if (!call.judge) return {phase, tokens};
  for (const BlockEnd& block : call.judge->blocks) {
    if (block.image != nullptr) tokens += call.meter->PictureTokens(phase, *block.image);
  }
  return {phase, tokens};
}

int64_t WrittenTokens(std::string_view text, const std::vector<ToolCall>& calls) {
  constexpr int64_t kGenerousFactor = 2;  // a model can write smaller tokens than its text suggests
  int64_t tokens = spending::PromptTokens(text);
  for (const ToolCall& call : calls) {
    tokens += spending::PromptTokens(call.name) + spending::PromptTokens(call.arguments);
  }
  return spending::kFrameTokens + kGenerousFactor * tokens;
}

Coverage MeteredRequest::Begin(const ModelCall& call, const spending::Request& request) {
  reserved_ = nullptr;
  is_open_ = true;
  if (call.meter == nullptr) return Covered{};
  auto begun = call.meter->Begin(request);
  if (!begun.ok()) {
    const bool is_silent = absl::IsDeadlineExceeded(begun.status());
    return Failure(is_silent ? AbstainReason::kModelTimedOut : AbstainReason::kOverBudget,
                   MessageOf(begun.status()));
  }
  reserved_ = *std::move(begun);
  if (reserved_ == nullptr) return AwaitsMoney{};
  return Covered{};
}

std::optional<uint64_t> MeteredRequest::token_limit() const {
  if (reserved_ == nullptr || !reserved_->binds()) return std::nullopt;
  return static_cast<uint64_t>(reserved_->reply_tokens());
}

void MeteredRequest::Abandon() {
  if (reserved_ != nullptr) reserved_->Abandon();
}

void MeteredRequest::OnStoppedStream() {
  if (reserved_ != nullptr) reserved_->OnStoppedStream();
}

void MeteredRequest::End(const Usage& reported, std::optional<int64_t> written) {
  is_open_ = has_broken_ = false;
  if (reserved_ == nullptr) return;
  reserved_->End(reported, written.value_or(reserved_->reply_tokens()));
  reserved_ = nullptr;
}

void MeteredRequest::EndBroken(int64_t written) {
  has_broken_ = std::exchange(is_open_, false);
  if (reserved_ == nullptr) return;
  const int64_t reserved = reserved_->reply_tokens();
  reserved_->EndBroken(reserved_->binds() ? reserved : std::max(written, reserved));
  reserved_ = nullptr;
}

}  // namespace decentd::llm
