// Replaces the keys in source code with marks. Pure.
#pragma once

#include <string>
#include <string_view>

#include "tools/decentctl/base/secrets/literal_keys.h"

namespace decentd::review {

inline constexpr char kKeyMark[] = "[secret:";

// Equal keys get equal marks: "[secret:1]". The lines stay, and so does all that a shell would run.
std::string WithoutKeys(std::string_view text, const key_forms::Keys& keys);

}  // namespace decentd::review
