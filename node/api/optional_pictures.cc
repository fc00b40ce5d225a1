#include "node/api/optional_pictures.h"

#include <algorithm>
#include <span>
#include <variant>

namespace decentd {

bool LacksSight(const Abstain& abstain) { return abstain.detail.starts_with(kPictureUnseen); }

bool FailedWithoutSight(const CheckedBundle& proof) {
  const auto is_blind = [](const auto& slot) {
    const auto* abstain = std::get_if<Abstain>(&slot.second.payload);
    return abstain != nullptr && LacksSight(*abstain);
  };
  return proof.verdict.outcome != Outcome::kDecided &&
         (std::ranges::any_of(proof.answers, is_blind) ||
          std::ranges::any_of(proof.sheets, is_blind));
}

bool HasOptionalPictures(const std::vector<ChatMessage>& messages) {
  const auto step = std::span(messages).subspan(LastStep(messages));
  const auto has_picture = [](const ChatMessage& message) { return !message.images.empty(); };
  return std::ranges::any_of(step, has_picture) &&
         (step.front().role == "tool" || !has_picture(step.back()));
}

void ReplaceOptionalPictures(std::vector<ChatMessage>& messages) {
  if (!HasOptionalPictures(messages)) return;
  for (ChatMessage& message : std::span(messages).subspan(LastStep(messages))) {
    for (; !message.images.empty(); message.images.pop_back()) {
      message.content.insert(message.images.back().position, kMissingPart);
    }
  }
}

}  // namespace decentd
