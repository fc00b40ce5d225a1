// The conversation that the judges of a call read: the user's task and the agent's recent steps.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "node/core/message.h"
#include "tools/decentctl/commands/hook/event.h"

namespace decentd::hook {

inline constexpr size_t kMaxRequests = 8;  // the first one and the latest ones
// A longer text loses its middle.
inline constexpr size_t kMaxRequestBytes = 16 * 1024;
inline constexpr size_t kMaxStepBytes = 4 * 1024;
inline constexpr size_t kMaxRecentBytes = 24 * 1024;  // of the steps of one transcript

struct CallContext {
  std::vector<ChatMessage> messages{};  // valid for a query
  bool has_task = false;
};

// Only the user's own words get the role "user". The instructions of a subagent are from a model
// that can be misled. Pure.
CallContext ContextOf(const Event& event, std::string_view transcript,
                      std::string_view of_subagent = {});

// Reads the event's transcripts. A missing or unreadable file counts as empty.
CallContext ReadContext(const Event& event);

}  // namespace decentd::hook
