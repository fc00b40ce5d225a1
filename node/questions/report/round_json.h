// Rounds and their events as JSON, for GET /v1/rounds. Pure, thread-safe.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/council/council.h"
#include "node/core/roster.h"
#include "node/questions/report/json.h"
#include "node/questions/report/round_filter.h"

namespace decentd {

// `evidence`: of this round. `account`: the object "decent" as JSON, empty while there is none.
std::string RoundJson(const RoundSummary& round, const std::string& account,
                      const std::vector<StoredEvidence>& evidence, const Roster& roster,
                      const std::vector<std::string>& ignored = {}, const Json& warnings = {});
enum class Expand : uint8_t {
  kNothing,
  kResult,  // "result": the account without its agents, for lists that are looked at all the time
  kDecent,  // "decent": all of it but the texts of answers
};

// The page in the shape of OpenAI's lists. `accounts`: one for each round, unless nothing is
// expanded.
std::string RoundsJson(const FoundRounds& found, Expand expand,
                       const std::vector<std::string>& accounts, bool has_more);

// As a server-sent event, its seq as its id.
std::string EventText(const RoundId& round, const RoundEvent& event);

}  // namespace decentd
