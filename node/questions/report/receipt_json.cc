#include "node/questions/report/receipt_json.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/core/equal_answers.h"
#include "node/proof/bill.h"
#include "node/proof/delivery.h"

namespace decentd {
namespace {

constexpr std::pair<const char*, std::string Receipt::*> kReceiptParts[] = {
    {"bytes", &Receipt::bytes},
    {"roster", &Receipt::roster},
    {"query", &Receipt::query},
    {"winner", &Receipt::winner},
    {"delivery", &Receipt::delivery}};

// Null if it is missing.
const Json& PartOf(const Json& object, const char* name) {
  static const Json null;
  return object.contains(name) ? object[name] : null;
}

absl::StatusOr<Receipt> ReadReceipt(const Json& json) {
  Receipt receipt;
  for (const auto& [name, part] : kReceiptParts) {
    const Json& value = PartOf(json, name);
    if (value.is_null()) continue;
    if (!value.is_string() ||
        !absl::Base64Unescape(value.get_ref<const std::string&>(), &(receipt.*part))) {
      return InvalidArgument("encoding: '", name, "' is not in base64");
    }
  }
  if (!receipt.bytes.empty()) return receipt;
  return InvalidArgument("encoding: the JSON has no receipt; ask with \"receipt\": true");
}

// A node can omit the text beside calls if no judge has read it (DeliveredAnswer).
bool IsSignedText(const Json& text, const CheckedReceipt& receipt) {
  if (!receipt.winner) {
    return receipt.verdict.outcome == Outcome::kTooFewAnswers &&
           (text == kRefusalText || text == "");
  }
  if (receipt.withheld) return receipt.withheld == Withheld::kNo && text == receipt.winner->text;
  return text == receipt.winner->text ||
         (text == "" && receipt.verdict.unjudged() && !receipt.winner->tool_calls.empty());
}

// The text and calls in a reply. The place in the reply selects the format, because a node could
// choose a `type` that clients ignore.
class DeliveredMessage {
 public:
  void ReadChat(const Json& message) {
    CheckRole(message);
    AddText(PartOf(message, "content"));
    AddText(PartOf(message, "refusal"));
    known_ &= PartOf(message, "function_call").is_null();
    for (const Json& call : PartOf(message, "tool_calls")) {
      known_ &= PartOf(call, "type") == "function";
      AddCall(PartOf(call, "function"), "arguments");
    }
  }

  void ReadResponse(const Json& output) {
    for (const Json& item : output) {
      if (PartOf(item, "type") == "function_call") {
        AddCall(item, "arguments");
        continue;
      }
      known_ &= PartOf(item, "type") == "message";
      CheckRole(item);
      for (const Json& part : PartOf(item, "content")) {
        const Json& type = PartOf(part, "type");
        known_ &= type == "output_text" || type == "refusal";
        AddText(PartOf(part, type == "refusal" ? "refusal" : "text"));
      }
    }
  }

  void ReadBlocks(const Json& message) {
    CheckRole(message);
    for (const Json& block : message["content"]) {
      if (PartOf(block, "type") == "tool_use") {
        AddCall(block, "input");
        continue;
      }
      known_ &= PartOf(block, "type") == "text";
      AddText(PartOf(block, "text"));
    }
  }

  bool IsWinnerOf(const CheckedReceipt& receipt) const {
    const Answer winner = receipt.winner.value_or(Answer{});
    return known_ && !receipt.candidate && IsSignedText(text_, receipt) &&
           std::ranges::equal(calls_, winner.tool_calls, IsSameCall);
  }

 private:
  // Clients append the message to their conversation, where another role has more authority.
  void CheckRole(const Json& message) { known_ &= PartOf(message, "role") == "assistant"; }

  // The text must be in one piece, because a client may read only one.
  void AddText(const Json& text) {
    if (text.is_null()) return;
    known_ &= !std::exchange(has_text_, true);
    text_ = text;
  }

  void AddCall(const Json& call, const char* arguments) {
    known_ &= PartOf(call, "namespace").is_null();
    calls_.emplace_back(PartOf(call, "name"), PartOf(call, arguments));
  }

  static bool IsSameCall(const std::pair<Json, Json>& delivered, const ToolCall& call) {
    const auto& [name, arguments] = delivered;
    if (name != call.name) return false;
    if (!arguments.is_object()) return arguments == call.arguments;
    return CallDigest({"", call.name, Dump(arguments)}) == CallDigest(call);
  }

  bool known_ = true, has_text_ = false;
  Json text_ = "";
  std::vector<std::pair<Json, Json>> calls_;
};

// The verdict names only the first rank.
bool IsSignedRanking(const Json& answers, const CheckedReceipt& receipt) {
  if (!receipt.query || !receipt.candidate || !answers.is_array()) return false;
  for (size_t i = 0; i < answers.size(); ++i) {
    const Json& rank = PartOf(answers[i], "rank");
    const bool fits = i == *receipt.candidate
                          ? rank == 1
                          : rank.is_number() && rank >= 2 && rank <= answers.size();
    if (!fits || PartOf(answers[i], "index") != i) return false;
  }
  return answers.size() == receipt.query->candidates.size();
}

// How the chat, Responses and Messages APIs report each finish reason of a signed reply.
struct FinishNames {
  std::string_view chat, incomplete, stop_reason;
};
constexpr FinishNames kFinishNames[] = {{"stop", "", "end_turn"},
                                        {"tool_calls", "", "tool_use"},
                                        {"length", "max_output_tokens", "max_tokens"},
                                        {"content_filter", "content_filter", "refusal"}};

bool HasSignedFinish(const Json& reply, const std::string& reason) {
  const auto* names = std::ranges::find(kFinishNames, reason, &FinishNames::chat);
  if (names == std::end(kFinishNames)) return false;
  const auto has = [](const Json& object, const char* member, std::string_view value) {
    return PartOf(object, member) == OrNull(std::string(value));
  };
  for (const Json& choice : PartOf(reply, "choices")) {
    if (!has(choice, "finish_reason", names->chat)) return false;
  }
  if (reply.contains("content") && !has(reply, "stop_reason", names->stop_reason)) return false;
  return !reply.contains("output") ||
         (has(reply, "status", names->incomplete.empty() ? "completed" : "incomplete") &&
          has(PartOf(reply, "incomplete_details"), "reason", names->incomplete));
}

// Each number in `usage` must be the signed one. Counts that the council does not sign must be 0.
bool HasSignedCounts(const Json& usage, const Bill& bill, bool input_has_cached) {
  const std::map<std::string_view, uint64_t> counts{
      {"prompt_tokens", bill.prompt_tokens},
      {"input_tokens", bill.prompt_tokens - (input_has_cached ? 0 : bill.cached_tokens)},
      {"completion_tokens", bill.completion_tokens},
      {"output_tokens", bill.completion_tokens},
      {"total_tokens", bill.total_tokens()},
      {"cached_tokens", bill.cached_tokens},
      {"cache_read_input_tokens", bill.cached_tokens}};
  for (const auto& [name, value] : usage.items()) {
    const auto count = counts.find(name);
    const bool fits = value.is_object()       ? HasSignedCounts(value, bill, input_has_cached)
                      : count == counts.end() ? value.is_null() || value == 0
                                              : value.is_null() || value == count->second;
    if (!fits) return false;
  }
  return true;
}

// Clients of different APIs read different members, so each one that exists must match.
bool IsSignedReply(const Json& reply, const CheckedReceipt& receipt) {
  std::vector<bool> matches;
  const auto compare = [&](auto read, const Json& json) {
    DeliveredMessage message;
    (message.*read)(json);
    matches.push_back(message.IsWinnerOf(receipt));
  };
  for (const Json& choice : PartOf(reply, "choices")) {
    compare(&DeliveredMessage::ReadChat, PartOf(choice, "message"));
  }
  if (reply.contains("output")) compare(&DeliveredMessage::ReadResponse, reply["output"]);
  if (reply.contains("content")) compare(&DeliveredMessage::ReadBlocks, reply);
  if (reply.contains("output_text")) {
    matches.push_back(IsSignedText(reply["output_text"], receipt));
  }
  if (reply.contains("winner")) {
    matches.push_back(receipt.candidate && reply["winner"] == *receipt.candidate);
  }
  if (reply.contains("answers")) matches.push_back(IsSignedRanking(reply["answers"], receipt));
  if (!PartOf(reply, "error").is_null()) {
    // The agreed failure, or the calls of a decided round are withheld.
    matches.push_back(receipt.verdict.outcome != Outcome::kDecided || receipt.may_be_held ||
                      (receipt.withheld ? receipt.withheld != Withheld::kNo
                                        : receipt.winner && !receipt.winner->tool_calls.empty()));
  }
  if (receipt.withheld == Withheld::kNo && !receipt.candidate &&
      (!HasSignedFinish(reply, receipt.winner->finish_reason) ||
       !HasSignedCounts(PartOf(reply, "usage"), LastAttempt(*receipt.winner),
                        !reply.contains("content")))) {
    return false;
  }
  return receipt.query && !matches.empty() && std::ranges::count(matches, false) == 0;
}

}  // namespace

Json ReceiptJson(const CheckedBundle& bundle) {
  const Receipt receipt = MakeReceipt(bundle);
  Json json;
  for (const auto& [name, part] : kReceiptParts) {
    json[name] = OrNull(absl::Base64Escape(receipt.*part));
  }
  if (receipt.delivery.empty()) json.erase("delivery");
  return json;
}

absl::StatusOr<CheckedReceipt> VerifyReceiptJson(std::string_view text, const Roster* trusted) {
  Json json;
  if (const absl::Status status = ReadJson(text, json, {.unique_names = true}); !status.ok()) {
    return InvalidArgument("encoding: ", status.message());
  }
  // With any other member, the object counts as a reply. A node cannot avoid the comparison.
  const bool alone = std::ranges::count_if(kReceiptParts, [&](const auto& part) {
                       return json.contains(part.first);
                     }) == std::ssize(json);
  const Json& holder = json.contains("receipt") ? json : PartOf(json, "error");
  const absl::StatusOr<Receipt> receipt = ReadReceipt(alone ? json : PartOf(holder, "receipt"));
  if (!receipt.ok()) return receipt.status();
  absl::StatusOr<CheckedReceipt> checked = VerifyReceipt(*receipt, trusted);
  if (!checked.ok() || alone) return checked;
  if (!IsSignedReply(json, *checked)) {
    return InvalidArgument("reply: the reply differs from the result that the receipt shows");
  }
  checked->checks.push_back({"reply", "it matches the signed result"});
  return checked;
}

}  // namespace decentd
