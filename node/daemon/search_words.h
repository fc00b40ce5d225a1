// The form in which a search compares texts. Pure, thread-safe.
#pragma once

#include <string>
#include <string_view>

namespace decentd {

// The distinct words in sorted order, joined by spaces. Case, accents and compatibility forms are
// removed. Stored words depend on this function, so a change needs a new round_cache::kVersion.
std::string SearchWords(std::string_view text);

// Whether `wanted` has a word, and each one occurs in `words`. It can occur inside a longer word,
// because many scripts have no spaces. Both arguments are results of SearchWords.
bool HasSearchWords(std::string_view words, std::string_view wanted);

}  // namespace decentd
