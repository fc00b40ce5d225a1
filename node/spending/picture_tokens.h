// The tokens that a provider can bill for a picture, by its size in pixels. Pure.
#pragma once

#include <cstdint>
#include <string_view>

namespace decentd::spending {

// At least the count under the published rule of the model's maker. An unknown model or size gets
// the highest known count. `file`: any bytes.
int64_t MaxPictureTokens(std::string_view model, std::string_view file);

}  // namespace decentd::spending
