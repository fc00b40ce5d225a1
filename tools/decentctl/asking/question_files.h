// The files of a question of `ask`, `judge` or `mcp`.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/core/limits.h"
#include "node/core/message.h"
#include "node/questions/documents/document.h"
#include "tools/decentctl/base/reporter.h"
#include "tools/decentctl/base/user_text.h"

namespace decentd {

// How a command reads its texts.
struct FileReading {
  EncodingOption encoding{};
  bool is_only_text = false;  // otherwise, EncodingAmongTexts applies
  bool for_review = false;    // findings name files and lines, so both stay as they are
  bool keeps_encoded_pictures = false;
};

// CheckTextFits reads at most this many.
inline constexpr size_t kBytesThatShowLength = limits::kMaxQueryBytes + (64 << 10);
// INVALID_ARGUMENT if the bytes begin with more plain text than a question can have. It is much
// faster than their conversion.
absl::Status CheckTextFits(std::string_view name, std::string_view bytes,
                           const EncodingOption& encoding);

// Converts the bytes of a file or of standard input, and reports the warnings. Errors have the
// `name` and the cause.
absl::StatusOr<Document> ConvertUserBytes(const Reporter& reporter, const std::string& name,
                                          std::string bytes, const FileReading& reading);
absl::StatusOr<Document> ReadUserFile(const Reporter& reporter, const std::string& path,
                                      const FileReading& reading);

// Appends it to the question's text or pictures. With a `heading`, it follows that name, which can
// be empty. Returns false if the text is empty.
bool AppendDocument(Document document, const std::optional<std::string>& heading,
                    ChatMessage& question);
// Other members need not learn the user's folders, unless only these tell two files apart.
std::string NameForModels(const std::filesystem::path& path, const std::vector<std::string>& all);

// Reads and appends the files. A single text or picture stands alone, and all others follow their
// names. Errors name the file and the cause.
absl::Status AppendFiles(const Reporter& reporter, const std::vector<std::string>& paths,
                         const FileReading& reading, ChatMessage& question);

// PERMISSION_DENIED unless the path leads to a regular file in one of the folders, without hidden
// names or those of secrets on the way. An empty list stands for the current folder, unless that is
// the root.
absl::Status CheckAgentMaySend(const std::string& path, std::vector<std::string> folders);

}  // namespace decentd
