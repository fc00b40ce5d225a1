// A user's last conversation, for `ask --continue` and `check`. Each change goes to two places:
// that of the Unix session, and the latest one. A command reads its session's place if this has had
// a conversation, and otherwise the latest one.
//
// This choice decides only the context of new words. Their command names their receivers (ADR 26).
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/asking/conversation_files.h"

namespace decentd {

// The last conversation as one question sees it. Several processes can use the same files.
class LastConversation {
 public:
  // Stores nothing, and finds nothing.
  LastConversation() = default;
  LastConversation(const OnlineOptions& options, const OnlineSetup& setup);

  // A value if the command names no council, and the last question has gone to another one.
  std::optional<LastCouncil> OtherCouncil() const;

  // A consent to checks counts for the session's own conversation, or if an id names its text.
  enum class Consent : uint8_t { kOfSession, kOfAnySession };
  // NOT_FOUND, with advice.
  absl::StatusOr<ConversationFile> Read(Consent consent = Consent::kOfSession) const;
  // The turns of Read. NOT_FOUND or DATA_LOSS, with advice.
  absl::StatusOr<EarlierConversation> Decode(StoredTurns turns) const;
  absl::StatusOr<EarlierConversation> Load(Consent consent = Consent::kOfSession) const;

  // Makes this command's question the last one. It follows `before`, which is empty for a new
  // conversation. The conversation before it is gone, even if the disk is full.
  absl::Status Begin(const StoredTurns& before);
  // The same without a question. It fails if conversations have no folder.
  absl::Status Replace(const StoredTurns& turns) const;
  // In the result, the next two functions concern the question of this file, while its round is
  // open.
  LastConversation InPlaceOf(const ConversationFile& open) const;
  // No value if the question will have no answer.
  void NoteRound(const std::optional<RoundId>& round) const;
  // Ends the question. ABORTED if a later one has begun.
  absl::Status Store(const StoredTurns& turns) const;

  // Removes these stopped turns from all places.
  absl::Status ForgetStopped(const StoredTurns& turns) const;
  // Gives each copy of this conversation its present checks. ABORTED if no place has it any more.
  absl::Status Amend(const EarlierConversation& checked) const;

 private:
  std::filesystem::path FileAt(const std::string& place) const;
  // The place that a command reads.
  std::string OpenPlace() const;
  // No value unless the place still has this question.
  std::optional<ConversationFile> OwnFileAt(const std::string& place) const;

  std::filesystem::path folder_;
  std::vector<std::string> places_;  // the session's comes first
  bool names_council_ = false;
  std::string flags_;                 // as in LastCouncil
  std::optional<std::string> mark_;   // no value before Begin
  std::optional<RoundId> awaited_{};  // of InPlaceOf; the question's own command can be ahead of it
};

// Begins a new conversation for a command that has not reached its council yet.
LastConversation BeginWithoutNodes(const OnlineOptions& options);

}  // namespace decentd
