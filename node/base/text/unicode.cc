#include "node/base/text/unicode.h"

#include <utf8proc.h>

#include <algorithm>
#include <array>

namespace decentd {
namespace {

constexpr char32_t kReplacementCharacter = 0xFFFD;

utf8proc_category_t CategoryOf(char32_t code) {
  return utf8proc_category(static_cast<utf8proc_int32_t>(code));
}

bool IsLetterOrMark(char32_t code) {
  const utf8proc_category_t category = CategoryOf(code);
  return category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_ME;
}

void AppendCharacter(std::string& text, utf8proc_int32_t code) {
  std::array<utf8proc_uint8_t, 4> bytes{};
  text.append(bytes.begin(), bytes.begin() + utf8proc_encode_char(code, bytes.data()));
}

// Unicode encodes each set of digits as a run from 0 to 9. Sets can follow each other directly.
char32_t AsciiDigit(char32_t code) {
  if (code < 0x80 || CategoryOf(code) != UTF8PROC_CATEGORY_ND) return code;
  char32_t first = code;
  while (CategoryOf(first - 1) == UTF8PROC_CATEGORY_ND) --first;
  return U'0' + (code - first) % 10;
}

}  // namespace

FirstCharacter DecodeFirstCharacter(std::string_view text) {
  utf8proc_int32_t code = 0;
  const utf8proc_ssize_t length = utf8proc_iterate(
      reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &code);
  if (length <= 0) return {kReplacementCharacter, 1};
  return {static_cast<char32_t>(code), static_cast<size_t>(length)};
}

std::string Utf8Of(char32_t code) {
  std::string text;
  AppendCharacter(text, static_cast<utf8proc_int32_t>(code));
  return text;
}

bool IsInvisible(char32_t code) {
  const auto is_in = [&](char32_t first, char32_t last) { return code >= first && code <= last; };
  if (is_in(0xFE00, 0xFE0F) || is_in(0x180B, 0x180D)) return false;
  // Unicode reserves these for further invisible characters, and utf8proc knows only assigned ones.
  if (code == 0x2065 || is_in(0xFFF0, 0xFFF8) || is_in(0xE0000, 0xE0FFF)) return true;
  const utf8proc_category_t category = CategoryOf(code);
  return category == UTF8PROC_CATEGORY_CC || category == UTF8PROC_CATEGORY_CF ||
         category == UTF8PROC_CATEGORY_ZL || category == UTF8PROC_CATEGORY_ZP ||
         utf8proc_get_property(static_cast<utf8proc_int32_t>(code))->ignorable != 0;
}

bool IsWideCharacter(char32_t code) {
  return code >= 0x80 && utf8proc_charwidth(static_cast<utf8proc_int32_t>(code)) == 2;
}

size_t LengthInAnyScript(std::string_view text) {
  constexpr char32_t kFirstIdeograph = 0x2E80;
  size_t length = 0;
  while (!text.empty()) length += TakeCharacter(text) >= kFirstIdeograph ? 2 : 1;
  return length;
}

bool HasAnyLetter(std::string_view text) {
  while (!text.empty()) {
    if (IsLetterOrMark(TakeCharacter(text))) return true;
  }
  return false;
}

bool EndsInLetter(std::string_view text) {
  constexpr size_t kMaxCharacterBytes = 4;
  text.remove_prefix(text.size() - std::min(text.size(), kMaxCharacterBytes));
  char32_t last = 0;
  while (!text.empty()) last = TakeCharacter(text);
  return IsLetterOrMark(last);
}

std::string LowerCaseInAnyScript(std::string_view text) {
  std::string lower;
  while (!text.empty()) {
    AppendCharacter(lower, utf8proc_tolower(static_cast<utf8proc_int32_t>(TakeCharacter(text))));
  }
  return lower;
}

std::string WithAsciiDigits(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    AppendCharacter(plain, static_cast<utf8proc_int32_t>(AsciiDigit(TakeCharacter(text))));
  }
  return plain;
}

// Each character alone, because utf8proc_map sorts a sequence of marks in quadratic time.
std::string FoldedText(std::string_view text) {
  constexpr auto kFold = static_cast<utf8proc_option_t>(UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT |
                                                        UTF8PROC_CASEFOLD | UTF8PROC_IGNORE);
  std::string folded;
  std::array<utf8proc_int32_t, 32> parts{};  // the longest decomposition has 18
  while (!text.empty()) {
    const auto code = static_cast<utf8proc_int32_t>(AsciiDigit(TakeCharacter(text)));
    const utf8proc_ssize_t count =
        utf8proc_decompose_char(code, parts.data(), std::ssize(parts), kFold, nullptr);
    for (utf8proc_ssize_t i = 0; i < count; ++i) {
      AppendCharacter(folded, parts.at(static_cast<size_t>(i)));
    }
  }
  return folded;
}

}  // namespace decentd
