#include "node/llm/output/element_calls.h"

#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "nlohmann/json.hpp"
#include "node/base/json/reader.h"
#include "node/base/json/bounded_json.h"
#include "node/base/json/json_schema.h"
#include "node/base/json/json_text.h"
#include "node/base/json/members.h"
#include "node/llm/output/tool_text.h"
#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;

constexpr char kParameterTag[] = "<[^<>]*parameter[^<>]*>|</?arg_(?:key|value)>";

// Qwen3-Coder writes a value between two line ends. Other white space can belong to a text.
std::string_view WithoutLineEnds(std::string_view value) {
  if (value.starts_with('\n')) value.remove_prefix(1);
  if (value.ends_with('\n')) value.remove_suffix(1);
  return value;
}

// JSON, or a text if the parameter does not allow this type of JSON.
std::string ValueJson(const ToolOffer& offer, const std::string& tool, const std::string& parameter,
                      std::string_view value) {
  const auto offered = std::ranges::find(offer.tools, tool, &Tool::name);
  const Json schema = BoundedObject(offered == offer.tools.end() ? "" : offered->parameters);
  const std::string_view word = JsonWord(Trim(value));
  const Json json = ParseJson<Json>(IsBounded(std::string(word)) ? word : "");
  const bool is_text = MemberAt(schema, {"properties", parameter.c_str()}) != nullptr &&
                       AllowsMember(schema, parameter, value) &&
                       (json.is_string() || !AllowsMember(schema, parameter, json));
  return !is_text && IsJsonOrNumber(word) ? std::string(word) : JsonString(value);
}

}  // namespace

CallsInText ElementCalls(const ToolOffer& offer, const std::string& text) {
  static const re2::RE2 call(
      "\\s*(?:<[^<>]*(?:function(?:_call)?|invoke)(?:=| name=)\"?([\\w.:-]+)\"?[^<>{}]*>"
      "|<tool_call>\\s*([\\w.:-]+))");
  static const re2::RE2 parameter(
      "(?s)\\s*(?:<[^<>]*parameter(=| name=\")([^\"<>]+)\"?[^<>]*>(.*?)</[^<>]*parameter>"
      "|<arg_key>([^<>]*)</arg_key>\\s*<arg_value>(.*?)</arg_value>)");
  static const re2::RE2 markup("\\s*<(/?)[^<>]*(?:function|invoke|tool|\\|)[^<>]*>");
  static const re2::RE2 tag(Concat("(", kParameterTag, ")"));
  static const re2::RE2 tag_next(Concat("^\\s*(?:", kParameterTag, ")"));
  static const re2::RE2 last_tag(Concat("(?s).*(?:", kParameterTag, ")"));

  CallsInText found;
  re2::StringPiece left(text);
  bool is_closed = false, unclear = false;
  std::string sign, name, value, other_name, other_value;
  // The markup that follows a closed call can begin one in another format.
  std::optional<re2::StringPiece> next_markup, last_markup;
  while (true) {
    const bool follows_call = is_closed && !found.calls.empty();
    if (follows_call && !next_markup && StartsWithCall({left.data(), left.size()})) {
      next_markup = left;
    }
    if (re2::RE2::Consume(&left, call, &name, &other_name)) {
      found.calls.push_back({"", OfferedName(offer, name.empty() ? other_name : name), ""});
      is_closed = false;
      last_markup = std::exchange(next_markup, std::nullopt);
    } else if (!found.calls.empty() && re2::RE2::Consume(&left, parameter, &sign, &name, &value,
                                                         &other_name, &other_value)) {
      if (name.empty()) name = other_name, value = other_value;
      ToolCall& last = found.calls.back();
      Append(last.arguments, last.arguments.empty() ? "" : ", ", JsonString(name), ": ",
             ValueJson(offer, last.name, name, sign == "=" ? WithoutLineEnds(value) : value));
      unclear = unclear || re2::RE2::PartialMatch(value, tag);
    } else if (re2::RE2::PartialMatch(left, tag_next) || !re2::RE2::Consume(&left, markup, &sign)) {
      break;
    } else {
      is_closed |= !sign.empty();
    }
  }
  if (found.calls.empty()) return {};
  if (last_markup && !is_closed && found.calls.back().arguments.empty()) {
    found.calls.pop_back();
    next_markup = last_markup;
    is_closed = true;
  }
  left = next_markup.value_or(left);
  ToolCall& last = found.calls.back();
  const std::string_view rest = Trim(std::string_view(left.data(), left.size()));
  // JSON can follow the name, and a sentence can follow the tag.
  const bool is_bare = last.arguments.empty() && !re2::RE2::PartialMatch(left, tag_next);
  if (is_bare && !(is_closed && IsOffered(offer, last.name))) return {};
  // A further tag shows that a value has ended too early, unless it belongs to a later call.
  std::string next;
  unclear |= re2::RE2::PartialMatch(left, tag, &next) && (!is_closed || next.starts_with("</"));
  if (!unclear && !is_closed && !rest.empty()) return {};
  for (ToolCall& each : found.calls) each.arguments = Concat("{", each.arguments, "}");
  if (unclear) {
    last.arguments = text;
    re2::RE2::Consume(&left, last_tag);
  }
  found.rest = std::string(left.data(), left.size());
  return found;
}

}  // namespace decentd::llm
