// The providers' rules for the size of a picture: the tokens that they can bill, and the sizes that
// they reject. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace decentd {

// At least the count under the published rule of the model's maker, if it is known. An unknown size
// gets the rule's highest count. `file`: any bytes.
std::optional<int64_t> PublishedPictureTokens(std::string_view model, std::string_view file);
// An unknown model gets the highest count of all rules.
int64_t MaxPictureTokens(std::string_view model, std::string_view file);

// Whether a request in one of OpenAI's formats must ask the server to shrink the picture. The
// counts above assume that it does.
bool NeedsHighDetail(std::string_view file);

// The exceeded limit in words. Empty unless the model's maker certainly rejects the picture.
std::string WhyPictureIsTooLarge(std::string_view model, std::string_view file);

}  // namespace decentd
