// Withholds answers to conversations that the server has read only in part. Judges test their own
// prompts (judge/judge_group.h).
#pragma once

#include <memory>

#include "node/llm/backend.h"

namespace decentd::llm {

// If a count of tokens is ambiguous, the result waits for a second call that tests the server. The
// test has the budget of the first call, and its usage counts as discarded.
std::shared_ptr<Backend> WithCutGuard(std::shared_ptr<Backend> backend);

}  // namespace decentd::llm
