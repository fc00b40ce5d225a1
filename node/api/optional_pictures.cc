#include "node/api/optional_pictures.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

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
    const std::string text = std::exchange(message.content, {});
    size_t copied = 0;
    for (const Image& image : std::exchange(message.images, {})) {
      message.content.append(text, copied, image.position - copied) += kMissingPart;
      copied = image.position;
    }
    message.content.append(text, copied);
  }
}

}  // namespace decentd
