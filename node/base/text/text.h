// Helpers for text. Abseil's own helpers reject std::string_view if Abseil was built for C++14, as
// on Debian 12. Pure functions, thread-safe.
#pragma once

#include <charconv>
#include <concepts>
#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>
#include <system_error>
#include <type_traits>
#include <vector>

#include "absl/status/status.h"

namespace decentd {

namespace text_internal {

template <class Part>
void AppendPart(std::string& out, const Part& part) {
  if constexpr (std::is_arithmetic_v<Part>) {
    static_assert(!std::same_as<Part, char> && !std::same_as<Part, bool>);
    char digits[32];
    out.append(digits, std::to_chars(digits, digits + sizeof digits, part).ptr);
  } else if constexpr (requires { part.data(); }) {
    out.append(part.data(), part.size());  // accepts Abseil's string_view too
  } else {
    out += part;
  }
}

}  // namespace text_internal

// Appends texts and numbers. A decimal number gets the shortest form that reads back as the same
// value.
template <class... Parts>
void Append(std::string& out, const Parts&... parts) {
  (text_internal::AppendPart(out, parts), ...);
}

template <class... Parts>
std::string Concat(const Parts&... parts) {
  std::string out;
  Append(out, parts...);
  return out;
}

template <class Texts>
std::string Join(const Texts& texts, std::string_view separator) {
  std::string out;
  bool first = true;
  for (const auto& text : texts) {
    if (!first) out.append(separator);
    first = false;
    out.append(text);
  }
  return out;
}

// Returns at least one piece. Pieces can be empty.
std::vector<std::string_view> Split(std::string_view text, char separator);

// Reads a text that consists of one number. After a failure, `out` is unspecified.
template <class Number>
bool ParseNumber(std::string_view text, Number& out) {
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, out);
  return error == std::errc() && stop == end;
}

// Removes white space at both ends.
std::string_view Trim(std::string_view text);
bool IsBlank(std::string_view text);

// Changes ASCII letters only.
std::string LowerCase(std::string_view text);

bool ContainsAny(std::string_view text, std::initializer_list<std::string_view> phrases);

// The length in bytes of the first character, or 0 if `text` is empty or does not start with
// well-formed UTF-8. Overlong forms, surrogates and values above U+10FFFF are not well-formed.
size_t Utf8CharacterLength(std::string_view text);
bool IsValidUtf8(std::string_view text);

// The longest prefix of at most `limit` bytes that does not split a character.
std::string_view Utf8Prefix(std::string_view text, size_t limit);

// Removes the first line and its line feed from `text`, and returns the line.
std::string_view TakeLine(std::string_view& text);

// One line for logs and error messages: control characters become spaces, and invalid bytes become
// '?'. OneLine keeps the first `limit` bytes, LastOneLine the last.
std::string OneLine(std::string_view text, size_t limit);
std::string LastOneLine(std::string_view text, size_t limit);

// Replaces each occurrence of `secret`. An empty secret changes nothing.
std::string Redact(std::string text, std::string_view secret);

std::string MessageOf(const absl::Status& status);
template <class... Parts>
absl::Status InvalidArgument(const Parts&... parts) {
  return absl::InvalidArgumentError(Concat(parts...));
}

}  // namespace decentd
