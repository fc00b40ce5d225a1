// The names by which a client can choose a member's model. Pure, thread-safe.
//
// `up` marks a model whose name has meant another server, so that this name no longer selects it:
//
//   ollama/llama3.2:latest   also ollama/llama3.2, llama3.2:latest and llama3.2
//   groq/llama3.2@groq       also llama3.2@groq and groq/llama3.2, but not llama3.2
//   llama3.2@3f9a1c          no other name
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

namespace decentd {

inline constexpr size_t kServerMarkDigits = 6;

// In lower case, and without Ollama's default tag.
std::string ComparableModelName(std::string_view name);
// The comparable names of the roster's `family`. Empty for an empty one.
std::set<std::string> NamesOfModel(std::string_view family);
std::string_view WithoutServerMark(std::string_view family);

}  // namespace decentd
