// A question: an argument, files and standard input, in any combination.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/asking/query_options.h"

namespace decentd {

// INVALID_ARGUMENT if the bytes are not UTF-8, look binary, or have no visible character.
absl::Status CheckQuestion(const std::string& source, std::string_view text);

// A question without quotation marks. `more`: the arguments after the first word that no option
// has used. INVALID_ARGUMENT for an unknown option, and for words that are probably file names.
absl::StatusOr<std::string> JoinQuestionWords(const std::string& first,
                                              const std::vector<std::string>& more);

// Joins the parts with empty lines. INVALID_ARGUMENT names a part that is empty or unreadable.
absl::StatusOr<ChatMessage> ReadQuestionInput(const Context& context, const AskOptions& options);

// Whether the command reads exactly one file or input, which --encoding then describes.
bool ReadsOneText(const AskOptions& options);

// Whether standard input is a pipe, a socket or a file.
bool IsInputRedirected(const Context& context);
// Whether such an input has bytes that the options do not read. Never blocks, and leaves the bytes
// to the next reader, such as a shell's `while read`.
bool HasUnreadInput(const Context& context, const AskOptions& options);

// INVALID_ARGUMENT if the first word or one of the further `words` is a file that no option sends.
absl::Status CheckFileNames(const Context& context, const AskOptions& options,
                            std::vector<std::string> words);

}  // namespace decentd
