// The prices that a roster suggests for a member, until its bills show them.
#pragma once

#include <optional>
#include <string_view>

#include "node/spending/tariff.h"

namespace decentd {

// `family`: as in "openai/gpt-5". Local models and plans are free. No value for unknown models.
std::optional<spending::Rates> ListRatesOfFamily(std::string_view family);

}  // namespace decentd
