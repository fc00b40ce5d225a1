// Predicts from the roster's models whether enough members can read a question's new pictures.
// Pure.
#pragma once

#include "absl/status/status.h"
#include "node/core/message.h"
#include "node/core/roster.h"

namespace decentd {

// INVALID_ARGUMENT if so many models reject a picture's size that the round would fail, after the
// other members were paid. A member's judge counts as the model that the roster names.
absl::Status CheckPictureReaders(const Roster& roster, const Query& query);
// Whether `status` is such an error.
bool LacksPictureReaders(const absl::Status& status);

}  // namespace decentd
