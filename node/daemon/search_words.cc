#include "node/daemon/search_words.h"

#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <compare>
#include <cstdint>
#include <cstring>
#include <span>
#include <vector>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

// Accents, and the vowel points of Hebrew and Arabic. The marks of later scripts distinguish words.
bool IsOptionalMark(int32_t code) {
  return code >= 0x300 && code < 0x700 && utf8proc_category(code) == UTF8PROC_CATEGORY_MN;
}

// Other punctuation stays, for words such as C++ and 3.14.
constexpr int32_t SearchedAs(int32_t code) {
  constexpr std::u32string_view kSeparators = U"\"*`,;?!()[]{}“”„«»、。「」";
  if (code <= ' ' || kSeparators.find(static_cast<char32_t>(code)) != kSeparators.npos) return ' ';
  if (code == U'’') return '\'';
  return code == U'ı' ? 'i' : code;  // the capital of both is I
}

// For each byte, its searched form if it is ASCII, and otherwise the byte itself.
constexpr auto kSearchedBytes = [] {
  std::array<char, 256> bytes{};
  for (int32_t code = 0; code < 256; ++code) {
    const int32_t lower = code >= 'A' && code <= 'Z' ? code - 'A' + 'a' : code;
    bytes.at(code) = static_cast<char>(code < 0x80 ? SearchedAs(lower) : code);
  }
  return bytes;
}();

std::string FoldedForSearch(std::string_view text) {
  constexpr auto kFold = static_cast<utf8proc_option_t>(UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT |
                                                        UTF8PROC_CASEFOLD | UTF8PROC_IGNORE);
  // Each character alone, because utf8proc_map sorts a sequence of marks in quadratic time.
  std::vector<int32_t> codes;
  std::array<int32_t, 18> parts{};  // Unicode's longest decomposition
  while (!text.empty()) {
    int32_t code = 0;
    const auto bytes =
        utf8proc_iterate(reinterpret_cast<const uint8_t*>(text.data()), std::ssize(text), &code);
    text.remove_prefix(bytes > 0 ? static_cast<size_t>(bytes) : 1);
    const auto count =
        utf8proc_decompose_char(bytes > 0 ? code : ' ', parts.data(), parts.size(), kFold, nullptr);
    for (const int32_t part : std::span(parts).first(std::min<size_t>(count, parts.size()))) {
      if (!IsOptionalMark(part)) codes.push_back(SearchedAs(part));
    }
  }
  codes.push_back(0);  // room for the end of the UTF-8, which overwrites the codes
  const auto size = utf8proc_reencode(codes.data(), std::ssize(codes) - 1, UTF8PROC_COMPOSE);
  return {reinterpret_cast<const char*>(codes.data()), static_cast<size_t>(size)};
}

// A word that sorts as its text does. Most comparisons need only the number of its first bytes.
struct SortedWord {
  explicit SortedWord(std::string_view word) : text(word) {
    for (size_t i = 0; i < sizeof(head); ++i) {
      head = head << 8U | (i < word.size() ? static_cast<uint8_t>(word[i]) : 0U);
    }
  }
  auto operator<=>(const SortedWord&) const = default;

  uint64_t head = 0;
  std::string_view text;
};

}  // namespace

// Words of ASCII need none of Unicode's tables.
std::string SearchWords(std::string_view text) {
  std::string plain(text);
  for (char& byte : plain) byte = kSearchedBytes[static_cast<uint8_t>(byte)];
  std::vector<SortedWord> words;
  std::string others;
  for (const std::string_view word : Split(plain, ' ')) {
    if (std::ranges::all_of(word, [](char byte) { return absl::ascii_isascii(byte); })) {
      words.emplace_back(word);
    } else {
      others.append(word).push_back(' ');
    }
  }
  others = FoldedForSearch(others);
  for (const std::string_view word : Split(others, ' ')) words.emplace_back(word);
  std::ranges::sort(words);
  words.erase(std::unique(words.begin(), words.end()), words.end());
  std::string joined;
  for (const SortedWord& word : words) {
    if (!joined.empty()) joined += ' ';  // the empty word sorts first
    joined += word.text;
  }
  return joined;
}

bool HasSearchWords(std::string_view words, std::string_view wanted) {
  return !wanted.empty() && std::ranges::all_of(Split(wanted, ' '), [&](std::string_view word) {
    return memmem(words.data(), words.size(), word.data(), word.size()) != nullptr;
  });
}

}  // namespace decentd
