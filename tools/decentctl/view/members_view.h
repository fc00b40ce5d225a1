// The members' record for a terminal of 80 columns.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace decentd {

// `reply`: of GET /v1/members, untrusted.
std::string MembersText(const nlohmann::ordered_json& reply);

}  // namespace decentd
