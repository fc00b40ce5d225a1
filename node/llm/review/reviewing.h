// A member's call in a review, and the findings in its reply. Pure.
#pragma once

#include <memory>
#include <variant>

#include "node/core/message.h"

namespace decentd::llm {

// The client's conversation with numbered material. Members and judges read the same.
std::shared_ptr<Conversation> WithNumberedMaterial(const Conversation& asked);

// Also has the instructions, and requests the list as JSON.
std::shared_ptr<Conversation> ReviewerPrompt(const Conversation& asked);

// Reads the reply's text into `findings`, and replaces it with a text for people. A reply without a
// list is an abstention, so that it never counts as "no findings".
std::variant<Answer, Abstain> ReadFindings(const Conversation& asked, Answer reply);

}  // namespace decentd::llm
