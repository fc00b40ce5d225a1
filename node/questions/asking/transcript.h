// Text with the members that may receive it (ADR 26). The two never travel apart: joining two
// transcripts leaves only their common receivers.
#pragma once

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "node/core/message.h"
#include "node/questions/asking/audience.h"

namespace decentd {

class Transcript {
 public:
  // Text that the user sends with this request. It limits nothing.
  static Transcript OfRequest(std::vector<ChatMessage> messages) {
    return {std::move(messages), std::nullopt};
  }
  // Text that has gone to `receivers` before. tests/lint/receivers_test.py lists the readers that
  // may call it.
  static Transcript Stored(std::vector<ChatMessage> messages, Audience receivers) {
    return {std::move(messages), std::move(receivers)};
  }

  const std::vector<ChatMessage>& messages() const { return messages_; }
  // To remove or reshape messages, and to add those of this request.
  std::vector<ChatMessage>& Edit() { return messages_; }
  // No value without stored text.
  const std::optional<Audience>& receivers() const { return receivers_; }

  // Puts the messages of `other` before this position.
  void Insert(size_t position, Transcript other) {
    const std::vector<ChatMessage> more = Admit(std::move(other));
    messages_.insert(messages_.begin() + static_cast<ptrdiff_t>(position), more.begin(),
                     more.end());
  }
  // As Insert, for a caller that places the returned messages in this transcript itself.
  std::vector<ChatMessage> Admit(Transcript other) {
    if (other.receivers_) {
      receivers_ = CommonAudience(receivers_.value_or(*other.receivers_), *other.receivers_);
    }
    return std::move(other.messages_);
  }

 private:
  friend class NewQuery;

  Transcript(std::vector<ChatMessage> messages, std::optional<Audience> receivers)
      : messages_(std::move(messages)), receivers_(std::move(receivers)) {}

  std::vector<ChatMessage> messages_;
  std::optional<Audience> receivers_;
};

}  // namespace decentd
