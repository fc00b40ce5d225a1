// A user's last conversation with one council, for `ask --continue`. Its file is the proof of the
// last answer, so it outlives the nodes' rounds, and damage is detected.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/council/inquiry.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

// The start of a follow-up.
struct EarlierConversation {
  // Ends with the delivered answer or the note of held calls, if the round has one of them.
  std::vector<ChatMessage> messages;
  Choice kept;
};
EarlierConversation ConversationOf(const SharedProof& proof);

// Several processes can use the same conversation. The last answer replaces the others.
class LastConversation {
 public:
  // The client's key and the roster's path identify a council, because they outlive its upgrades.
  explicit LastConversation(const OnlineSetup& setup);

  // NOT_FOUND or DATA_LOSS, with advice.
  absl::StatusOr<EarlierConversation> Load() const;
  // Atomic. Only the user can read the file. REQUIRES: the round is decided.
  absl::Status Save(const InquiryResult& result) const;
  bool Exists() const;

  // Notes a question without an answer, until the next Save. `round`: it can still get one there.
  void MarkUnanswered(const std::optional<RoundId>& round = std::nullopt) const;
  bool HasUnanswered() const;
  std::optional<RoundId> UnansweredRound() const;
  // Notes the members that a question has chosen, until the next Save. Empty: the whole council.
  void MarkChoice(const std::string& members) const;
  std::string UnansweredChoice() const;

 private:
  std::string PathWith(const std::string& ending) const { return path_.string() + ending; }

  std::filesystem::path path_;  // empty without a home folder
};

}  // namespace decentd
