// Reads the conversations of `ask` in the forms of earlier releases.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "crypto/signer.h"
#include "tools/decentctl/asking/last_question.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

// Up to release 0.10, marks took the place of the last question's record. No value if the stem has
// a record that is newer than any mark. `asker`: as for DecodeLastQuestion.
std::optional<LastQuestion> QuestionOfMarks(const std::string& stem, const std::string& asker);
// Call it after each write of the record.
void RemoveMarks(const std::string& stem);

// Up to release 0.5, a council had a single conversation, beside the present folders of councils.
// Moves it to the latest place in `folder`.
void AdoptSingleConversation(const std::filesystem::path& folder, const PublicKey& client,
                             const OnlineSetup& setup);
// Empty unless this entry among the folders is such a conversation.
std::string StemOfSingleConversation(const std::filesystem::path& entry);

}  // namespace decentd
