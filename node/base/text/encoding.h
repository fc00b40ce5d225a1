// Converts the bytes of a user's text to UTF-8, and never guesses their encoding. Thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace decentd {

// The result of DecodeText.
struct DecodedText {
  std::string text{};     // valid UTF-8, without the byte order mark
  std::string warning{};  // names the first replaced character, or is empty
};

// The encoding is that of the byte order mark, or else `encoding`, or else UTF-8. If `encoding`
// names UTF-8, invalid bytes are replaced. The messages follow the text's name:
//   OUT_OF_RANGE      the data is binary, or a line has another encoding or a cut character
//   DATA_LOSS         a line contradicts the byte order mark
//   INVALID_ARGUMENT  as for CheckEncodingName
absl::StatusOr<DecodedText> DecodeText(std::string_view bytes, std::string_view encoding = "");

// In an error of DecodeText, this follows the line if the other bytes are UTF-8.
inline constexpr char kCutCharacter[] = ", where a character seems to be cut";

// Accepts the names of iconv, and the usual ones of Python.
absl::Status CheckEncodingName(std::string_view encoding);

// For settings and diffs, whose readers check the bytes themselves. Converts only UTF-16 and UTF-32
// with a byte order mark, and returns all other bytes unchanged. DATA_LOSS as for DecodeText.
absl::StatusOr<std::string> ToUtf8(std::string bytes);

// Replaces each run of bytes outside UTF-8 with one U+FFFD.
std::string WithReplacementCharacters(std::string_view bytes);

inline constexpr std::string_view kUtf8Mark = "\uFEFF";
// Whether the bytes begin with the byte order mark of UTF-16 or UTF-32.
bool HasWideMark(std::string_view bytes);

// Whether the bytes are text in UTF-8. The bytes of UTF-16 and ISO-2022 can be valid UTF-8 too.
bool IsUtf8Text(std::string_view bytes);

// Every second byte of UTF-16 is mostly below 9. A log with a stray NUL is still text.
bool LooksBinary(std::string_view bytes);

// The name of the binary format with which a file begins, or empty.
inline constexpr char kUnknownBinary[] = "binary or unmarked UTF-16";
std::string BinaryFormat(std::string_view bytes);

}  // namespace decentd
