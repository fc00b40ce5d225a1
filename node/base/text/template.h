// Texts with placeholders. Pure.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace decentd {

// Replaces each "{{name}}" in the template, but not in the values.
std::string FillTemplate(std::string_view text,
                         const std::vector<std::pair<std::string_view, std::string_view>>& values);

}  // namespace decentd
