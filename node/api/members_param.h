// The choice of members in a request. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "absl/status/status.h"
#include "node/api/error_reply.h"
#include "node/api/json_request.h"
#include "node/questions/asking/new_query.h"
#include "node/questions/asking/own_nodes.h"

namespace decentd {

// A list of names, and of objects from ChoiceJson. Throws Refused for each other
// value, because an ignored choice would send the question to all providers.
Choice ReadChoice(const Param& members);

// The error for a choice that has no effect where it stands: in the body, or behind the URL's
// question mark. `body` is null for a signed query.
std::optional<ApiError> MisplacedChoiceError(const Json& body, std::string_view url_query);

// NewQuery::Choose, which throws Refused.
void ApplyChoice(const Roster& roster, const OwnNodes& own, const Choice& choice, NewQuery& query);

// For the errors of node/questions/asking/choice.h.
ApiError ChoiceError(const absl::Status& status);

}  // namespace decentd
