// A user's last conversations with one council, for `ask --continue`. Each change goes to two
// places: that of the terminal, and the latest one. A command reads its terminal's place if this
// has anything, and otherwise the latest one.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/asking/earlier_conversation.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

// A question whose command has not stored an answer yet.
struct OpenQuestion {
  uint64_t id = 0;  // as in the log, or 0 for the mark of an earlier release
  RoundId round;
};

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
  bool Exists() const;
  // A person has seen its title, and lets this command use it. A check thereby becomes a question.
  void NoteConfirmation(const EarlierConversation& conversation) const;
  // No value unless its answer would replace the conversation that Load reads.
  std::optional<OpenQuestion> FindOpenQuestion() const;
  // The next three functions concern this command's question. In the result, they concern `open`.
  LastConversation InPlaceOf(const OpenQuestion& open) const;

  void NoteReceivers(const MemberList& receivers) const;
  // No value if the question will have no answer.
  void NoteRound(const std::optional<RoundId>& round) const;
  // The first two arguments are those of EncodeWithCheck. Each write is atomic, and only the user
  // can read the files. ABORTED if a later question has stored its answer first. After a stop, the
  // conversation before it stays until the next answer.
  absl::Status Store(const std::string& answer_bytes, const CheckOfConversation& check = {},
                     bool is_stopped = false) const;

  // Returns to the conversation before all stopped questions. NOT_FOUND if the last one is none.
  // `keeps_own`: only other places lose their copy, because the next question replaces this one.
  absl::Status ForgetStopped(bool keeps_own = false) const;
  // Replaces the checks of the conversation that Load reads. ABORTED if that is another
  // conversation by now.
  absl::Status Amend(const EarlierConversation& checked) const;

 private:
  // The path of a place's files, without their endings.
  std::string StemOf(const std::string& place) const;
  std::string ConversationFile() const;
  // ConversationFile, and the files of other places with the same content.
  std::vector<std::string> CopiesOfConversation() const;
  // Whether this question stores its answer at the place.
  bool HasPlace(const NotedQuestion& question, const std::string& place) const;
  void ChangeQuestion(const std::function<void(NotedQuestion&)>& change) const;
  void ForgetClosedTerminals() const;

  std::filesystem::path folder_;
  std::vector<std::string> places_;  // the terminal's comes first
  CommandOrigin origin_;
  uint64_t question_;                 // its id in the log
  std::optional<RoundId> awaited_{};  // of InPlaceOf; the question's own command can be ahead of it
};

}  // namespace decentd
