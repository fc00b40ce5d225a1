#include "node/questions/asking/optional_pictures.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

namespace decentd {

bool HasNewPictures(const std::vector<ChatMessage>& messages) {
  return std::ranges::any_of(std::span(messages).subspan(LastStep(messages)),
                             [](const ChatMessage& message) { return !message.images.empty(); });
}

bool BeginsWithResult(const std::vector<ChatMessage>& messages) {
  const size_t step = LastStep(messages);
  return step < messages.size() && messages[step].role == "tool";
}

void ReplaceNewPictures(std::vector<ChatMessage>& messages) {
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
