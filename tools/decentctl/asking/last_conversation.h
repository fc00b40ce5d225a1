// A user's last conversations with one council, for `ask --continue`. Each change goes to two
// places: that of the terminal, and the latest one. A command reads its terminal's place if this
// has anything, and otherwise the latest one.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/asking/earlier_conversation.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

// Several processes can use the same conversation. The last answer replaces the others.
class LastConversation {
 public:
  // The client's key and the way from it to the roster identify a council. They outlive its
  // upgrades, and a move of the home folder.
  explicit LastConversation(const OnlineSetup& setup);

  // Has only this council's files. Empty without a home folder or a client.yaml.
  const std::filesystem::path& folder() const { return folder_; }

  // NOT_FOUND or DATA_LOSS, with advice.
  absl::StatusOr<EarlierConversation> Load() const;
  // Atomic. Only the user can read the files. `bytes`: as for DecodeConversation.
  absl::Status Save(const std::string& bytes) const;
  // As Save, for a stopped question. The conversation before it stays, until the next Save.
  absl::Status SaveStopped(const std::string& bytes) const;
  // Returns to the conversation before all stopped questions. NOT_FOUND if the last one is none.
  // `keeps_own`: only other places lose their copy, because the next question replaces this one.
  absl::Status ForgetStopped(bool keeps_own = false) const;
  // Replaces the bytes that Load reads, and keeps all marks.
  absl::Status Amend(const std::string& bytes) const;
  bool Exists() const;

  // Notes a question without an answer, until the next Save. `round`: it can still get one there.
  void MarkUnanswered(const std::optional<RoundId>& round = std::nullopt) const;
  bool HasUnanswered() const;
  std::optional<RoundId> UnansweredRound() const;
  // Notes the members that a question has chosen, until the next Save. Empty: the whole council.
  void MarkChoice(const std::string& members) const;
  std::string UnansweredChoice() const;

  // Notes that a question has begun, before anything about it is known. Only `check` reads this
  // mark. The command can fail before it knows its council, so each council gets one.
  static void MarkUnsent();
  // Call it when the question is stored, or has the mark of an unanswered one. Other councils lose
  // only the marks that this process has added.
  void UnmarkUnsent() const;
  // False if the last question has failed, or was not stored. The conversation is then older.
  bool HasLastQuestion() const;
  // Whether Load reads the latest place, and another terminal has written there since the last
  // question without a terminal.
  bool IsOfOtherTerminal() const;

 private:
  // Empty without a folder.
  std::string FileOf(const std::string& place, const char* ending) const;
  std::string ConversationFile() const;
  // ConversationFile, and the files of other places with the same content.
  std::vector<std::string> CopiesOfConversation() const;
  absl::Status Write(const char* ending, const std::string& bytes) const;
  std::string MarkFile(const char* ending) const;
  void SetMark(const char* ending, const std::optional<std::string>& text) const;
  void MarkTerminal() const;
  void ForgetClosedTerminals() const;

  std::filesystem::path folder_;
  std::vector<std::string> places_;  // the terminal's comes first
};

}  // namespace decentd
