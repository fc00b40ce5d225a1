// The interface between the APIs that clients speak and the rest of the node. A format is a pure
// reader and writer. routes/formats.cc lists the formats.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/api/earlier_answer.h"
#include "node/api/error_reply.h"
#include "node/api/http_options.h"
#include "node/api/json_request.h"
#include "node/api/reply_format.h"
#include "node/api/round_result.h"
#include "node/core/message.h"
#include "node/core/roster.h"
#include "node/questions/asking/inquiry.h"
#include "node/questions/asking/own_nodes.h"
#include "node/questions/documents/document.h"

namespace decentd {

// The last message of a question that compacts a conversation.
inline constexpr char kAskForSummary[] =
    "The conversation must become shorter. Your next reply will replace all answers, tool calls "
    "and results above. Write a summary from which you can continue the work: the task, what is "
    "done, decisions, important facts with exact names and values, and the next steps. Do not "
    "call a tool, and do not continue the task. Reply with the summary only.";

// Why a code in the user's reply approves nothing.
enum class Unapproved : uint8_t {
  kOtherText,
  kNoQuestion,
  kNotAllowed,
  kWrongCode,
  kUnknownRound,
  kMissingTool,
  kOtherConversation,
};

// The user's reply with a code. The code is not yet checked.
struct Approval {
  RoundId round{};
  std::string code{};
  size_t history = 0;                // the number of messages before the question
  std::optional<Unapproved> flaw{};  // of the messages; then the other members are empty
  std::vector<ToolCall> shown{};     // by the question, as the client has returned it
};

// A conversation, how the council is asked, and how the client receives the result.
struct ChatRequest : InquiryRequest {
  std::string model;  // as the client wrote it
  bool with_report = true, with_receipt = false, with_progress = false, with_notes = false;
  bool with_thoughts = false;        // the client reads those of a solo
  std::vector<std::string> ignored;  // parameters without an effect
  Json warnings = Json::array();     // about its files and tools
  OnWithheld on_withheld = OnWithheld::kDefault;
  std::optional<Approval> approval{};
  bool attaches_after_answer = false;  // a file, picture or document follows the last answer
  // `reply` and the stream's Decided throw Refused if the format cannot use the result.
  std::function<std::string(const RoundResult&)> reply;  // null if the route does not wait
  std::shared_ptr<StreamFormat> stream;                  // if set, it replaces `reply`
};

struct StoredResult {
  RoundResult result;
  int64_t created = 0;        // seconds since 1970
  bool only_history = false;  // a conversation can continue from it, but clients cannot fetch it
};

// All that a reader knows in addition to the request.
struct RequestContext {
  const Roster& roster;
  int64_t now = 0;           // seconds since 1970
  bool progress = false;     // the node's setting
  bool only_counts = false;  // no round follows, so its limits do not apply
  // Of finished rounds that the node still has. Only the second function is for lists of rounds.
  std::function<std::optional<StoredResult>(const RoundId&)> find_result = [](const RoundId&) {
    return std::optional<StoredResult>();
  };
  std::function<std::shared_ptr<const EarlierAnswer>(const RoundId&)> find_answer =
      [](const RoundId&) { return std::shared_ptr<const EarlierAnswer>(); };
  PdfReader read_pdf{};  // as for ReadDocument
  // Null if the round has no proof here, or if the client may not read it.
  std::function<SharedProof(const RoundId&)> find_proof = [](const RoundId&) { return nullptr; };
  // Of the stored rounds whose id begins with these bytes.
  std::function<std::vector<NotedRound>(const std::string&)> find_noted = [](const std::string&) {
    return std::vector<NotedRound>();
  };
  // The receivers of a summary that names none, if its round is gone.
  MemberList members_at_upgrade{};
  std::optional<MemberList> member_limit{};  // of the client's API key
  // Pictures keep their metadata, because the client compares them with those of the proof.
  bool exact_pictures = false;
  OwnNodes own_nodes{};
  std::string user_agent{};
};

// Throws Refused.
using RequestReader = ChatRequest (*)(const Param& body, const RequestContext& context);

// Parses the body, runs the reader, sets `ignored` and `warnings`, and addresses the request.
std::variant<ChatRequest, ApiError> ReadRequest(RequestReader read, std::string_view body,
                                                const RequestContext& context,
                                                std::string_view url_query = "");

// The conventions of all routes of one vendor. Names of headers are in lower case, or empty.
struct Vendor {
  const char* key_header;    // can have the API key instead of Authorization
  const char* known_header;  // identifies the vendor's clients on shared routes
  Json (*error)(const ApiError& error);
  Json (*model)(const std::string& name);
  Json (*models)(const std::vector<std::string>& names);
};

// A route that starts no round. `argument`: from the path. Throws Refused.
struct FormatLookup {
  const char* method;
  const char* pattern;
  Json (*reply)(const std::string& argument, std::string_view body, const RequestContext& context);
};

struct ClientFormat {
  const Vendor* vendor;
  const char* path;  // for POST
  RequestReader read;
  std::vector<FormatLookup> lookups{};
};

}  // namespace decentd
