// Drafts as server-sent events (API.md, "Drafts"), in both directions. Each object serves one
// connection, because an event has only the text that the connection lacks. Not thread-safe.
#pragma once

#include <cstddef>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "node/council/drafts.h"

namespace decentd {

inline constexpr size_t kMaxDraftBytes = 64 << 10;
// With the longest escapes of JSON, all drafts still fit into the queue of a connection.
inline constexpr size_t kMaxBytesOfAllDrafts = 512 << 10;

// The part of a draft that a client has.
struct ShownDraft {
  std::string text{};  // untrusted
  bool complete = false, truncated = false;
  size_t tool_calls = 0;
  // Only of a solo, as in API.md, "Drafts". The texts are untrusted.
  std::string thoughts{}, error{};
  bool continues_if_stopped = false;
};

using ShownDrafts = std::map<NodeIndex, ShownDraft>;

// The event that changes `shown` to `draft`, as it is sent. Empty if the client would see no
// change.
std::string NextDraftEvent(const RoundId& round, const Draft& draft, ShownDrafts& shown);

// Returns false unless `event` is a valid draft. Applies the limits again, because the node can be
// faulty.
bool ApplyDraftEvent(const nlohmann::ordered_json& event, ShownDrafts& shown);

}  // namespace decentd
