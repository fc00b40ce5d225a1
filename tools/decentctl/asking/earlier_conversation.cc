#include "tools/decentctl/asking/earlier_conversation.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "node/api/held_calls.h"
#include "node/base/text/text.h"
#include "node/codec/peer_codec.h"
#include "node/core/bytes.h"
#include "node/core/second_pass.h"
#include "node/proof/delivery.h"
#include "node/proof/facts.h"
#include "node/questions/asking/after_turn.h"
#include "node/questions/asking/check_turns.h"
#include "node/questions/asking/conversation_digests.h"
#include "node/questions/asking/policies/solo.h"
#include "node/questions/report/check_report.h"
#include "tools/decentctl/asking/stored_members.h"
#include "tools/decentctl/view/bundle_report.h"

namespace decentd {
namespace {

constexpr std::string_view kConversationStart = "decentd conversation 1\n";
constexpr std::string_view kCheckedStart = "decentd checked conversation 1\n";
constexpr std::string_view kAcceptedStart = "decentd accepted proposal 1\n";
constexpr std::string_view kStoppedStart = "decentd stopped question 1\n";

// Providers reject a call that no result follows, so calls continue as text.
std::string ReplyAsText(const InquiryResult& result) {
  const CheckedBundle& proof = *result.proof;
  const bool keeps_text = IsCheck(proof.query) || !proof.aggregate || KeepsFirstWinner(proof.reply);
  if (proof.query.parent && keeps_text) {
    return proof.query.parent->winner;
  }
  const Delivery delivery = DeliveryToUser(result);
  if (AwaitsUser(delivery)) return NoteForModels(DeliveredAnswer(proof).tool_calls);
  // The user has chosen this round, so a refused text is a part of the conversation.
  return delivery.cause.empty() || delivery.refused ? TextWithCalls(delivery.shown()) : "";
}

void AppendFindings(const CheckTurns& check, std::vector<ChatMessage>& messages) {
  if (check.findings.empty()) return;
  messages.push_back({"user", check.request});
  messages.push_back({"assistant", check.findings});
}

void WriteLongText(std::string_view text, ByteWriter& out) {
  out.U64(text.size());
  out.Raw(text);
}

std::string ReadLongText(ByteReader& in) { return std::string(in.Raw(in.U64())); }

std::string WithChecksum(std::string_view start, const ByteWriter& body) {
  return Concat(start, Sha256(body.bytes()).View(), body.bytes());
}

// The body of such a file. No value if it is damaged, or of another kind.
std::optional<ByteReader> AfterChecksum(std::string_view start, std::string_view bytes) {
  ByteReader in(bytes);
  if (in.Raw(start.size()) != start) return std::nullopt;
  const Digest checksum = in.ReadDigest();
  if (!in.ok() || checksum != Sha256(bytes.substr(start.size() + Digest::kSize)))
    return std::nullopt;
  return in;
}

Transcript AskedText(const Query& query, Audience receivers) {
  const auto asked = AskedMessages(query);
  return Transcript::Stored({asked.begin(), asked.end()}, std::move(receivers));
}

// Earlier releases read any other value than 0 as a choice, which only narrows the receivers.
constexpr uint8_t kChosenFlag = 1, kLocalFlag = 2;

void WriteStoredAudience(const Audience& audience, ByteWriter& out) {
  out.U8((audience.chosen ? kChosenFlag : 0) | (audience.local ? kLocalFlag : 0));
  WriteStoredChoice(audience.members, out);
}

Audience ReadStoredAudience(ByteReader& in) {
  const uint8_t flags = in.U8();
  return {.members = ReadStoredChoice(in),
          .chosen = (flags & kChosenFlag) != 0,
          .local = (flags & kLocalFlag) != 0};
}

// The user has decided, so a later change of the rule for proposals must not affect this file.
std::optional<EarlierConversation> DecodeAccepted(ByteReader in) {
  const absl::StatusOr<CheckedBundle> second = VerifyBundleOrLocal(in.Raw(in.U64()), nullptr);
  if (!second.ok() || !second->aggregate) return std::nullopt;
  EarlierConversation accepted{
      AskedText(second->query, AudienceAfterRound(second->roster, second->query)),
      second->roster.cluster_id(), /*is_text=*/true};
  accepted.text.Edit().push_back(
      {"assistant", AnswerAt(*second, WinnerIn(*second->aggregate)).text});
  return accepted;
}

std::optional<EarlierConversation> DecodeStopped(ByteReader in) {
  const std::optional<Query> query = DecodeQuery(ReadLongText(in));
  if (!query) return std::nullopt;
  Audience receivers = ReadStoredAudience(in);
  receivers.local |= query->local;
  EarlierConversation conversation{AskedText(*query, std::move(receivers))};
  conversation.is_solo = IsSolo(*query);
  conversation.stopped = conversation.messages().size() - 1;
  const std::string text = ReadLongText(in);
  if (!IsBlank(text)) conversation.text.Edit().push_back({"assistant", Concat(text, kNoteOfStop)});
  return conversation;
}

std::optional<EarlierConversation> DecodeAnswered(const std::string& bytes) {
  if (const auto stopped = AfterChecksum(kStoppedStart, bytes)) return DecodeStopped(*stopped);
  if (const auto accepted = AfterChecksum(kAcceptedStart, bytes)) return DecodeAccepted(*accepted);
  std::optional<ByteReader> in = AfterChecksum(kConversationStart, bytes);
  if (!in) {
    const absl::StatusOr<CheckedBundle> proof = VerifyBundleOrLocal(bytes, nullptr);
    if (!proof.ok() || !proof->aggregate) return std::nullopt;
    return ConversationOf(std::make_shared<CheckedBundle>(*proof));
  }
  EarlierConversation conversation{Transcript::Stored({}, ReadStoredAudience(*in))};
  do {
    ChatMessage& message = conversation.text.Edit().emplace_back();
    message.role = in->String();
    message.content = in->Raw(in->U64());
    if (!in->ok()) return std::nullopt;
  } while (!in->AtEnd());
  return conversation;
}

// REQUIRES: the text lacks the findings.
void AddCheck(CheckOfConversation check, EarlierConversation& conversation) {
  std::vector<ChatMessage>& messages = conversation.text.Edit();
  for (const CheckTurns& one : check.turns) AppendFindings(one, messages);
  const SentTurn checks{SentTurn::Kind::kCheck, {check.consented}};
  conversation.text =
      Transcript::Stored(std::move(messages), AudienceAfter(conversation.receivers(), checks));
  conversation.check = std::move(check);
}

}  // namespace

EarlierConversation ConversationOf(const SharedProof& proof) {
  EarlierConversation earlier{
      AskedText(proof->query, AudienceAfterRound(proof->roster, proof->query)),
      proof->roster.cluster_id()};
  const std::string reply = ReplyAsText(ResultOfOneRound(proof));
  if (!IsBlank(reply)) earlier.text.Edit().push_back({"assistant", reply});
  if (IsCheck(proof->query)) {
    AppendFindings({kAskForCheck, FindingsToContinue(*proof)}, earlier.text.Edit());
  }
  earlier.is_text = !IsBlank(reply) && !proof->query.review && !AssuranceOf(*proof);
  earlier.is_solo = IsSolo(proof->query);
  earlier.round = proof->round;
  if (proof->aggregate) earlier.turns.answered = proof->bytes;
  return earlier;
}

EarlierConversation WithCheck(const EarlierConversation& conversation, CheckOfConversation check) {
  EarlierConversation changed = conversation;
  changed.text.Edit().resize(conversation.WithoutCheck().size());
  changed.turns.last() = EncodeWithCheck({SplitCheck(changed.turns.last()).answer_bytes, check});
  AddCheck(std::move(check), changed);
  return changed;
}

std::string FindingsToContinue(const RoundReport& report) {
  const bool is_checked = CheckOf(report).value().outcome != CheckOutcome::kNotChecked;
  return is_checked ? CheckMarkdown(report) : "";
}

std::string EncodeConversation(const std::vector<ChatMessage>& messages, const Audience& audience) {
  ByteWriter out;
  WriteStoredAudience(audience, out);
  for (const ChatMessage& message : messages) {
    out.String(message.role);
    WriteLongText(message.content, out);
  }
  return WithChecksum(kConversationStart, out);
}

std::string EncodeAccepted(const CheckedBundle& second) {
  ByteWriter out;
  WriteLongText(second.bytes, out);
  return WithChecksum(kAcceptedStart, out);
}

std::string EncodeStopped(const std::string& body, const Audience& audience,
                          const std::string& text) {
  ByteWriter out;
  WriteLongText(body, out);
  WriteStoredAudience(audience, out);
  WriteLongText(text, out);
  return WithChecksum(kStoppedStart, out);
}

std::string EncodeWithCheck(const CheckedBytes& parts) {
  const auto& [answer_bytes, check] = parts;
  if (check.consented.empty() && check.turns.empty()) return answer_bytes;
  ByteWriter out;
  WriteStoredChoice(check.consented, out);
  WriteLongText("", out);  // the format's place for findings without a request
  WriteLongText(answer_bytes, out);
  for (const CheckTurns& one : check.turns) {
    WriteLongText(one.request, out);
    WriteLongText(one.findings, out);
  }
  return WithChecksum(kCheckedStart, out);
}

CheckedBytes SplitCheck(const std::string& bytes) {
  std::optional<ByteReader> in = AfterChecksum(kCheckedStart, bytes);
  if (!in) return {bytes};
  CheckOfConversation check{ReadStoredChoice(*in)};
  check.turns = {{kAskForCheck, ReadLongText(*in)}};
  std::string answer_bytes = ReadLongText(*in);
  while (in->ok() && !in->AtEnd()) check.turns.push_back({ReadLongText(*in), ReadLongText(*in)});
  std::erase_if(check.turns, [](const CheckTurns& one) { return one.findings.empty(); });
  return {std::move(answer_bytes), std::move(check)};
}

void StoredTurns::DropConsent() {
  for (std::string* part : {&answered, &stopped}) {
    CheckedBytes split = SplitCheck(*part);
    split.check.consented.clear();
    *part = EncodeWithCheck(split);
  }
}

std::optional<StoredTurns> WithoutLastTurn(const EarlierConversation& conversation) {
  if (CheckOfConversation check = conversation.check; !check.turns.empty()) {
    check.turns.pop_back();
    return WithCheck(conversation, std::move(check)).turns;
  }
  std::vector<ChatMessage> messages = conversation.messages();
  if (!messages.empty()) messages.pop_back();
  while (!messages.empty() && messages.back().role != "assistant") messages.pop_back();
  if (messages.empty()) return StoredTurns();
  const auto has_pictures = [](const ChatMessage& message) { return !message.images.empty(); };
  if (std::ranges::any_of(messages, has_pictures)) return std::nullopt;
  return StoredTurns{EncodeConversation(messages, conversation.receivers())};
}

std::optional<EarlierConversation> DecodeConversation(StoredTurns turns) {
  CheckedBytes split = SplitCheck(turns.last());
  std::optional<EarlierConversation> conversation = DecodeAnswered(split.answer_bytes);
  if (!conversation) return std::nullopt;
  AddCheck(std::move(split.check), *conversation);
  conversation->turns = std::move(turns);
  return conversation;
}

}  // namespace decentd
