// Reads the conversations of `ask` in the forms of earlier releases.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "tools/decentctl/asking/conversation_files.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

// Up to release 0.13, `file` had only the answered turns. Files beside it had the stopped turns,
// and the round of an open question. `answered`: its bytes, if it exists. NOT_FOUND without any of
// them.
absl::StatusOr<ConversationFile> ReadSplitConversation(const std::filesystem::path& file,
                                                       std::optional<std::string> answered);
void RemoveSplitFiles(const std::filesystem::path& file);

// Release 0.13 kept the open rounds of all councils in one log of questions. Moves them beside
// their conversations, and removes the log. `all` has the folders of the councils.
void AdoptQuestionLog(const std::filesystem::path& all);

// Up to release 0.5, a council had a single conversation, beside the present folders of councils.
// Moves it to the latest place in `folder`.
void AdoptSingleConversation(const std::filesystem::path& folder, const PublicKey& client,
                             const OnlineSetup& setup);

}  // namespace decentd
