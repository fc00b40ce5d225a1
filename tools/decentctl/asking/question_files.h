// The files of a question of `ask`, `judge` or `mcp`.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/core/message.h"
#include "node/questions/documents/document.h"
#include "tools/decentctl/base/context.h"
#include "tools/decentctl/base/user_text.h"

namespace decentd {

// Converts the file, and prints its warnings. Errors name the file and the cause. Unless it is the
// command's only text, EncodingAmongTexts applies.
absl::StatusOr<Document> ReadUserFile(const Context& context, const std::string& path,
                                      const EncodingOption& encoding, bool is_only_text);

// Appends the files to the question's text and pictures, and prints their warnings. A single text
// or picture stands alone, and all others follow their names. Errors name the file and the cause.
absl::Status AppendFiles(const Context& context, const std::vector<std::string>& paths,
                         ChatMessage& question, const EncodingOption& encoding = {},
                         bool names_all = false, bool is_only_text = false);

// PERMISSION_DENIED unless the path leads to a regular file in one of the folders, without hidden
// names or those of secrets on the way. An empty list stands for the current folder, unless that is
// the root.
absl::Status CheckAgentMaySend(const std::string& path, std::vector<std::string> folders);

}  // namespace decentd
