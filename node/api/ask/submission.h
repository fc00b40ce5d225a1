// Admits a signed question within its client's limits and budget, and submits it to the council.
// For workers.
#pragma once

#include <chrono>
#include <functional>
#include <optional>

#include "node/api/ask/api_access.h"
#include "node/api/ask/repeated_requests.h"
#include "node/api/error_reply.h"
#include "node/core/verified.h"

namespace decentd {

// How a client sends its question.
struct Sending {
  Submitted done;
  bool watched = false;
  bool waits = false;  // for the decision, so a node without a quorum rejects the question
  std::chrono::milliseconds patience{};  // while other questions reserve the key's budget
  std::function<bool()> is_connected;
  std::function<bool()> is_cancelled = [] { return false; };
  std::function<void()> on_sent = [] {};
};

std::nullopt_t Reject(const Submitted& done, const ApiError& error);

// Returns the round if the council has received the question, or if the question waits for the
// key's budget.
std::optional<RoundId> Accept(const ApiAccess& access, const PublicKey& client,
                              const Verified<Query>& query, const Sending& sending);

}  // namespace decentd
