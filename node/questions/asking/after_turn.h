// The receivers of a conversation after one more turn (ADR 26), for the terminal and the API.
// tools/dashboard/chat/receivers.js has the same rule, and tests/questions/asking/after_turn.json
// tests both. Pure, thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "node/core/message.h"
#include "node/core/roster.h"
#include "node/questions/asking/audience.h"

namespace decentd {

// A turn that has reached members.
struct SentTurn {
  // A revision is an answered turn, whose members are those of the revised round.
  enum class Kind : uint8_t { kAnswered, kStopped, kCheck };

  Kind kind;
  Audience asked;
  std::string_view mark{};  // of a check, as for MarkOfCheckMembers
};

// `before`: no value if the turn begins the conversation, or if only its proof is known.
Audience AudienceAfter(const std::optional<Audience>& before, const SentTurn& turn);

// The same for a conversation that is known only from the proof of its last round.
Audience AudienceAfterRound(const Roster& roster, const Query& query);

}  // namespace decentd
