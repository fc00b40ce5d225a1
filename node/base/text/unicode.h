// Properties of characters in any script. Pure functions, thread-safe. An invalid byte counts as
// U+FFFD.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace decentd {

// The first character of a text.
struct FirstCharacter {
  char32_t code;
  size_t bytes;
};
FirstCharacter DecodeFirstCharacter(std::string_view text);

// Removes the first character from `text`, and returns it. REQUIRES: the text is not empty.
// Inline, because loops over whole prompts call it.
inline char32_t TakeCharacter(std::string_view& text) {
  const auto byte = static_cast<unsigned char>(text.front());
  const auto [code, bytes] = byte < 0x80 ? FirstCharacter{byte, 1} : DecodeFirstCharacter(text);
  text.remove_prefix(bytes);
  return code;
}
std::string Utf8Of(char32_t code);

// Whether the character controls, hides or reorders text, or has no shape. The selectors that
// choose the shape of an emoji or a Mongolian letter count as visible.
bool IsInvisible(char32_t code);

// Whether the character fills two columns, as those of Chinese, Japanese and Korean do.
bool IsWideCharacter(char32_t code);

// A length that is similar for the same content in each script. Wide characters count twice.
size_t LengthInAnyScript(std::string_view text);

// Marks count as letters, because many scripts write vowels with them.
bool HasAnyLetter(std::string_view text);
bool EndsInLetter(std::string_view text);

inline bool EndsInColon(std::string_view text) {
  return text.ends_with(':') || text.ends_with("：");
}

std::string LowerCaseInAnyScript(std::string_view text);

// Replaces the decimal digits of all scripts with 0 to 9.
std::string WithAsciiDigits(std::string_view text);

// For comparisons: without differences of case, width, composition and digits, and without
// invisible characters.
std::string FoldedText(std::string_view text);

}  // namespace decentd
