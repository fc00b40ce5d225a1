#include "node/api/openai/chat_request.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/api/common_params.h"
#include "node/api/format_param.h"
#include "node/api/openai/chat_messages.h"
#include "node/api/openai/chat_reply.h"
#include "node/api/openai/chat_tools.h"
#include "node/questions/asking/revision.h"

namespace decentd {
namespace {

// Parameters that the client relies on, but that a Query cannot carry.
void RefuseUnsupported(const Param& body) {
  const auto refuse = [&](const char* name, const char* advice, const Json& neutral = {}) {
    if (body[name] && body[name].Use() != neutral) body[name].Unsupported(advice);
  };
  refuse("n", "send one request for each answer", 1);
  refuse("functions", "use 'tools'", Json::array());
  refuse("logit_bias", "the members' models have different tokens", Json::object());
  refuse("modalities", "the council answers with text", Json::array({"text"}));
  refuse("audio", "the council answers with text");
  for (const char* name :
       {"structured_outputs", "guided_json", "guided_regex", "guided_choice", "guided_grammar"}) {
    refuse(name, "use 'response_format'");
  }
}

std::optional<int64_t> ReadSeed(const Param& seed) {
  if (!seed) return std::nullopt;
  const Json& value = seed.Use();
  if (!value.is_number_integer() ||
      (value.is_number_unsigned() && value.get<uint64_t>() > INT64_MAX)) {
    seed.Refuse("must be an integer of 64 bits");
  }
  return value.get<int64_t>();
}

std::string ReadResponseFormat(const Param& format) {
  const std::string type = format["type"].Text();
  if (!format || type == "text") return "";
  if (type == "json_object" ||
      (type == "json_schema" && format["json_schema"].Peek().is_object())) {
    return ResponseFormatText(format.Use(), format);
  }
  format.Refuse("must have the type text, json_object, or json_schema with a json_schema object");
}

// Cursor defines a custom tool without the inner object. It then treats the input as the arguments
// of a function, in replies and in earlier calls.
void WrapFlatInputs(const ToolForms& forms, std::vector<ChatMessage>& messages) {
  for (ChatMessage& message : messages) {
    for (ToolCall& call : message.tool_calls) {
      const ToolForm form = FormOfCall(forms, call);
      if (form.type == "custom" && form.is_flat &&
          InputOfArguments(call.arguments) == call.arguments) {
        call.arguments = ArgumentsOfInput(call.arguments);
      }
    }
  }
}

// The round has the conversation and its options, so those of the request stay unused.
ChatRequest ReadRevision(const Param& body, const RequestContext& context) {
  ChatRequest request = ReadCommonParams(body, context);
  for (const char* name : {"temperature", "top_p", "reasoning_effort", "wait_for_all"}) {
    if (body[name]) body[name].Ignore();
  }
  const Param id = body["merge_from"];
  const std::optional<Digest> digest = Digest::FromHex(id.Text());
  if (!digest) id.Refuse("must be the 64 digits of a reply's decent.round_id");
  const SharedProof round = context.find_proof({*digest});
  if (!round) id.Refuse("names no finished round that this client can read here", "cannot_revise");
  const absl::Status revised = Revise(round, context.roster, request);
  if (revised.ok()) return request;
  throw Refused{{.message = MessageOf(revised), .param = "merge_from", .code = "cannot_revise"}};
}

}  // namespace

ChatRequest ReadChatParams(const Param& body, const RequestContext& context,
                           std::string_view council, ToolForms* forms) {
  ChatRequest request = ReadCommonParams(body, context, council);
  RefuseUnsupported(body);
  ToolReader tools(body, ToolReader::Api::kChat);
  request.offer = tools.Finish();
  if (forms != nullptr) *forms = tools.forms();
  Sampling& sampling = request.sampling;
  const auto tokens = ReadTokenLimit(body["max_tokens"]);
  const auto completion = ReadTokenLimit(body["max_completion_tokens"]);
  if (tokens && completion && *tokens != *completion) {
    body["max_tokens"].Refuse("and 'max_completion_tokens' differ; give one of them");
  }
  sampling.max_tokens = completion ? completion : tokens;
  sampling.seed = ReadSeed(body["seed"]);
  sampling.stop = ReadStopStrings(body["stop"]);
  sampling.response_format = ReadResponseFormat(body["response_format"]);
  sampling.cache_key = ReadCacheKey(body["prompt_cache_key"]);
  return request;
}

ChatRequest ReadChatRequest(const Param& body, const RequestContext& context) {
  ToolForms forms;
  ChatRequest request =
      body["merge_from"] ? ReadRevision(body, context) : ReadChatParams(body, context, "", &forms);
  if (!request.revises) ReadChatMessages(body, context, request);
  WrapFlatInputs(forms, request.EditText());
  const ChatHead head{request.model, context.now, std::move(forms)};
  request.reply = [head](const RoundResult& result) { return Dump(ChatCompletion(head, result)); };
  if (body["stream"].Bool()) {
    request.stream = MakeChatStream(head, body["stream_options"]["include_usage"].Bool());
    request.with_thoughts = true;  // clients of this format skip fields that they do not know
  }
  return request;
}

}  // namespace decentd
