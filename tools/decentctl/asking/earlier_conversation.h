// The start of a follow-up, and its stored form. That is the proof of the last answer, so it
// outlives the nodes' rounds. A review can have many proofs, so it has the messages and a checksum.
// An accepted proposal has a mark, and the proof of its second pass. A stopped question has its
// query, its receivers and the shown text. A check puts a CheckOfConversation around any of these.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "node/questions/asking/inquiry.h"
#include "node/questions/asking/transcript.h"
#include "node/questions/report/round_report.h"

namespace decentd {

// The two turns of one check. `request` names the checked answer: kAskForCheck for the last one.
struct CheckTurns {
  std::string request, findings;
};

// The part of a conversation that its checks have added.
struct CheckOfConversation {
  MemberList consented{};           // they receive further checks, but no follow-up
  std::vector<CheckTurns> turns{};  // since the last question, oldest first
};

// A stored form in its two parts. `answer_bytes`: a proof, or a result of EncodeConversation,
// EncodeAccepted or EncodeStopped.
struct CheckedBytes {
  std::string answer_bytes;
  CheckOfConversation check{};
};
std::string EncodeWithCheck(const CheckedBytes& parts);
CheckedBytes SplitCheck(const std::string& bytes);

// A conversation as it is stored. Each part is a result of EncodeWithCheck, or empty.
struct StoredTurns {
  std::string answered{};  // up to the last answer
  std::string stopped{};   // the same turns, and the questions that the user has stopped since

  bool empty() const { return answered.empty() && stopped.empty(); }
  // The part that has all turns.
  const std::string& last() const { return stopped.empty() ? answered : stopped; }
  std::string& last() { return stopped.empty() ? answered : stopped; }
  void DropConsent();
};

// A conversation that a question can follow. Invariant: `turns` are empty, or decode to the rest.
struct EarlierConversation {
  // Ends with the delivered answer or the note of held calls, if the round has one of them. The
  // findings of a check follow that answer.
  Transcript text;
  Digest cluster_id{};   // of the proof, if it has one
  bool is_text = false;  // its last round has delivered a text, without calls or a review
  bool is_solo = false;  // its last round has asked decent-solo
  CheckOfConversation check{};
  StoredTurns turns{};
  std::optional<RoundId> round{};  // of its last answer, if that is the reply of a round
  // The position of the last question in `text`, if the user has stopped it.
  std::optional<size_t> stopped{};

  const std::vector<ChatMessage>& messages() const { return text.messages(); }
  const Audience& receivers() const { return text.receivers().value(); }
  std::span<const ChatMessage> WithoutCheck() const {
    return std::span(messages()).first(messages().size() - 2 * check.turns.size());
  }
};
EarlierConversation ConversationOf(const SharedProof& proof);
// The same conversation after a change of its `check`. REQUIRES: it has stored turns.
EarlierConversation WithCheck(const EarlierConversation& conversation, CheckOfConversation check);

// Empty if the judges could not check the text, so that the user can try again. REQUIRES: a check.
std::string FindingsToContinue(const RoundReport& report);

// Keeps only the roles and the texts of the messages.
std::string EncodeConversation(const std::vector<ChatMessage>& messages, const Audience& audience);
// The conversation ends with the best answer of this decided second pass, instead of its reply.
std::string EncodeAccepted(const CheckedBundle& second);
// `body`: of the signed query. `text`: the part of a solo's answer that the user has seen.
std::string EncodeStopped(const std::string& body, const Audience& audience,
                          const std::string& text);
// The same conversation without its last question or check. No value if the rest has pictures,
// which only a proof stores.
std::optional<StoredTurns> WithoutLastTurn(const EarlierConversation& conversation);
// No value if the turns are damaged.
std::optional<EarlierConversation> DecodeConversation(StoredTurns turns);

}  // namespace decentd
