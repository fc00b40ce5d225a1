// The members to which an API key or `decentctl mcp` is limited. NewQuery enforces the limit.
// Pure, thread-safe.
#pragma once

#include "node/questions/asking/new_query.h"

namespace decentd {

// If the query has no choice, and its limit leaves one of several members, makes it a solo. Checks,
// reviews and guards keep their policy. Call it before the text is addressed.
void AskLoneMemberAsSolo(const Roster& roster, NewQuery& query);

// For a signed query, which nobody can narrow. The error is one of IsOutsideLimit.
absl::Status CheckWithinLimit(const Roster& roster, const MemberList& limit, const Query& query);

// Whether the query asks each member of the limit that it could ask.
bool AsksWholeLimit(const Roster& roster, const MemberList& limit, const Query& query);

}  // namespace decentd
