// The size with which a Query counts against limits of memory.
#pragma once

#include <algorithm>
#include <cstddef>

#include "node/core/message.h"
#include "node/core/verified.h"

namespace decentd {

// The size of the body, or more if it consists of tiny items, which need far more memory than bytes
// of the body. The Query needs two to three times its weight: for the body and its decoded value.
inline size_t QueryWeight(const Verified<Query>& query) {
  constexpr size_t kItemBytes = 100;
  size_t items = query->messages.size();
  for (const ChatMessage& one : query->messages) items += one.tool_calls.size() + one.images.size();
  for (const Answer& one : query->candidates) items += one.tool_calls.size();
  for (const Tool& one : query->offer.tools) items += 1 + one.prose_arguments.size();
  return std::max(query.envelope()->body.size(), items * kItemBytes);
}

}  // namespace decentd
