#include "node/api/optional_pictures.h"

#include <algorithm>
#include <span>

namespace decentd {

bool HasOptionalPictures(const std::vector<ChatMessage>& messages) {
  const auto step = std::span(messages).subspan(LastStep(messages));
  const auto has_picture = [](const ChatMessage& message) { return !message.images.empty(); };
  if (std::ranges::none_of(step, has_picture)) return false;
  // Cache marks divide the client's last message.
  size_t last = step.size() - 1;
  while (last > 0 && step[last - 1].cache_mark) --last;
  return step.front().role == "tool" || std::ranges::none_of(step.subspan(last), has_picture);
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
