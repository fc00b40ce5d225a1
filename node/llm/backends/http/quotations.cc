#include "node/llm/backends/http/quotations.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "node/base/text/squeezed.h"

namespace decentd::llm {
namespace {

constexpr size_t kShortestMatch = 12;

// Calls visit(start, part) for each part of that length.
template <class Visit>
void ForEachPart(std::string_view text, const Visit& visit) {
  for (size_t i = 0; i + kShortestMatch <= text.size(); ++i) {
    visit(i, text.substr(i, kShortestMatch));
  }
}

}  // namespace

std::string WithoutQuotations(std::string text, const std::vector<ChatMessage>& messages) {
  std::string squeezed;
  std::vector<size_t> places;  // of the squeezed characters in the text
  for (size_t i = 0; i < text.size(); ++i) {
    const std::string character = Squeezed({&text[i], 1});
    if (character.empty()) continue;
    squeezed += character;
    places.push_back(i);
  }
  std::unordered_map<std::string_view, std::vector<size_t>> parts;
  ForEachPart(squeezed, [&](size_t start, std::string_view part) { parts[part].push_back(start); });
  for (const ChatMessage& message : messages) {
    ForEachPart(Squeezed(message.content), [&](size_t, std::string_view part) {
      const auto found = parts.find(part);
      if (found == parts.end()) return;
      for (const size_t start : found->second) {
        const size_t end = places[start + kShortestMatch - 1] + 1;
        std::fill(text.begin() + static_cast<std::ptrdiff_t>(places[start]),
                  text.begin() + static_cast<std::ptrdiff_t>(end), ' ');
      }
      parts.erase(found);
    });
  }
  return text;
}

}  // namespace decentd::llm
