// The entries of a reply's field `warnings` about the guard and approvals. Pure.
#pragma once

#include <optional>
#include <string>

#include "node/api/client_format.h"

namespace decentd {

inline bool AcceptsCalls(const ToolOffer& offer) {
  return !offer.tools.empty() && offer.use != ToolUse::kNone;
}

// A list with a warning if the guard has no call to check, and one if the approval has a flaw.
Json GuardWarnings(const Query& query, const std::optional<Approval>& approval = {});
Json UnguardedWarning();

// The paragraph before the answer that explains why the user's code did not count, because agents
// show no warnings. Empty if a program reads the answer: it is JSON, or belongs to a side task.
std::string NoticeToUser(const ChatRequest& request);

}  // namespace decentd
