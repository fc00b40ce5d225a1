#include "node/llm/output/json_calls.h"

#include <re2/re2.h>

#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "nlohmann/json.hpp"
#include "node/base/json/reader.h"
#include "node/base/json/json_text.h"
#include "node/base/json/loose_json.h"
#include "node/llm/output/tool_text.h"
#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;

constexpr std::string_view kNames[] = {"name", "tool", "tool_name", "function"};
constexpr std::string_view kArguments[] = {"arguments", "parameters", "args", "input",
                                           "tool_input"};

// A number or word stays as it is. Python writes some words differently.
std::string ScalarJson(std::string_view text, bool quoted) {
  if (quoted) return JsonString(Unescaped(text));
  const std::string_view json = JsonWord(text);
  return IsJsonOrNumber(json) ? std::string(json) : ScalarJson(text, true);
}

std::string ToJson(const LooseValue& value) {
  if (value.is_scalar()) {
    const char before = value.text.data()[-1];  // scalars are inside an object or array
    return ScalarJson(value.text, before == '"' || before == '\'');
  }
  if (CheckJson(value.text).ok()) return std::string(value.text);
  const bool object = value.kind == LooseValue::Kind::kObject;
  std::string json(1, object ? '{' : '[');
  for (const LooseMember& member : value.members) {
    if (json.size() > 1) json += ", ";
    if (object) Append(json, ScalarJson(member.key, true), ": ");
    json += ToJson(member.value);
  }
  return json += object ? '}' : ']';
}

template <size_t kSize>
const LooseValue* MemberOf(const LooseValue& object, const std::string_view (&names)[kSize]) {
  for (const std::string_view name : names) {
    for (const LooseMember& member : object.members) {
      if (member.key == name) return &member.value;
    }
  }
  return nullptr;
}

// The definition of a tool has a schema in place of arguments.
bool IsSchema(const LooseValue& arguments) {
  const LooseValue* type = MemberOf(arguments, {"type"});
  return type != nullptr && type->text == "object" &&
         MemberOf(arguments, {"properties"}) != nullptr;
}

// {"name": ..., "arguments": {...}} or {"function": {...}}.
std::optional<ToolCall> CallIn(const ToolOffer& offer, const LooseValue& object) {
  const LooseValue* name = MemberOf(object, kNames);
  if (name == nullptr) return std::nullopt;
  if (name->kind == LooseValue::Kind::kObject) return CallIn(offer, *name);
  const LooseValue* arguments = MemberOf(object, kArguments);
  std::string called = OfferedName(offer, name->text);
  if (arguments == nullptr && (object.members.size() > 1 || !IsOffered(offer, called))) {
    return std::nullopt;
  }
  if (arguments != nullptr && IsSchema(*arguments)) return std::nullopt;
  return ToolCall{"", std::move(called),
                  arguments != nullptr ? RepairedArguments(ToJson(*arguments)) : "{}"};
}

// The last offered name in the text, as in "<function=get_weather>" and "[TOOL_CALLS]get_weather".
std::string LastName(const ToolOffer& offer, std::string_view text) {
  const auto is_part = [](char c) { return absl::ascii_isalnum(c) || c == '_' || c == '-'; };
  std::string_view last;
  size_t last_end = 0;
  for (const Tool& tool : offer.tools) {
    const size_t at = text.rfind(tool.name);
    if (at == std::string_view::npos) continue;
    const size_t end = at + tool.name.size();
    if ((at > 0 && is_part(text[at - 1])) || (end < text.size() && is_part(text[end]))) continue;
    if (end > last_end) last = tool.name, last_end = end;
  }
  return std::string(last);
}

// Gemma's strings become JSON only if its call begins the text.
bool IsGemmasHeader(std::string_view text) { return ContainsAny(text, {">call:"}); }

// Whether the text before a call's JSON has only markup, and the tool's name. After an earlier call,
// a sign of code or of a quotation ends the list.
bool IsHeader(const ToolOffer& offer, std::string text, const std::string& name, bool is_first) {
  static const re2::RE2 markup(
      R"(<[^<>\s]*[|｜][^<>\s]*>|</?[\w:]*(?i:tool|function|invoke)[^<>]*>|\[CALL_ID\]\w*|:\d+)"
      R"(|\[/?TOOL_CALLS\]|\[ARGS\]|Action:|functools|assistant|analysis|commentary|json|code|to=)"
      R"(|functions?|default_api|call|tool|name|arguments|parameters|args|input)");
  static const re2::RE2 word(R"([\pL\pN])");
  if (!is_first && IsGemmasHeader(text)) return false;
  if (!name.empty()) text.erase(text.rfind(name), name.size());
  static const re2::RE2 named_tag(R"(<[^<>]*="?([\w.:-]+))");
  std::string other;  // of a call without JSON
  if (re2::RE2::PartialMatch(text, named_tag, &other) && IsOffered(offer, other)) return false;
  re2::RE2::GlobalReplace(&text, markup, "");
  return !re2::RE2::PartialMatch(text, word) && (is_first || !ContainsAny(text, {"`", "\"", ">"}));
}

void AddObjects(const LooseValue& value, std::vector<const LooseValue*>& objects) {
  static constexpr std::string_view kList[] = {"tool_calls"};
  const LooseValue* list = value.kind == LooseValue::Kind::kArray ? &value : MemberOf(value, kList);
  if (list == nullptr && value.kind == LooseValue::Kind::kObject) objects.push_back(&value);
  if (list == nullptr) return;
  for (const LooseMember& item : list->members) {
    if (item.value.kind == LooseValue::Kind::kObject) objects.push_back(&item.value);
  }
}

}  // namespace

CallsInText JsonCalls(const ToolOffer& offer, std::string_view text) {
  // Some models forget the last brace of a call. Any other object without an end is incomplete.
  static const re2::RE2 before_arguments(
      "[^{]*(?:\\{\\s*[\"'](?:name|tool|tool_name|function)[\"'][^{}]*"
      "[\"'](?:arguments|parameters|args|input|tool_input)[\"']\\s*:\\s*)?");
  CallsInText found;
  size_t read = 0;
  const LooseJson json = FindLooseJson(text);
  for (const LooseValue& value : json.values) {
    const auto start = static_cast<size_t>(value.text.data() - text.data());
    const std::string_view before = text.substr(read, start - read);
    std::vector<const LooseValue*> objects;
    AddObjects(value, objects);
    if (objects.empty()) continue;
    const std::string named = LastName(offer, before);
    if (!IsHeader(offer, std::string(before), named, read == 0)) break;
    if (!json.complete && !re2::RE2::FullMatch({before.data(), before.size()}, before_arguments))
      return {};
    // A string without an end would swallow the next call.
    const bool has_markup = FindCallMarkup(value.text) != value.text.npos;
    if (has_markup && !IsGemmasHeader(before) && !CheckJson(value.text).ok()) return {};
    for (const LooseValue* object : objects) {
      // Arguments can look like a call of another tool.
      if (auto call = CallIn(offer, *object); call && (named.empty() || call->name == named)) {
        found.calls.push_back(*std::move(call));
      } else if (!named.empty()) {
        found.calls.push_back({"", named, ToJson(*object)});
      } else {
        return {};
      }
    }
    read = start + value.text.size();
  }
  found.rest = text.substr(read);
  return found;
}

std::string RepairedArguments(std::string text) {
  if (IsBlank(text)) return "{}";
  if (IsUniqueObject(text)) return text;
  const Json value = ParseJson<Json>(text);
  if (value.is_null()) return "{}";
  if (value.is_string()) return RepairedArguments(value.get<std::string>());
  const LooseJson json = FindLooseJson(text);
  if (!json.complete) return text;  // an inner object is not the whole
  const LooseValue* object = nullptr;
  for (const LooseValue& value : json.values) {
    if (object != nullptr) return text;  // perhaps the arguments of another call
    if (value.kind == LooseValue::Kind::kObject && !value.members.empty()) object = &value;
  }
  const std::string repaired = object == nullptr ? "" : ToJson(*object);
  return IsUniqueObject(repaired) ? repaired : text;
}

}  // namespace decentd::llm
