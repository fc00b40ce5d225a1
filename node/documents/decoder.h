// Finds the encoding of a user's text file, and converts the file to UTF-8. Thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/documents/document.h"

namespace decentd {

// Whether the bytes begin with the byte order mark of UTF-16 or UTF-32.
bool HasWideMark(std::string_view bytes);

// `encoding` is a name of iconv, or empty. A byte order mark overrides it. Each guess and each
// replaced byte causes a warning. OUT_OF_RANGE: the user must name an encoding, or another one.
absl::StatusOr<Document> DecodeText(std::string bytes, const std::string& encoding = "");
// Continues the message of that error in a command.
inline constexpr char kAdviseEncoding[] = ", or name the right encoding with --encoding";

}  // namespace decentd
