#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/api/openai/compaction.h"
#include "node/api/openai/responses.h"
#include "node/base/json/bounded_json.h"
#include "node/base/text/text.h"
#include "node/core/nonce_marks.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/after_turn.h"
#include "node/questions/asking/check_turns.h"
#include "node/questions/asking/council_models.h"

namespace decentd {
namespace {

// The beginning of the first message.
std::string_view InstructionsOf(const Query& query) {
  return Utf8Prefix(query.messages.front().content, InstructionBytes(query));
}

// Of an id that consists of the prefix and the round.
std::optional<RoundId> RoundInId(std::string_view id, std::string_view prefix) {
  const auto digest =
      id.starts_with(prefix) ? Digest::FromHex(id.substr(prefix.size())) : std::nullopt;
  return digest ? std::optional(RoundId{*digest}) : std::nullopt;
}

std::optional<StoredResult> FindResponse(std::string_view id, const RequestContext& context) {
  const std::optional<RoundId> round = RoundInId(id, "resp_");
  return round ? context.find_result(*round) : std::nullopt;
}

// Null if the id has another prefix, or if this node lacks the round.
std::shared_ptr<const EarlierAnswer> AnswerOfItem(std::string_view id, std::string_view prefix,
                                                  const RequestContext& context) {
  const std::optional<RoundId> round = RoundInId(id, prefix);
  return round ? context.find_answer(*round) : nullptr;
}

// The parameters that a reply repeats, as far as the query has them.
Json RepeatedParams(const CheckedBundle& proof) {
  const Query& query = proof.query;
  constexpr const char* kChoices[] = {"auto", "none", "required"};
  Json params = {{"model", ModelNameOf(query, proof.roster)},
                 {"instructions", OrNull(std::string(InstructionsOf(query)))},
                 {"max_output_tokens", OrNull(query.sampling.max_tokens)},
                 {"temperature", OrNull(query.sampling.temperature)},
                 {"top_p", OrNull(query.sampling.top_p)},
                 {"parallel_tool_calls", !query.offer.one_call},
                 {"tool_choice", kChoices[static_cast<size_t>(query.offer.use)]}};
  Json allowed;
  for (const auto* tools : {&query.offer.tools, &query.offer.other_tools}) {
    for (const Tool& tool : *tools) {
      const std::string type = FormOfStoredTool(tool).type;
      Json json = {{"type", type}};
      if (FindBuiltInTool(type) == nullptr) json["name"] = tool.name;
      if (tools == &query.offer.tools) allowed.push_back(json);
      if (json.contains("name")) json["description"] = OrNull(tool.description);
      if (type == "function") json["parameters"] = llm::BoundedObject(tool.parameters);
      if (type == "function" && tool.strict) json["strict"] = true;
      params["tools"].push_back(std::move(json));
    }
  }
  if (!query.offer.other_tools.empty() && query.offer.use != ToolUse::kNone) {
    Json& choice = params["tool_choice"];
    choice = allowed.size() == 1 && query.offer.use == ToolUse::kRequired
                 ? allowed[0]
                 : Json{{"type", "allowed_tools"}, {"mode", choice}, {"tools", allowed}};
  }
  if (Json format = llm::BoundedObject(query.sampling.response_format); format.is_object()) {
    const Json schema = format.value("json_schema", Json());
    format.erase("json_schema");
    if (schema.is_object()) format.update(schema);
    params["text"]["format"] = std::move(format);
  }
  return params;
}

}  // namespace

std::vector<ChatMessage> InputOfQuery(const Query& query) {
  const auto asked = AskedMessages(query);
  std::vector<ChatMessage> input(asked.begin(), asked.end());
  if (const size_t bytes = InstructionsOf(query).size(); bytes != 0) {
    input.front().content.erase(0, bytes + 2);  // with the empty line before the next message
    if (input.front().content.empty()) input.erase(input.begin());
  }
  if (IsCheck(query)) {
    input.push_back({"assistant", query.parent->winner});
    input.push_back({"user", kAskForCheck});
  }
  return input;
}

void AddPreviousResponse(const Param& id, OnWithheld on_withheld, const RequestContext& context,
                         MessageBuilder& messages) {
  const std::optional<StoredResult> previous = FindResponse(id.Text(), context);
  if (!previous ||
      (previous->only_history && !previous->result.approved && on_withheld != OnWithheld::kAsk)) {
    id.Refuse("names no response that this node has; send the conversation as 'input'",
              "previous_response_not_found");
  }
  const RoundResult& result = previous->result;
  const bool compacted = HasSummary(result);
  std::vector<ChatMessage> earlier = InputOfQuery(result.proof->query);
  if (compacted) earlier = KeptMessages(std::move(earlier));
  earlier.push_back(compacted ? SummaryMessage(SummaryOf(result)) : result.message);
  messages.AddStored(Transcript::Stored(
      std::move(earlier), AudienceAfterRound(result.proof->roster, result.proof->query)));
}

void AddReferencedItem(const Param& reference, const RequestContext& context,
                       MessageBuilder& messages) {
  const std::string_view id = reference["id"].Name();
  if (id.starts_with("rs_")) return reference.Ignore();  // progress
  if (const auto answer = AnswerOfItem(id, "msg_", context)) {
    return messages.AddStored(
        Transcript::Stored({{"assistant", answer->message.content}}, answer->receivers));
  }
  if (const auto answer = AnswerOfItem(id, "cmp_", context)) {
    return messages.AddStored(
        Transcript::Stored({SummaryMessage(SummaryOf(*answer))}, answer->receivers));
  }
  const size_t last = id.rfind('_');
  const auto answer =
      AnswerOfItem(id.substr(0, last), id.starts_with("ctc_") ? "ctc_" : "fc_", context);
  size_t index = 0;
  if (!answer || !ParseNumber(id.substr(last + 1), index) ||
      index >= answer->message.tool_calls.size()) {
    reference["id"].Refuse("names no item that this node has; send the item itself",
                           "item_not_found");
  }
  ChatMessage call{"assistant", ""};
  call.tool_calls = {answer->message.tool_calls[index]};
  messages.AddStoredCalls(Transcript::Stored({std::move(call)}, answer->receivers));
}

void AddSummaryItem(const Param& item, const RequestContext& context, MessageBuilder& messages) {
  SummaryItem summary = ReadCompactionItem(item);
  if (!summary.receivers) {
    const auto answer = AnswerOfItem(item["id"].Text(), "cmp_", context);
    summary.receivers = answer ? answer->receivers : Audience{context.members_at_upgrade};
  }
  messages.AddStored(Transcript::Stored({std::move(summary.message)}, *summary.receivers));
}

Json StoredResponse(const std::string& id, std::string_view, const RequestContext& context) {
  const std::optional<StoredResult> stored = FindResponse(id, context);
  if (!stored || stored->only_history) {
    throw Refused{{.status = 404,
                   .message = "this node has no completed response with this id; "
                              "GET /v1/rounds/{id} also shows open and failed rounds",
                   .param = "id",
                   .code = "response_not_found"}};
  }
  const Query& query = stored->result.proof->query;
  ResponseHead head(RepeatedParams(*stored->result.proof), stored->created);
  for (const Tool& tool : query.offer.tools) head.forms.emplace(tool.name, FormOfStoredTool(tool));
  head.compacts = HasSummary(stored->result);
  return WholeResponse(head, stored->result);
}

}  // namespace decentd
