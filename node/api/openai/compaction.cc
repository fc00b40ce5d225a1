#include "node/api/openai/compaction.h"

#include <string_view>
#include <utility>

#include "absl/strings/escaping.h"
#include "node/api/held_calls.h"
#include "node/api/members_param.h"
#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/approval_code.h"
#include "node/stored/summaries.h"

namespace decentd {
namespace {

// Clients store this mark in their items. After it, a line of JSON has the receivers.
constexpr std::string_view kSummaryMark = "decentd-summary-of:";
constexpr std::string_view kSummaryHead =
    "[Your own summary of the conversation so far, which replaces your earlier steps:]\n";

Json InputParts(const ChatMessage& message) {
  Json parts = Json::array();
  size_t done = 0;
  const auto add_text_until = [&](size_t end) {
    if (end == done) return;
    parts.push_back({{"type", "input_text"}, {"text", message.content.substr(done, end - done)}});
    done = end;
  };
  for (const Image& image : message.images) {
    add_text_until(image.position);
    const std::string url =
        Concat("data:", image.media_type, ";base64,", absl::Base64Escape(image.bytes));
    parts.push_back({{"type", "input_image"}, {"image_url", url}, {"detail", "auto"}});
    if (done < message.content.size() && message.content[done] == '\n') ++done;  // joins the parts
  }
  add_text_until(message.content.size());
  return parts;
}

}  // namespace

bool HasSummary(const RoundResult& result) {
  return AskedMessages(result.proof->query).back().content == kAskForSummary &&
         result.ending == RoundResult::Ending::kComplete && !IsBlank(result.message.content);
}

std::string SummaryOf(const RoundResult& result) {
  return SummaryOf(EarlierAnswer{result.message, NoteOfDeclinedCalls(result.proof->query)});
}

std::string SummaryOf(const EarlierAnswer& answer) {
  const std::string& note = answer.declined_calls;
  return Concat(answer.message.content, note.empty() ? "" : "\n\n", note);
}

Json CompactionItem(const RoundResult& result) {
  if (!HasSummary(result)) {
    ApiError error = ServerError(
        502, "compaction_failed",
        Concat("the council has written no complete summary: ",
               result.ending == RoundResult::Ending::kTokenLimit ? "the token limit was reached"
                                                                 : "the models declined",
               "; keep the conversation"));
    error.round = result.proof->round;
    error.details = result.extras;
    throw Refused{std::move(error)};
  }
  const Audience receivers = AudienceOf(result.proof->roster, result.proof->query);
  Json line = {{"members", Json::array()}, {"chosen", receivers.chosen}};
  for (const auto& [name, model] : receivers.members) {
    line["members"].push_back({{"name", name}, {"model", OrNull(model.value_or(""))}});
  }
  return {{"type", "compaction"},
          {"id", Concat("cmp_", result.proof->round.Hex())},
          {"encrypted_content", Concat(kSummaryMark, Dump(line), "\n", SummaryOf(result))}};
}

ChatMessage SummaryMessage(const std::string& summary) {
  ChatMessage message{"user", Concat(kSummaryHead, summary)};
  RemoveApprovalCodes(message);  // a model wrote it
  return message;
}

SummaryItem ReadCompactionItem(const Param& item) {
  const std::string& content = item["encrypted_content"].Text();
  if (const auto text = SummaryWithoutReceivers(content)) return {SummaryMessage(*text)};
  const size_t line_end = content.find('\n');
  if (!content.starts_with(kSummaryMark) || line_end == std::string::npos) {
    item.Unsupported(
        "only the provider that wrote this summary can read it, so start a new "
        "conversation");
  }
  JsonRequest line =
      JsonRequest::Read(content.substr(kSummaryMark.size(), line_end - kSummaryMark.size()));
  return {SummaryMessage(content.substr(line_end + 1)),
          Audience{ReadChoice(line.root()["members"]).list(), line.root()["chosen"].Flag(true)}};
}

std::vector<ChatMessage> KeptMessages(std::vector<ChatMessage> input) {
  std::erase_if(input, [](const ChatMessage& message) {
    return (message.role != "user" && message.role != "system") ||
           message.content == kAskForSummary || message.content.starts_with(kSummaryHead);
  });
  return input;
}

Json KeptItems(std::vector<ChatMessage> input, const RoundId& round) {
  Json items = Json::array();
  for (const ChatMessage& message : KeptMessages(std::move(input))) {
    items.push_back({{"type", "message"},
                     {"id", Concat("msg_", round.Hex(), "_", items.size())},
                     {"status", "completed"},
                     {"role", message.role == "user" ? "user" : "developer"},
                     {"content", InputParts(message)}});
  }
  return items;
}

}  // namespace decentd
