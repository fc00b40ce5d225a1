#include "node/llm/reply_body.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "node/json/reader.h"
#include "node/llm/json_text.h"
#include "node/text/text.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;

std::optional<Json> Parse(std::string_view text) {
  Json json = ParseJson<Json>(WithArgumentsAsText(text));
  if (json.is_discarded()) return std::nullopt;
  return json;
}

std::string_view WithoutPrefix(std::string_view text, std::string_view prefix) {
  if (text.starts_with(prefix)) text.remove_prefix(prefix.size());
  return text;
}

// The JSON objects of a body that has one in each line. Comments, other fields of server-sent
// events and the final [DONE] hold none.
std::optional<std::vector<Json>> ParseLines(std::string_view body) {
  std::vector<Json> objects;
  while (!body.empty()) {
    const size_t end = std::min(body.find('\n'), body.size());
    std::string_view line = Trim(body.substr(0, end));
    body.remove_prefix(std::min(end + 1, body.size()));
    if (line.starts_with(':') || line.starts_with("event:") || line.starts_with("id:") ||
        line.starts_with("retry:")) {
      continue;
    }
    line = Trim(WithoutPrefix(line, "data:"));
    if (line.empty() || line == "[DONE]") continue;
    auto object = Parse(line);
    if (!object.has_value()) return std::nullopt;
    objects.push_back(*std::move(object));
  }
  if (objects.empty()) return std::nullopt;
  return objects;
}

void AppendText(const Json& from, const char* name, Json& to) {
  const auto part = from.find(name);
  if (part == from.end() || !part->is_string()) return;
  if (!to.contains(name)) to[name] = "";
  to[name].get_ref<std::string&>() += part->get_ref<const std::string&>();
}

// The first choice of a chunk, or null.
const Json* FirstChoice(const Json& chunk) {
  const auto choices = chunk.find("choices");
  if (choices == chunk.end() || !choices->is_array() || choices->empty()) return nullptr;
  return choices->front().is_object() ? &choices->front() : nullptr;
}

Json JoinChunks(const std::vector<Json>& chunks) {
  Json message = Json::object();
  Json whole = {{"choices", Json::array()}};
  Json finish_reason = "error";
  for (const Json& chunk : chunks) {
    if (!chunk.is_object()) continue;
    if (const auto error = chunk.find("error"); error != chunk.end() && !error->is_null()) {
      return chunk;
    }
    for (const char* name : {"model", "usage"}) {
      if (const auto value = chunk.find(name); value != chunk.end() && !value->is_null()) {
        whole[name] = *value;
      }
    }
    const Json* choice = FirstChoice(chunk);
    if (choice == nullptr) continue;
    if (const auto reason = choice->find("finish_reason");
        reason != choice->end() && reason->is_string()) {
      finish_reason = *reason;
    }
    const auto delta = choice->find("delta");
    if (delta == choice->end() || !delta->is_object()) continue;
    for (const char* name : {"content", "reasoning_content", "reasoning", "refusal"}) {
      AppendText(*delta, name, message);
    }
    if (const Json* parts = MemberAt(*delta, {"tool_calls"})) {
      AppendCalls(*parts, message["tool_calls"]);
    }
  }
  whole["choices"].push_back({{"message", message}, {"finish_reason", finish_reason}});
  return whole;
}

}  // namespace

const Json* MemberAt(const Json& json, std::initializer_list<const char*> path) {
  const Json* at = &json;
  for (const char* name : path) {
    if (!at->is_object()) return nullptr;
    const auto member = at->find(name);
    if (member == at->end() || member->is_null()) return nullptr;
    at = &*member;
  }
  return at;
}

void AppendCalls(const Json& parts, Json& calls) {
  if (!parts.is_array()) return;
  for (const Json& part : parts) {
    const Json* function = MemberAt(part, {"function"});
    if (function == nullptr) function = &part;
    const Json *name = MemberAt(*function, {"name"}), *id = MemberAt(part, {"id"}),
               *index = MemberAt(part, {"index"});
    bool is_new = calls.empty();
    if (!is_new && name == nullptr) {
      is_new = index != nullptr && calls.back()["index"] != *index;
    } else if (!is_new) {
      const Json& known = calls.back()["function"];
      const std::string text = known["arguments"].is_string() ? known["arguments"] : "{}";
      is_new = id == nullptr || calls.back()["id"] != *id || known["name"] != *name ||
               (text.ends_with('}') && CheckJson(text).ok());
    }
    if (is_new) {
      calls.push_back(
          {{"index", index == nullptr ? Json() : *index},
           {"id", id == nullptr ? Json() : *id},
           {"function", {{"name", name == nullptr ? Json() : *name}, {"arguments", ""}}}});
    }
    const Json* arguments = MemberAt(*function, {"arguments"});
    Json& all = calls.back()["function"]["arguments"];
    if (arguments != nullptr && arguments->is_string() && all.is_string()) {
      all.get_ref<std::string&>() += arguments->get_ref<const std::string&>();
    } else if (arguments != nullptr) {
      all = *arguments;
    }
  }
}

std::optional<Json> ReadReplyBody(std::string_view body) {
  body = Trim(WithoutPrefix(body, "\xEF\xBB\xBF"));
  for (const std::string_view end : {"[DONE]", "data:"}) {
    if (body.ends_with(end)) body = Trim(body.substr(0, body.size() - end.size()));
  }
  std::vector<Json> objects;
  if (auto whole = Parse(body)) {
    if (!whole->is_array()) return whole;
    objects.assign(whole->begin(), whole->end());
  } else if (auto lines = ParseLines(body)) {
    objects = *std::move(lines);
  }
  if (objects.empty()) return std::nullopt;
  if (objects.size() == 1) {
    const Json* choice = objects[0].is_object() ? FirstChoice(objects[0]) : nullptr;
    if (choice == nullptr || !choice->contains("delta")) return std::move(objects[0]);
  }
  return JoinChunks(objects);
}

}  // namespace decentd::llm
