// Finds the word that a user has meant.
#pragma once

#include <string_view>
#include <vector>

namespace decentd {

// The most similar candidate for a mistyped word, or an empty text if none is similar.
std::string_view NearestWord(std::string_view word,
                             const std::vector<std::string_view>& candidates);

}  // namespace decentd
