// The start of a follow-up, and its file. The file is the proof of the last answer, so it outlives
// the nodes' rounds. A review can have many proofs, so its file has the messages and a checksum.
// An accepted proposal has a mark, and the proof of its second pass. A stopped question has its
// query, its receivers and the shown text. After a check, the file has a CheckOfConversation around
// any of these.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "node/questions/asking/inquiry.h"
#include "node/questions/asking/transcript.h"
#include "node/questions/report/round_report.h"
#include "tools/decentctl/asking/question_log.h"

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

struct EarlierConversation {
  // Ends with the delivered answer or the note of held calls, if the round has one of them. The
  // findings of a check follow that answer.
  Transcript text;
  Digest cluster_id{};   // of the proof, if it has one
  bool is_text = false;  // its last round has delivered a text, without calls or a review
  bool is_solo = false;  // its last round has asked decent-solo
  CheckOfConversation check{};
  std::string answer_bytes{};  // its file without `check`
  // The position of the last question in `text`, if the user has stopped it.
  std::optional<size_t> stopped{};
  Doubt doubt = Doubt::kNone;  // a conversation that the user names by its id has none
  bool is_widened = false;     // a person has just agreed to send it to further members

  const std::vector<ChatMessage>& messages() const { return text.messages(); }
  const Audience& receivers() const { return text.receivers().value(); }
  std::span<const ChatMessage> WithoutCheck() const {
    return std::span(messages()).first(messages().size() - 2 * check.turns.size());
  }
};
EarlierConversation ConversationOf(const SharedProof& proof);

// Empty if the judges could not check the text, so that the user can try again. REQUIRES: a check.
std::string FindingsToContinue(const RoundReport& report);

// Keeps only the roles and the texts of the messages.
std::string EncodeConversation(const std::vector<ChatMessage>& messages, const Audience& audience);
// The conversation ends with the best answer of this decided second pass, instead of its reply.
std::string EncodeAccepted(const CheckedBundle& second);
// `body`: of the signed query. `text`: the part of a solo's answer that the user has seen.
std::string EncodeStopped(const std::string& body, const Audience& audience,
                          const std::string& text);
// `answer_bytes`: a proof, or the result of one of these three functions.
std::string EncodeWithCheck(const std::string& answer_bytes, const CheckOfConversation& check);
// Reads all kinds of files. No value if the file is damaged.
std::optional<EarlierConversation> DecodeConversation(const std::string& bytes);

}  // namespace decentd
