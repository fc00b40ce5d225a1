// Standard input as a part of a question.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "tools/decentctl/base/context.h"
#include "tools/decentctl/base/user_text.h"

namespace decentd {

// Whether a command reads standard input without --stdin: a pipe, a file, or a socket whose text
// already waits. Programs such as Node.js leave a socket open, without meaning to write to it.
// `is_only_source`: the command has no other question, so each socket counts.
bool IsInputPiped(const Context& context, bool is_only_source);

// Whether one of these paths is standard input, as /dev/stdin is.
bool NamesStandardInput(const std::vector<std::string>& paths);

// Reads to the end, and says so if it has to wait. DEADLINE_EXCEEDED, or INVALID_ARGUMENT as soon
// as the bytes are too many for a question.
absl::StatusOr<std::string> ReadStandardInput(const Context& context,
                                              const EncodingOption& encoding, absl::Time deadline);

}  // namespace decentd
