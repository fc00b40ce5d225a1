// An agent cannot remove a picture that a tool has returned, or that an earlier message has. If the
// council cannot see such a picture, a note replaces it. Pure.
#pragma once

#include <vector>

#include "node/core/message.h"

namespace decentd {

// Whether the last step has pictures, and they are not the user's question.
bool HasOptionalPictures(const std::vector<ChatMessage>& messages);

void ReplaceOptionalPictures(std::vector<ChatMessage>& messages);

}  // namespace decentd
