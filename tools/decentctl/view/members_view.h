// The members' record, in at most 80 columns.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "tools/decentctl/base/invocation.h"
#include "tools/decentctl/base/screen.h"

namespace decentd {

// `reply`: of GET /v1/members, untrusted.
std::string MembersText(const nlohmann::ordered_json& reply, bool details, const Screen& screen,
                        const Invocation& invocation);

// Only each model's rounds, tokens and cost. Empty without rounds.
std::string ModelCostsText(const nlohmann::ordered_json& reply, const Screen& screen);

}  // namespace decentd
