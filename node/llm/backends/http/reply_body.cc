#include "node/llm/backends/http/reply_body.h"

#include <algorithm>
#include <utility>

#include "node/base/json/json_text.h"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";

std::string_view WithoutPrefix(std::string_view text, std::string_view prefix) {
  if (text.starts_with(prefix)) text.remove_prefix(prefix.size());
  return text;
}

// Some servers put an empty error beside every reply.
const Json* Error(const Json& json) {
  const Json* error = MemberAt(json, {"error"});
  const auto is_empty = [](const Json& part) {
    return part.empty() || part == "" || part == false || part == 0;
  };
  // A plain value is its own only part.
  return error == nullptr || std::all_of(error->begin(), error->end(), is_empty) ? nullptr : error;
}

// A stream can report its usage after its error.
void AddLateUsage(const WireFormat& format, Json chunk, Json& whole) {
  Json late = Json::object();
  format.join(std::move(chunk), late);
  if (format.count(late).completion.value_or(0) == 0) return;
  for (const char* name : {"usage", "tool_usage"}) whole[name] = ValueAt(late, {name});
}

void AddChunk(const WireFormat& format, Json chunk, Json& whole) {
  if (!chunk.is_object()) return;
  if (ReportedError(whole) != nullptr) return AddLateUsage(format, std::move(chunk), whole);
  if (whole.is_null()) whole = Json::object();
  if (ReportedError(chunk) == nullptr) return format.join(std::move(chunk), whole);
  const std::optional<RawReply> part = format.read(whole);
  const bool has_output =
      whole.contains(kOutputBegun) ||
      (part && (!part->text.empty() || !part->calls.empty() || part->has_thoughts));
  if (has_output && format.count(chunk).completion.value_or(0) == 0) chunk[kOutputBegun] = true;
  const Json* usage = MemberAt(whole, {"usage"});
  const bool is_outdated = has_output && !(part && HasEnded(*part));
  if (usage != nullptr && !is_outdated) chunk.emplace("usage", *usage);
  whole = std::move(chunk);
}

absl::Status ReadChunk(const WireFormat& format, std::string_view text, Json& chunk) {
  return ReadJson(WithFiniteNumbers(WithArgumentsAsText(text, format.arguments_name)), chunk);
}

void AddDone(const WireFormat& format, Json& whole) {
  if (format.on_done != nullptr) format.on_done(whole);
}

// An event of no format that has only words. It can be an error, or a sign of life.
struct Remark {
  Json event{};
  std::string_view earlier_lines{};
};

bool IsRemark(const Json& chunk) {
  for (const char* name : {"choices", "type", "done", "content", "output"}) {
    if (chunk.contains(name)) return false;
  }
  bool has_words = false;
  for (const char* name : {"message", "msg", "error_msg", "error_message", "code"}) {
    has_words |= !TextAt(chunk, {name}).empty();
  }
  return (has_words || !ValueAt(chunk, {"detail"}).empty()) && !CountAt(chunk, {"code"}) &&
         ReportedError(chunk) == nullptr;
}

// A remark is an error if the reply was unfinished, and the model wrote no more after it.
bool EndsReply(const WireFormat& format, const Remark& remark, const Json& whole) {
  Json earlier;
  JoinLines(format, remark.earlier_lines, earlier).IgnoreError();
  const RawReply none{.ending = Ending::kBroken};
  const RawReply before = format.read(earlier).value_or(none);
  const RawReply after = format.read(whole).value_or(none);
  return before.ending == Ending::kBroken && before.text == after.text &&
         std::ranges::equal(before.calls, after.calls, {}, &ToolCall::arguments,
                            &ToolCall::arguments) &&
         before.refusal == after.refusal && after.ending != Ending::kFiltered &&
         after.ending != Ending::kCut;
}

// Google ends an overloaded stream with an error on several lines, with or without "data:".
// Returns null if these last lines are anything else.
Json ErrorOnLines(const WireFormat& format, std::string_view lines) {
  std::string text;
  for (std::string_view line : Split(lines, '\n')) {
    line = Trim(WithoutPrefix(Trim(line), "data:"));
    if (line != "[DONE]") text += line;
  }
  Json json;
  if (!ReadChunk(format, text, json).ok()) return nullptr;
  const Json& error = json.is_array() && !json.empty() ? json.front() : json;
  return ReportedError(error) != nullptr ? error : nullptr;
}

// Each line has one chunk, except comments, other fields of server-sent events and [DONE].
absl::Status JoinEvents(const WireFormat& format, std::string_view lines, Json& whole,
                        Remark& last) {
  std::string_view body = WithoutPrefix(lines, kByteOrderMark);
  std::string_view event;  // its name
  while (!body.empty()) {
    const std::string_view earlier = lines.substr(0, lines.size() - body.size());
    const size_t end = std::min(body.find('\n'), body.size());
    std::string_view line = Trim(body.substr(0, end));
    body.remove_prefix(std::min(end + 1, body.size()));
    if (line.empty() || line.starts_with("event:")) event = Trim(WithoutPrefix(line, "event:"));
    if (line.starts_with(':') || line.starts_with("event:") || line.starts_with("id:") ||
        line.starts_with("retry:")) {
      continue;
    }
    const bool is_error = event == "error" || line.starts_with("error:");  // a field of llama.cpp
    line = Trim(WithoutPrefix(WithoutPrefix(line, "data:"), "error:"));
    if (line == "[DONE]") AddDone(format, whole);
    if (line.empty() || line == "[DONE]") continue;
    Json chunk;
    if (auto status = ReadChunk(format, line, chunk); !status.ok()) {
      chunk = is_error ? Json(OneLine(line, line.size()))
                       : ErrorOnLines(format, lines.substr(earlier.size()));
      if (chunk.is_null()) return status;
      if (!is_error) body = {};
    }
    if (is_error && ReportedError(chunk) == nullptr) chunk = Json{{"error", std::move(chunk)}};
    if (!IsRemark(chunk)) {
      AddChunk(format, std::move(chunk), whole);
    } else if (event != "ping") {
      last = {std::move(chunk), earlier};
    }
  }
  return absl::OkStatus();
}

absl::Status JoinBody(const WireFormat& format, std::string_view body, Json& reply, Remark& last) {
  body = Trim(WithoutPrefix(body, kByteOrderMark));
  const bool done = body.ends_with("[DONE]");
  for (const std::string_view end : {"[DONE]", "data:"}) {
    if (body.ends_with(end)) body = Trim(body.substr(0, body.size() - end.size()));
  }
  reply = nullptr;
  Json whole;
  if (absl::Status status = ReadChunk(format, body, whole); !status.ok()) {
    const absl::Status of_lines = JoinEvents(format, body, reply, last);
    const bool is_stream = !reply.is_null() || body.find_first_of("{[") != 0;
    if (!of_lines.ok()) return is_stream ? of_lines : status;
  } else if (whole.is_array()) {
    for (Json& chunk : whole) AddChunk(format, std::move(chunk), reply);
  } else {
    AddChunk(format, std::move(whole), reply);
  }
  if (done) AddDone(format, reply);
  return absl::OkStatus();
}

}  // namespace

absl::Status JoinLines(const WireFormat& format, std::string_view lines, Json& whole) {
  Remark undecided;
  return JoinEvents(format, lines, whole, undecided);
}

absl::Status ReadReplyBody(const WireFormat& format, std::string_view body, Json& reply) {
  Remark last;
  if (absl::Status status = JoinBody(format, body, reply, last); !status.ok()) return status;
  if (!last.event.is_null() && EndsReply(format, last, reply))
    AddChunk(format, Json{{"error", std::move(last.event)}}, reply);
  return reply.is_null() ? absl::InvalidArgumentError("expected a JSON object") : absl::OkStatus();
}

void CompactStream(const WireFormat& format, std::string& body) {
  const size_t end = body.rfind('\n');
  if (end == body.npos) return;
  Json whole;
  if (!JoinLines(format, {body.data(), end}, whole).ok()) return;
  body = Concat(whole.is_null() ? "" : whole.dump(), body.substr(end));
}

bool HasLastEvent(const WireFormat& format, std::string_view lines) {
  Json chunk;
  for (std::string_view line : Split(lines, '\n')) {
    line = Trim(WithoutPrefix(Trim(line), "data:"));
    if (line == "[DONE]") return true;
    if (!line.starts_with('{') || !ReadChunk(format, line, chunk).ok()) continue;
    const std::string type = TextAt(chunk, {"type"});
    if (ValueAt(chunk, {"done"}) == true || type == "message_stop" ||
        type == "response.completed" || type == "response.incomplete" ||
        type == "response.failed") {
      return true;
    }
  }
  Remark undecided;
  JoinBody(format, lines, chunk, undecided).IgnoreError();
  return ReportedError(chunk) != nullptr;
}

bool HasEnded(const RawReply& reply) {
  constexpr std::string_view kUnfinished[] = {"", kOpenStream, "in_progress", "queued"};
  return reply.ending != Ending::kBroken || std::ranges::count(kUnfinished, reply.reason) == 0;
}

bool FailedAfterOutput(const Json& body) {
  return body.contains(kOutputBegun) && ReportedError(body) != nullptr;
}

const Json* ReportedError(const Json& body) {
  // Some put the code beside a message in `error`.
  if (const Json* error = Error(body)) return error->is_string() ? &body : error;
  if (CountAt(body, {"base_resp", "status_code"}) > 0u) return &body["base_resp"];  // MiniMax
  const Json& choices = ItemsAt(body, {"choices"});
  if (!choices.empty()) return Error(choices.front());
  if (body.contains("content") || body.contains("output") || body.contains("done")) return nullptr;
  // Without an answer, the error can also lack a wrapper, as those of vLLM do.
  const uint64_t code = CountAt(body, {"code"}).value_or(0);
  const Json& errors = ValueAt(body, {"errors"});
  bool is_error = (code >= 400 && code < 600) || (errors.is_structured() && !errors.empty());
  for (const char* kind : {"object", "type", "status"}) {
    is_error |= TextAt(body, {kind}).ends_with("error");
  }
  return is_error ? &body : nullptr;
}

}  // namespace decentd::llm
