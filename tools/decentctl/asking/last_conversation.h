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

// Several processes can use the same conversation. It ends with the answer to the last question.
class LastConversation {
 public:
  // The client's key and the way from it to the roster identify a council. They outlive its
  // upgrades, and a move of the home folder.
  explicit LastConversation(const OnlineSetup& setup);

  // Has only this council's files. Empty without a home folder or a client.yaml.
  const std::filesystem::path& folder() const { return folder_; }

  // NOT_FOUND or DATA_LOSS, with advice.
  absl::StatusOr<EarlierConversation> Load() const;
  LastQuestion Question() const;
  bool Exists() const;

  // The one function that turns a question's events into files. Each write is atomic, and only the
  // user can read the files. An error means that the event's conversation is not stored, and
  // ABORTED that it is late. After a stop, the conversation before it stays until the next answer.
  absl::Status Note(const QuestionEvent& event) const;
  // For a command whose council is unknown. Leaves out a council that this process has noted.
  static void NoteForAllCouncils(const QuestionEvent& event);

  // Returns to the conversation before all stopped questions. NOT_FOUND if the last one is none.
  // `keeps_own`: only other places lose their copy, because the next question replaces this one.
  absl::Status ForgetStopped(bool keeps_own = false) const;
  // Replaces the checks of the conversation that Load reads, and keeps the record of the last
  // question. ABORTED if that is another conversation by now.
  absl::Status Amend(const EarlierConversation& checked) const;

 private:
  explicit LastConversation(std::filesystem::path folder);

  void FindPlaces();
  // The path of a place's files, without their endings.
  std::string StemOf(const std::string& place) const;
  std::string ConversationFile() const;
  // ConversationFile, and the files of other places with the same content.
  std::vector<std::string> CopiesOfConversation() const;
  absl::Status Store(const QuestionEvent& event) const;
  void ForgetClosedTerminals() const;

  std::filesystem::path folder_;
  std::vector<std::string> places_;  // the terminal's comes first
  bool is_typed_ = false;            // as in EarlierConversation
  bool is_in_background_ = false;    // of a script
};

}  // namespace decentd
