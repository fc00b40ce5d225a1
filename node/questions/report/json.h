// The values of the API as JSON (API.md), in both directions. The node writes them, clients
// read them, and `decentctl --json` prints them. Pure, thread-safe.
#pragma once

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "node/council/council.h"
#include "node/council/peer_info.h"
#include "node/questions/asking/cost.h"

namespace decentd {

using Json = nlohmann::ordered_json;

// Empty texts, unknown values and times of 0 are null.
Json ToJson(const RoundSummary& round);
Json ToJson(const RoundEvent& event);  // without fields that do not apply
Json ToJson(const NodeStatus& status);
Json ToJson(const RosterStatus& roster);
Json ToJson(const MemberPace& member);
Json ToJson(const RecentComparisons& recent);
Json ToJson(const RecentAnswers& recent);
Json ToJson(const PeerInfo& peer);
Json ToJson(const CostEstimate& estimate);
Json ToJson(const StoredEvidence& evidence);  // without its bytes

// Missing fields keep their defaults. INTERNAL if a field has another type than in API.md.
// Defined for the types above.
template <class T>
absl::StatusOr<T> FromJson(const Json& json);

std::string EventName(RoundEvent::Type type);        // "answer.received", "round.decided", ...
std::string StateName(RoundSummary::State state);    // "running", "decided", "failed", "undecided"
std::string ClosedName(Closed closed);               // "all_arrived", "soft_deadline", ...

// On one line. Bytes that are not UTF-8 become U+FFFD, because texts may come from peers or models.
inline std::string Dump(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

// For events of a stream. Some clients also end a line at U+0085 or U+2028, so all other characters
// than ASCII are escaped.
inline std::string DumpForStream(const Json& json) {
  return json.dump(-1, ' ', true, Json::error_handler_t::replace);
}

// Null for an empty text or an unknown value.
inline Json OrNull(const std::string& text) { return text.empty() ? Json() : Json(text); }
template <class T>
Json OrNull(const std::optional<T>& value) {
  return value ? Json(*value) : Json();
}

}  // namespace decentd
