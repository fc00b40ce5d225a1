// An agent cannot remove a picture that a tool has returned, or that an earlier message has. If the
// council cannot see such a picture, a note replaces it. Pure.
#pragma once

#include <vector>

#include "node/core/message.h"

namespace decentd {

// New pictures are those of the last step.
bool HasNewPictures(const std::vector<ChatMessage>& messages);
void ReplaceNewPictures(std::vector<ChatMessage>& messages);

// Whether the last step begins with a tool's result. Agents can put its pictures beside it.
bool BeginsWithResult(const std::vector<ChatMessage>& messages);

}  // namespace decentd
