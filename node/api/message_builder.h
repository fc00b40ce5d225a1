// Collects the messages of a request in any format, and gives them a form that all models accept.
// The methods throw Refused. Only a PDF has an effect: the context reads it.
#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/api/client_format.h"

namespace decentd {

class MessageBuilder;

// Begins the result of a tool if the client marks it as an error.
inline constexpr char kCallFailed[] = "[The call failed.]";

// Follows an answer at the end that is the beginning of the reply. Most models have no such
// feature.
inline constexpr char kContinuePrefill[] =
    "Continue your last message exactly where it ends. Write only the continuation.";

// The parts of one message, in their order.
class MessageDraft {
 public:
  // `is_new`: the client sends this message for the first time.
  MessageDraft(std::string role, bool is_new, const RequestContext& context,
               MessageBuilder* builder = nullptr);

  void AddText(std::string_view text);
  void AddCall(std::string id, std::string name, std::string arguments);
  // `part`: its place in the request. Unusable pictures are left out.
  void AddPicture(const Param& part, std::string_view base64);
  // A text, PDF or picture. `name` can be empty. Unusable files are left out with a warning.
  void AddFile(const Param& part, std::string_view name, std::string_view base64);
  // For a document whose text the client has extracted. The other methods call it themselves.
  void NoteAttachment();
  // Rejects a part that models cannot receive. Agents repeat earlier messages and cannot change the
  // results of tools, so a note replaces the part there.
  void LeaveOut(const Param& part, std::string_view advice);
  // If `hint` is present, providers may cache the conversation up to the end of this message.
  void MarkForCache(const Param& hint);
  // The text behind a mark can differ in the next request, so marked parts go to `builder` as a
  // message of their own.
  void EndPart();

  ChatMessage message;

 private:
  void AddPictureBytes(const Param& part, std::string bytes);
  // As LeaveOut, with a warning. `error`: of ReadDocument.
  void LeaveOutUnusable(const Param& part, std::string_view label, const absl::Status& error);

  MessageBuilder* builder_;
  bool is_new_;
  PdfReader read_pdf_;
  bool exact_pictures_;
};

class MessageBuilder {
 public:
  // `list`: the messages in the request, for errors.
  MessageBuilder(const Param& list, const RequestContext& context)
      : list_(list), context_(context) {}
  MessageBuilder(const MessageBuilder&) = delete;

  // `call_id`: the place of the message's tool_call_id, for errors.
  void Add(ChatMessage message, const Param& call_id);
  void Add(ChatMessage message);
  // For messages from a proof or a summary. Text in them that resembles the node's notes is a
  // member's, and stays.
  void AddStored(Transcript stored);
  void AddStoredCalls(Transcript stored);  // as AddCall
  // For formats in which the calls of one turn are separate items.
  void AddCall(ToolCall call);

  bool empty() const { return messages_.empty(); }
  // `id`: as the client wrote it.
  bool HasCall(const std::string& id) const { return open_.contains(id); }

  void NoteQuestionsPicture() { asks_about_picture_ = true; }
  void NoteAttachment() { attaches_after_answer_ = true; }
  // Before the first answer, an unusable file in any message is an error. Finish calls `refuse`.
  void RefuseInFirstTurn(std::function<void()> refuse) { refuse_first_turn_ = std::move(refuse); }
  // For a summary, which replaces earlier answers.
  void NoteLaterTurn() { is_first_turn_ = false; }

  // Moves the messages into `request`. If the last one is an answer, `to_continue` follows it as
  // the user's message. `cache_hint`: for the whole conversation.
  void Finish(const char* to_continue, const Param& cache_hint, ChatRequest& request);

 private:
  void Insert(ChatMessage message, const Param& call_id);
  void EndWithQuestion(const char* to_continue, const Param& cache_hint);
  void CountBytes(size_t bytes);
  void CheckLength(size_t length, size_t limit, const char* unit) const;

  // The node's ids of the calls with one id of the client. Some servers repeat ids, leave them
  // empty, or hide data in them.
  struct OpenCalls {
    size_t turn = 0;
    std::list<std::string> ids;
  };

  const Param list_;
  const RequestContext& context_;
  Transcript text_ = Transcript::OfRequest({});
  std::vector<ChatMessage>& messages_ = text_.Edit();
  std::map<std::string, OpenCalls> open_;
  size_t calls_ = 0, bytes_ = 0;
  bool ends_with_call_ = false;    // in the order of the client
  size_t before_empty_reply_ = 0;  // the messages before the assistant's last empty turn
  bool asks_about_picture_ = false, is_first_turn_ = true;
  bool attaches_after_answer_ = false;
  std::function<void()> refuse_first_turn_;
};

}  // namespace decentd
