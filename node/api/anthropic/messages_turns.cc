#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/api/anthropic/messages_request.h"
#include "node/api/message_builder.h"
#include "node/api/thinking.h"
#include "node/base/text/text.h"
#include "node/questions/asking/approval_code.h"
#include "node/questions/documents/encoded_pictures.h"

namespace decentd {
namespace {

// Claude Code sends this line for Anthropic's accounting. It varies, which would spoil caches.
bool IsBillingLine(std::string_view text) {
  return text.starts_with("x-anthropic-billing-header:") && text.find('\n') == text.npos;
}

// Empty if the content is a string, which is added to the draft.
std::vector<Param> BlocksOf(const Param& content, MessageDraft& draft) {
  if (content.Peek().is_array()) return content.Items();
  if (content && !content.Peek().is_string())
    content.Refuse("must be a string or a list of blocks");
  draft.AddText(content.Text());
  return {};
}

void ReadBlocks(const Param& content, MessageDraft& draft);

void ReadDocumentBlock(const Param& block, MessageDraft& draft) {
  const Param source = block["source"];
  const std::string type = source["type"].Text();
  source["media_type"].Use();
  if (type != "text" && type != "content") {
    draft.AddText(block["context"].String());
    return draft.AddFile(block, block["title"].String(),
                         type == "base64" ? source["data"].Text() : std::string_view());
  }
  draft.AddText(block["title"].String());
  draft.AddText(block["context"].String());
  const Param content = source[type == "text" ? "data" : "content"];
  if (!content.Peek().is_string()) return ReadBlocks(content, draft);
  Document file{"text/plain", std::string(content.Text())};
  LeaveOutEncodedPictures(file);
  for (const DocumentWarning& warning : file.warnings) block.Warn(warning.message, warning.code);
  draft.AddText(file.content);
}

void ReadBlock(const Param& block, MessageDraft& draft) {
  block.ExpectObject();
  const std::string type = block["type"].Name();
  draft.MarkForCache(block["cache_control"]);
  const size_t start = draft.message.content.size();
  if (type == "text") {
    const std::string_view text = block["text"].String();
    draft.message.role == "system" && IsBillingLine(text) ? block.Ignore() : draft.AddText(text);
  } else if (type == "image") {
    const Param source = block["source"];
    source["media_type"].Use();
    draft.AddPicture(
        block, source["type"].Text() == "base64" ? source["data"].Text() : std::string_view());
  } else if (type == "document") {
    draft.NoteAttachment();
    ReadDocumentBlock(block, draft);
  } else if (type == "search_result") {
    draft.NoteAttachment();
    draft.AddText(block["title"].String());
    draft.AddText(block["source"].String());
    ReadBlocks(block["content"], draft);
  } else if (type == "compaction") {
    draft.AddText(block["content"].String());  // the summary of an earlier provider
  } else if (type == "tool_reference") {
    draft.AddText(Concat("You can call the tool ", block["tool_name"].Name(), "."));
  } else if (type == "tool_use") {
    if (draft.message.role != "assistant") block.Refuse("must be in a message of the assistant");
    const Param input = block["input"];
    draft.AddCall(block["id"].String(), block["name"].Name(), input ? Dump(input.Use()) : "");
  } else if (type == "tool_result") {
    block.Refuse("must be in a message of the user");
  } else if (type.ends_with("thinking") || type.ends_with("_tool_use") ||
             type.ends_with("_tool_result")) {
    block.Ignore();  // progress, or the work of a provider's own tools
  } else {
    draft.LeaveOut(block, Concat("send text, a picture or a document instead of '", type, "'"));
  }
  if (type == "text") return;
  // The user has typed only the text blocks, so a code in a document approves nothing.
  std::string added = draft.message.content.substr(start);
  RemoveApprovalCodes(added);
  draft.message.content.replace(start, added.size(), added);
}

void ReadBlocks(const Param& content, MessageDraft& draft) {
  for (const Param& block : BlocksOf(content, draft)) ReadBlock(block, draft);
}

ChatMessage ReadToolResult(const Param& block, const RequestContext& context) {
  MessageDraft draft("tool", false, context);
  draft.message.tool_call_id = block["tool_use_id"].String();
  draft.MarkForCache(block["cache_control"]);
  const std::string status = block["status"].String();
  if (block["is_error"].Bool() || status == "failed") draft.AddText(kCallFailed);
  if (status == "running") draft.AddText("[The call is still running.]");
  ReadBlocks(block["content"], draft);
  return std::move(draft.message);
}

// Each result of a tool becomes a message of its own.
void ReadTurn(const Param& turn, bool is_new, const RequestContext& context,
              MessageBuilder& messages) {
  turn.ExpectObject();
  const std::string role = turn["role"].Text();
  if (role != "user" && role != "assistant" && role != "system") {
    turn["role"].Refuse("must be user, assistant or system");
  }
  MessageDraft draft(role, is_new, context, &messages);
  for (const Param& block : BlocksOf(turn["content"], draft)) {
    if (role == "user" && block["type"].Text() == "tool_result") {
      messages.Add(ReadToolResult(block, context), block["tool_use_id"]);
    } else {
      ReadBlock(block, draft);
      draft.EndPart();
    }
  }
  messages.Add(std::move(draft.message));
}

// Agents put a file that a tool has read beside the result, and cannot remove it after an error.
bool AnswersCalls(const Param& turn) {
  const Param content = turn["content"];
  return content.Peek().is_array() && !content.Peek().empty() &&
         content.Items().front()["type"].Text() == "tool_result";
}

}  // namespace

void ReadTurns(const Param& body, const RequestContext& context, ChatRequest& request) {
  const Param list = body["messages"];
  const std::vector<Param> turns = list.Items();
  if (turns.empty()) list.Refuse("must be a list of at least one message", "missing_parameter");
  MessageBuilder messages(list, context);
  MessageDraft system("system", true, context, &messages);
  for (const Param& block : BlocksOf(body["system"], system)) {
    ReadBlock(block, system);
    system.EndPart();
  }
  messages.Add(std::move(system.message));
  std::string& effort = request.sampling.reasoning_effort;
  for (const Param& turn : turns) {
    if (effort != "none") ReadEffort(turn["output_config"]["effort"], effort);
    ReadTurn(turn, &turn == &turns.back() && !AnswersCalls(turn), context, messages);
  }
  messages.Finish(kContinuePrefill, body["cache_control"], request);
}

}  // namespace decentd
