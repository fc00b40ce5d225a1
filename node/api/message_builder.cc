#include "node/api/message_builder.h"

#include <algorithm>
#include <utility>

#include "absl/strings/escaping.h"
#include "node/api/held_calls.h"
#include "node/api/reply_notes.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/questions/asking/pictures.h"
#include "node/questions/documents/encoded_pictures.h"

namespace decentd {
namespace {

// Some chat programs store reasoning in the text of the answer, and send it back.
std::string_view WithoutOwnProgress(std::string_view text) {
  constexpr std::string_view kOpen = "<think>", kClose = "</think>";
  if (!text.starts_with(kOpen) || !Trim(text.substr(kOpen.size())).starts_with(kProgressStart)) {
    return text;
  }
  const size_t end = text.find(kClose);
  return end == text.npos ? "" : Trim(text.substr(end + kClose.size()));
}

// Empty if the text is not base64.
std::string BytesOfBase64(std::string_view base64) {
  const absl::string_view encoded(base64.data(), base64.size());
  std::string bytes;
  const bool valid =
      absl::Base64Unescape(encoded, &bytes) || absl::WebSafeBase64Unescape(encoded, &bytes);
  return valid ? std::move(bytes) : std::string();
}

// Providers choose how long they keep a cache, so other members of the hint stay ignored.
bool IsCacheMark(const Param& hint) { return !hint["type"].Or(hint["mode"]).Text().empty(); }

// Some models accept only one system message, and most need the results directly behind the calls.
bool Continues(const ChatMessage& last, const ChatMessage& next) {
  return last.role == next.role &&
         (last.role == "system" ? !last.cache_mark : !last.tool_calls.empty()) &&
         last.tool_calls.size() + next.tool_calls.size() <= limits::kMaxToolCalls;
}

// Agents can insert other messages between a call and its result. Most models do not accept that.
void PutResultsBehindCalls(std::vector<ChatMessage>& messages) {
  const auto is = [](const char* role) {
    return [role](const ChatMessage& message) { return message.role == role; };
  };
  for (auto turn = messages.begin(); turn != messages.end();) {
    const auto next = std::find_if(turn, messages.end(), is("assistant"));
    std::stable_partition(turn, next, is("tool"));
    turn = next == messages.end() ? next : next + 1;
  }
}

}  // namespace

MessageDraft::MessageDraft(std::string role, bool is_new, const RequestContext& context,
                           MessageBuilder* builder)
    : message{std::move(role), ""},
      builder_(builder),
      is_new_(is_new && message.role != "tool" && !context.only_counts),
      read_pdf_(context.read_pdf),
      exact_pictures_(context.exact_pictures) {}

void MessageDraft::AddText(std::string_view text) {
  if (!text.empty()) Append(message.content, message.content.empty() ? "" : "\n", text);
}

void MessageDraft::AddCall(std::string id, std::string name, std::string arguments) {
  // Models of other servers can have invented a name that a Query does not allow.
  name.resize(std::min(name.size(), limits::kMaxToolNameBytes));
  std::ranges::replace_if(
      name, [](char c) { return c <= ' ' || c > '~'; }, '_');
  message.tool_calls.push_back(
      {std::move(id), std::move(name), arguments.empty() ? "{}" : std::move(arguments)});
}

void MessageDraft::NoteAttachment() {
  if (builder_ != nullptr) builder_->NoteAttachment();
}

void MessageDraft::AddPicture(const Param& part, std::string_view base64) {
  NoteAttachment();
  AddPictureBytes(part, BytesOfBase64(base64));
}

void MessageDraft::AddFile(const Param& part, std::string_view name, std::string_view base64) {
  NoteAttachment();
  std::string bytes = BytesOfBase64(base64);
  if (bytes.empty()) {
    return LeaveOut(part,
                    "send a file that is not empty in base64, because the node stores no files and "
                    "fetches no URL");
  }
  absl::StatusOr<Document> file = ReadDocument(std::move(bytes), name, read_pdf_);
  const std::string label = name.empty() ? "" : Concat("(", OneLine(name, 100), ") ");
  if (!file.ok()) return LeaveOutUnusable(part, label, file.status());
  LeaveOutEncodedPictures(*file);
  for (const DocumentWarning& warning : file->warnings) {
    part.Warn(label + warning.message, warning.code);
  }
  if (!file->is_picture()) return AddText(QuoteDocument(name, file->content));
  if (!name.empty()) AddText(DocumentHeading(name));
  AddPictureBytes(part, std::move(file->content));
}

void MessageDraft::AddPictureBytes(const Param& part, std::string bytes) {
  if (message.role != "user" && message.role != "tool") {
    LeaveOut(part, "send pictures in messages of the user or in results of tools");
  } else if (PictureType(bytes).empty()) {
    LeaveOut(part, "send PNG, JPEG, GIF or WebP in base64, because the node fetches no URL");
  } else {
    absl::StatusOr<Document> picture =
        exact_pictures_ ? Document{PictureType(bytes), std::move(bytes)} : ReadPicture(bytes);
    if (!picture.ok()) return LeaveOutUnusable(part, "", picture.status());
    if (is_new_ && builder_ != nullptr) builder_->NoteQuestionsPicture();
    message.images.push_back({std::move(picture->type), std::move(picture->content),
                              static_cast<uint32_t>(message.content.size())});
  }
}

void MessageDraft::LeaveOutUnusable(const Param& part, std::string_view label,
                                    const absl::Status& error) {
  const std::string problem = Concat(label, error.message());
  const char* code = DocumentErrorCode(error);
  if (is_new_) part.Refuse(problem, code);
  if (builder_ != nullptr) builder_->RefuseInFirstTurn([=] { part.Refuse(problem, code); });
  part.Warn(problem, code);
  LeaveOut(part, problem);
}

void MessageDraft::LeaveOut(const Param& part, std::string_view advice) {
  if (is_new_) part.Unsupported(advice);
  NoteAttachment();
  AddText(kMissingPart);
  part.Ignore();
}

void MessageDraft::MarkForCache(const Param& hint) {
  if (IsCacheMark(hint)) message.cache_mark = true;
}

void MessageDraft::EndPart() {
  if (builder_ != nullptr && message.cache_mark &&
      (message.role == "user" || message.role == "system")) {
    builder_->Add(std::exchange(message, {message.role, ""}));
  }
}

void MessageBuilder::Add(ChatMessage message) { Add(std::move(message), list_); }

void MessageBuilder::Add(ChatMessage message, const Param& call_id) {
  if (message.role == "assistant") {
    const std::string_view kept =
        WithoutNotes(WithoutOwnProgress(message.content), messages_, context_);
    CheckLength(bytes_ + kept.size(), context_.roster.max_query_bytes(), "bytes");
    if (kept.size() < message.content.size()) message.content = std::string(kept);
  }
  Insert(std::move(message), call_id);
}

void MessageBuilder::AddStored(Transcript stored) {
  for (ChatMessage& message : text_.Admit(std::move(stored))) Insert(std::move(message), list_);
}

void MessageBuilder::AddStoredCalls(Transcript stored) {
  for (ChatMessage& message : text_.Admit(std::move(stored))) {
    for (ToolCall& call : message.tool_calls) AddCall(std::move(call));
  }
}

void MessageBuilder::Insert(ChatMessage message, const Param& call_id) {
  if (message.role == "assistant") NoteLaterTurn();
  if (message.role == "tool") {
    const auto found = open_.find(message.tool_call_id);
    if (found == open_.end()) call_id.Refuse("names no call of an earlier message");
    message.tool_call_id = found->second.ids.front();
    if (found->second.ids.size() > 1) found->second.ids.pop_front();
  } else if (message.content.empty() && message.tool_calls.empty() && message.images.empty()) {
    if (message.role == "assistant") before_empty_reply_ = messages_.size();
    return;  // some clients keep empty turns, for example of an interrupted reply
  }
  if (message.role == "assistant") attaches_after_answer_ = false;
  CountBytes(message.content.size());
  for (const Image& image : message.images) CountBytes(image.bytes.size());
  const bool continues = !messages_.empty() && Continues(messages_.back(), message);
  std::vector<ToolCall> calls = std::exchange(message.tool_calls, {});
  ends_with_call_ = false;
  if (continues) {
    ChatMessage& last = messages_.back();
    if (!last.content.empty() && !message.content.empty()) last.content += "\n\n";
    last.content += message.content;
    last.cache_mark |= message.cache_mark;
    if (last.phase.empty()) last.phase = std::move(message.phase);
  } else {
    messages_.push_back(std::move(message));
  }
  CheckLength(messages_.size(), context_.roster.max_query_messages(), "messages");
  for (ToolCall& call : calls) AddCall(std::move(call));
}

void MessageBuilder::AddCall(ToolCall call) {
  NoteLaterTurn();
  if (messages_.empty() || messages_.back().role != "assistant") {
    messages_.push_back({"assistant", ""});
  }
  if (messages_.back().tool_calls.size() == limits::kMaxToolCalls) {
    list_.Refuse(Concat("has a message with more than ", limits::kMaxToolCalls, " tool calls"));
  }
  CountBytes(call.name.size() + call.arguments.size());
  ends_with_call_ = true;
  OpenCalls& open = open_[call.id];
  if (std::exchange(open.turn, messages_.size()) != messages_.size()) open.ids.clear();
  call.id = open.ids.emplace_back(Concat("call_", ++calls_));
  messages_.back().tool_calls.push_back(std::move(call));
}

void MessageBuilder::Finish(const char* to_continue, const Param& cache_hint,
                            ChatRequest& request) {
  // A client that stores only texts keeps an empty turn of an approved call.
  request.approval = TakeApproval(messages_, before_empty_reply_);
  if (!context_.only_counts) EndWithQuestion(to_continue, cache_hint);
  request.SetText(std::move(text_));
  request.asks_about_picture = asks_about_picture_;
  request.attaches_after_answer = attaches_after_answer_;
}

void MessageBuilder::EndWithQuestion(const char* to_continue, const Param& cache_hint) {
  if (is_first_turn_ && refuse_first_turn_) refuse_first_turn_();
  PutResultsBehindCalls(messages_);
  if (messages_.empty() || ends_with_call_) {
    const bool has_last = list_.Peek().is_array() && !list_.Peek().empty();
    (has_last ? list_.Items().back() : list_)
        .Refuse("must not be empty, and must not end with a call without a result");
  }
  // Instructions alone are a question too.
  if (messages_.back().role == "system") messages_.back().role = "user";
  if (messages_.back().role == "assistant") Add({"user", to_continue});
  messages_.back().cache_mark |= IsCacheMark(cache_hint);
}

void MessageBuilder::CountBytes(size_t bytes) {
  bytes_ += bytes;
  CheckLength(bytes_, context_.roster.max_query_bytes(), "bytes");
}

void MessageBuilder::CheckLength(size_t length, size_t limit, const char* unit) const {
  if (length <= limit || context_.only_counts) return;
  throw Refused{{.message = Concat("the conversation is too long: at least ", length, " ", unit,
                                   ", the limit is ", limit),
                 .param = list_.Path(),
                 .code = "context_length_exceeded"}};
}

}  // namespace decentd
