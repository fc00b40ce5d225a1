// Lines of text without spaces that people copy from mail or chat, such as cards and rosters. Each
// line ends with a checksum, which detects cut and mistyped lines. Pure functions, thread-safe.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace decentd {

// The first digits of the text's SHA-256.
inline constexpr size_t kChecksumDigits = 8;
std::string Checksum(std::string_view text);

// Reverts what mail and chat programs do to such lines: line breaks, quotation marks, escapes, links,
// typographic dashes and a capital first letter. The result has no white space.
std::string WithoutFormatting(std::string_view pasted);

// Finds the line that begins with `start` and has its checksum after this number of slashes.
// Ignores formatting and the text around the line. Returns an empty text if
// `start` is missing, and the rest of the text if the line is cut.
std::string FindPastedLine(std::string_view text, std::string_view start, size_t slashes);

}  // namespace decentd
