// The day on which a question was asked, for the prompts of members and judges. Pure.
//
// The user's day is a mark in the query's nonce, and no message. So it enters no stored
// conversation, and each follow-up has its own.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>

#include "node/core/message.h"
#include "node/core/nonce_marks.h"
#include "node/core/roster.h"

namespace decentd {

// How far the user's clock is ahead of UTC. No value: the members are not told the day.
using UtcOffset = std::optional<std::chrono::minutes>;
inline constexpr std::chrono::minutes kMaxUtcOffset = std::chrono::hours(18);

// After the lifetime, two bytes of the nonce count the days from 1970 to the user's day. They are
// a mark only if this day is at most one day from that of the signature.
inline constexpr size_t kDayMarkEnd = kLifetimeMarkEnd + 2;

// Without an offset, ensures that the random bytes are no mark. REQUIRES: the nonce has its full
// size.
void MarkUserDay(Query& query, std::chrono::system_clock::time_point now, UtcOffset offset);

// In the form "Tue, 2027-01-05". Empty if the query does not state this day.
std::string UserDay(const Query& query, const Roster& roster);
std::string SigningDay(const Query& query, const Roster& roster);  // in UTC

}  // namespace decentd
