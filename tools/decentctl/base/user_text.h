// The option --encoding, and the errors and warnings of the texts that commands read.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "CLI/CLI.hpp"
#include "absl/status/statusor.h"
#include "tools/decentctl/base/reporter.h"

namespace decentd {

// The value of --encoding, which is empty by default. No value: the caller has no such option.
using EncodingOption = std::optional<std::string>;

void AddEncodingOption(CLI::App* command, std::string& encoding);

// An error of DecodeText or ReadDocument as an INVALID_ARGUMENT, such as "a.csv:14 is not UTF-8".
// Advises --encoding where it can help.
absl::Status ErrorOfUserText(std::string_view name, const absl::Status& error,
                             const EncodingOption& encoding);

// Calls DecodeText, and prints its warning.
absl::StatusOr<std::string> DecodeUserText(const Reporter& reporter, std::string_view name,
                                           std::string_view bytes, const EncodingOption& encoding);

// The encoding of one of a command's several texts. A table from Excel often comes with labels from
// an editor, and the option can name only one encoding. So a text stays UTF-8 if it is valid.
EncodingOption EncodingAmongTexts(std::string_view bytes, const EncodingOption& encoding);

// For labels, schemas and tools, which accompany another text. A damaged character is always an
// error.
absl::StatusOr<std::string> DecodeDefinitions(std::string_view name, std::string_view bytes,
                                              const EncodingOption& encoding);
absl::StatusOr<std::string> ReadDefinitions(const std::string& path,
                                            const EncodingOption& encoding);

// Chat programs put such a fence around a file. All lines keep their numbers.
void RemoveMarkdownFence(std::string& text);

}  // namespace decentd
