#include "node/api/openai/chat_messages.h"

#include <string_view>
#include <utility>

#include "node/api/openai/tool_forms.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

constexpr std::string_view kEncryptedStart = "gAAAA";  // of a Fernet token

// Empty unless the URL is "data:TYPE;base64,DATA".
std::string_view Base64OfUrl(std::string_view url) {
  constexpr size_t kMaxHeadBytes = 256;
  const size_t data = url.substr(0, kMaxHeadBytes).find(',') + 1;
  const std::string head = LowerCase(url.substr(0, data));
  return head.starts_with("data:") && head.ends_with(";base64,") ? url.substr(data) : "";
}

// `file`: the object with the data. The SDKs describe plain base64, and OpenAI requires a data URL.
void ReadFilePart(const Param& part, const Param& file, MessageDraft& draft) {
  const std::string_view data = file["file_data"].Or(file["file_url"]).Text();
  const std::string_view of_url = Base64OfUrl(data);
  const bool is_plain = of_url.empty() && file["file_data"];
  draft.AddFile(part, file["filename"].Text(), is_plain ? data : of_url);
}

void ReadPart(const Param& part, MessageDraft& draft) {
  const std::string type = part["type"].Text();
  if (!part["type"].Peek().is_string()) part.Refuse("must be an object with a type");
  if (type == "thinking" || type == "reasoning") return part.Ignore();
  // Gateways to Anthropic's models have introduced the second name.
  draft.MarkForCache(part["prompt_cache_breakpoint"].Or(part["cache_control"]));
  const Param text = part[type == "refusal" ? "refusal" : "text"];
  if (text.Peek().is_string()) return draft.AddText(text.Text());
  // Codex sends the task of an agent in this part. Only OpenAI's models encrypt it.
  if (const Param task = part["encrypted_content"]; type == "encrypted_content") {
    if (!task.Text().starts_with(kEncryptedStart)) return draft.AddText(task.Text());
    return draft.LeaveOut(part, "another provider has encrypted it, so send it as text");
  }
  if (type == "file" || type == "input_file") {
    return ReadFilePart(part, part["file"].Or(part), draft);
  }
  if (type != "image_url" && type != "input_image") {
    return draft.LeaveOut(part, Concat("send text, a picture or a file instead of '", type, "'"));
  }
  const std::string& url = part["image_url"]["url"].Or(part["image_url"]).Text();
  // Clients of gateways send a PDF in this part.
  if (url.starts_with("data:application/pdf")) return draft.AddFile(part, "", Base64OfUrl(url));
  draft.AddPicture(part, Base64OfUrl(url));
}

}  // namespace

const char* ReadContinuation(const Param& body, const Param& last) {
  if (last["role"].Peek() != "assistant") return kRepeatOrContinue;
  const Param switches[] = {body["continue_final_message"],  // vLLM, SGLang
                            body["chat_template_kwargs"]["continue_final_message"],
                            last["prefix"],    // Mistral, DeepSeek
                            last["partial"]};  // Qwen, Kimi
  bool only_continue = false;
  for (const Param& one : switches) only_continue |= one.Flag();
  if (only_continue) body["add_generation_prompt"].Flag();  // vLLM requires false beside it
  // A part of a JSON value would fail the check of the form.
  for (const Param& form : {body["response_format"]["type"], body["text"]["format"]["type"]})
    only_continue &= !form || form.Peek() == "text";
  return only_continue ? kContinuePrefill : kRepeatOrContinue;
}

std::string ReadRole(const Param& message) {
  message.ExpectObject();
  std::string role = message["role"].Name();
  if (role == "developer") return "system";  // the newer word for it
  if (role == "system" || role == "user" || role == "assistant" || role == "tool") return role;
  message["role"].Refuse("must be system, developer, user, assistant or tool");
}

void ReadContent(const Param& content, MessageDraft& draft) {
  if (content.Peek().is_string()) return draft.AddText(content.Text());
  if (content && !content.Peek().is_array()) content.Refuse("must be a string or a list of parts");
  for (const Param& part : content.Items()) {
    ReadPart(part, draft);
    draft.EndPart();
  }
}

std::string ReadArguments(const Param& call) {
  const Param arguments = call["arguments"];
  if (call["input"] && (!arguments || arguments.Peek() == "")) {
    return ArgumentsOfInput(call["input"].Use());
  }
  return !arguments || arguments.Peek().is_string() ? arguments.Text() : Dump(arguments.Use());
}

ChatMessage ReadChatMessage(const Param& message, MessageDraft draft) {
  ReadContent(message["content"], draft);
  draft.MarkForCache(message["cache_control"]);
  if (draft.message.role == "tool") draft.message.tool_call_id = message["tool_call_id"].Text();
  if (draft.message.role != "assistant") return std::move(draft.message);
  draft.AddText(message["refusal"].Text());
  for (const Param& call : message["tool_calls"].Items()) {
    const Param function = call["function"].Or(call["custom"]);
    if (!function.Peek().is_object()) call.Refuse("must be the call of a function or custom tool");
    call["type"].Use();
    draft.AddCall(call["id"].Text(), function["name"].Name(), ReadArguments(function));
  }
  return std::move(draft.message);
}

void ReadChatMessages(const Param& body, const RequestContext& context, ChatRequest& request) {
  const Param list = body["messages"];
  if (!list.Peek().is_array() || list.Peek().empty()) {
    list.Refuse("must be a list of at least one message", "missing_parameter");
  }
  MessageBuilder messages(list, context);
  const std::vector<Param> items = list.Items();
  for (const Param& item : items) {
    messages.Add(ReadChatMessage(item, {ReadRole(item), &item == &items.back(), context, &messages}),
                 item["tool_call_id"]);
  }
  messages.Finish(ReadContinuation(body, items.back()), body["cache_control"], request);
}

}  // namespace decentd
