// The tokens that a provider can bill for a picture, by its size in pixels. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace decentd {

// At least the count under the published rule of the model's maker, if it is known. An unknown size
// gets the rule's highest count. `file`: any bytes.
std::optional<int64_t> PublishedPictureTokens(std::string_view model, std::string_view file);
// An unknown model gets the highest count of all rules.
int64_t MaxPictureTokens(std::string_view model, std::string_view file);

}  // namespace decentd
