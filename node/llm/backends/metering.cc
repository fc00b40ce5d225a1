#include "node/llm/backends/metering.h"

#include <algorithm>
#include <utility>

#include "node/text/text.h"

namespace decentd::llm {

CallFailure NoMoneyInTime() {
  return Failure(AbstainReason::kOverBudget,
                 "other calls held the rest of its daily budget until the deadline; its operator "
                 "can raise 'spending' in node.yaml");
}

spending::Request UnlimitedRequest(const ModelCall& call) {
  if (call.meter == nullptr) return {};
  int64_t tokens = spending::PromptTokens(*call.conversation);
  tokens += spending::PromptTokens(call.system_prompt);
  if (call.judge) {
    tokens +=
        spending::kPictureTokens * std::ranges::count_if(call.judge->blocks, &BlockEnd::image);
  }
  return {IsJudgement(call) ? Phase::kSheet : Phase::kAnswer, tokens};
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
  cover_ = nullptr;
  if (call.meter == nullptr) return Covered{};
  auto begun = call.meter->Begin(request);
  if (!begun.ok()) return Failure(AbstainReason::kOverBudget, MessageOf(begun.status()));
  cover_ = *std::move(begun);
  if (cover_ == nullptr) return AwaitsMoney{};
  return Covered{};
}

std::optional<uint64_t> MeteredRequest::token_limit() const {
  if (cover_ == nullptr || !cover_->binds()) return std::nullopt;
  return static_cast<uint64_t>(cover_->reply_tokens());
}

void MeteredRequest::End(const Usage& reported, std::optional<int64_t> written) {
  if (cover_ == nullptr) return;
  cover_->End(reported, written.value_or(cover_->reply_tokens()));
  cover_ = nullptr;
}

void MeteredRequest::EndBroken(int64_t written) {
  if (cover_ == nullptr) return;
  End({}, cover_->binds() ? cover_->reply_tokens() : std::max(written, cover_->reply_tokens()));
}

}  // namespace decentd::llm
