#include "node/base/json/json_text.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "nlohmann/json.hpp"
#include "node/base/json/reader.h"
#include "node/base/json/loose_json.h"
#include "node/base/text/text.h"

namespace decentd::llm {

namespace {

using Json = nlohmann::json;

constexpr size_t kNoEnd = std::string_view::npos;

// The position after the string that starts at `at`, or after the text.
size_t AfterString(std::string_view json, size_t at) {
  for (++at; at < json.size() && json[at] != '"'; ++at) {
    if (json[at] == '\\') ++at;
  }
  return std::min(at + 1, json.size());
}

// The position after the object that starts at `at`, or kNoEnd if it has no end.
size_t AfterObject(std::string_view json, size_t at) {
  size_t open = 0;
  while (at < json.size()) {
    if (json[at] == '"') {
      at = AfterString(json, at);
      continue;
    }
    if (json[at] == '{') ++open;
    if (json[at++] == '}' && --open == 0) return at;
  }
  return kNoEnd;
}

}  // namespace

bool IsUniqueObject(const std::string& text) {
  return Trim(text).starts_with('{') && CheckJson(text, {.unique_names = true}).ok();
}

std::vector<std::string_view> JsonValuesIn(std::string_view text) {
  if (constexpr std::string_view kMark = "\xEF\xBB\xBF"; text.starts_with(kMark)) {
    text.remove_prefix(kMark.size());  // of the byte order
  }
  if (CheckJson(text).ok()) return {text};
  std::vector<std::string_view> values;
  size_t open = 0;  // brackets and braces without an end, so that the values are parts of cut JSON
  const char* read = text.data();
  for (const LooseValue& value : FindLooseJson(text).values) {
    for (; read != value.text.data(); ++read) {
      if (*read == '{' || *read == '[') ++open;
      if ((*read == '}' || *read == ']') && open > 0) --open;
    }
    read += value.text.size();
    const bool is_source = value.text.find_first_of("{\"") == std::string_view::npos;  // "[1]"
    if (open == 0 && !is_source && CheckJson(value.text).ok()) values.push_back(value.text);
  }
  return values;
}

bool IsJsonOrNumber(std::string_view text) {
  static const re2::RE2 number(
      "\\s*(?:-?(?:0|[1-9]\\d*)(?:\\.\\d+)?(?:[eE][+-]?\\d+)?|NaN|-?Infinity)\\s*");
  return CheckJson(text).ok() || re2::RE2::FullMatch({text.data(), text.size()}, number);
}

std::string_view JsonWord(std::string_view word) {
  return word == "True" ? "true" : word == "False" ? "false" : word == "None" ? "null" : word;
}

std::string JsonString(std::string_view text) {
  return Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string Unescaped(std::string_view text) {
  constexpr std::string_view kEscapes = "abfnrtv\\/\"'", kCharacters = "\a\b\f\n\r\t\v\\/\"'";
  static const re2::RE2 code(
      "(\\\\u[dD][89abAB][[:xdigit:]]{2}\\\\u[dD][c-fC-F][[:xdigit:]]{2}|\\\\u[[:xdigit:]]{4})"
      "|\\\\x([[:xdigit:]]{2})");
  std::string plain, unicode, byte;
  while (true) {
    const size_t escape = std::min(text.find('\\'), text.size());
    plain += text.substr(0, escape);
    text.remove_prefix(escape);
    if (text.size() < 2) return plain.append(text);
    re2::StringPiece left(text.data(), text.size());
    if (const size_t known = kEscapes.find(text[1]); known != kEscapes.npos) {
      plain += kCharacters[known];
    } else if (re2::RE2::Consume(&left, code, &unicode, &byte)) {
      const std::string json = byte.empty() ? unicode : Concat("\\u00", byte);
      const Json character = ParseJson<Json>(Concat("\"", json, "\""));
      plain += character.is_string() ? character.get<std::string>() : "\uFFFD";
    } else {
      plain += text.substr(0, 2);
    }
    text.remove_prefix(std::max<size_t>(2, text.size() - left.size()));
  }
}

std::string WithArgumentsAsText(std::string_view json, std::string_view name) {
  // Inside a string, the quotes have a backslash.
  static const re2::RE2 member("\"(\\w+)\"\\s*:\\s*\\{");
  std::string result;
  re2::StringPiece left(json.data(), json.size());
  for (std::string found; re2::RE2::FindAndConsume(&left, member, &found);) {
    if (found != name) continue;
    const size_t start = static_cast<size_t>(left.data() - json.data()) - 1;
    const size_t end = AfterObject(json, start);
    if (end == kNoEnd) break;
    Append(result, json.substr(0, start), JsonString(json.substr(start, end - start)));
    json.remove_prefix(end);
    left = re2::StringPiece(json.data(), json.size());
  }
  return result.append(json);
}

std::string WithFiniteNumbers(std::string json) {
  if (!ContainsAny(json, {"NaN", "Infinity"})) return json;
  std::string finite;
  for (std::string_view left = json; !left.empty();) {
    const size_t quote = std::min(left.find('"'), left.size()), end = AfterString(left, quote);
    finite += absl::StrReplaceAll({left.data(), quote},
                                  {{"NaN", "null"}, {"-Infinity", "null"}, {"Infinity", "null"}});
    finite += left.substr(quote, end - quote);
    left.remove_prefix(end);
  }
  return finite;
}

std::string PlainJson(std::string_view json) {
  std::string plain;
  for (size_t at = 0; at < json.size();) {
    if (json[at] == '"') {
      const size_t end = AfterString(json, at);
      plain += JsonString(ParseJson<Json>(json.substr(at, end - at)).get_ref<const std::string&>());
      at = end;
    } else if (const char c = json[at++]; !absl::ascii_isspace(static_cast<unsigned char>(c))) {
      plain += c;
    }
  }
  return plain;
}

}  // namespace decentd::llm
