#include "node/llm/output/python_calls.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/base/json/json_text.h"
#include "node/base/text/text.h"
#include "node/llm/output/tool_text.h"

namespace decentd::llm {
namespace {

constexpr int kMaxLiteralDepth = 24;

// Converts Python to JSON text. Each function returns nothing if the text differs from its form.
class PythonReader {
 public:
  PythonReader(const ToolOffer& offer, std::string_view text) : offer_(offer), left_(text) {}

  std::optional<CallsInText> Calls() {
    std::vector<ToolCall> calls;
    const char end = Take("[") ? ']' : '\0';
    while (Next() != end && (end == ']' || (Next() != '<' && Next() != '`'))) {
      const bool printed = end == '\0' && !IsOffered(offer_, "print") && Take("print(");
      std::string name = OfferedName(offer_, Word());
      if (!IsOffered(offer_, name) || !Take("(")) return std::nullopt;
      auto arguments = Members(')', '=', 0);
      if (!arguments || (printed && !Take(")"))) return std::nullopt;
      if (!Take(",") && Next() != end && end == ']') return std::nullopt;
      calls.push_back({"", std::move(name), *std::move(arguments)});
    }
    if (end == ']') Take("]");
    return CallsInText{std::move(calls), std::string(left_)};
  }

 private:
  // The next character that is no white space, or 0 at the end.
  char Next() {
    left_ = Trim(left_);
    return left_.empty() ? '\0' : left_.front();
  }

  bool Take(std::string_view token) {
    Next();
    if (!left_.starts_with(token)) return false;
    left_.remove_prefix(token.size());
    return true;
  }

  // A name, number or constant.
  std::string_view Word() {
    Next();
    size_t size = 0;
    while (size < left_.size() && (absl::ascii_isalnum(static_cast<unsigned char>(left_[size])) ||
                                   std::string_view("_-+.").find(left_[size]) != left_.npos)) {
      ++size;
    }
    const std::string_view word = left_.substr(0, size);
    left_.remove_prefix(size);
    return word;
  }

  // The members of a dict, or the arguments of a call, as a JSON object.
  std::optional<std::string> Members(char end, char after_name, int depth) {
    std::string json = "{";
    while (!Take({&end, 1})) {
      const auto name = after_name == '=' ? JsonString(Word()) : String();
      if (!name || !Take({&after_name, 1})) return std::nullopt;
      const auto value = Literal(depth + 1);
      if (!value || !(Take(",") || Next() == end)) return std::nullopt;
      Append(json, json.size() > 1 ? ", " : "", *name, ": ", *value);
    }
    return json += "}";
  }

  std::optional<std::string> List(int depth) {
    std::string json = "[";
    while (!Take("]")) {
      const auto value = Literal(depth + 1);
      if (!value || !(Take(",") || Next() == ']')) return std::nullopt;
      Append(json, json.size() > 1 ? ", " : "", *value);
    }
    return json += "]";
  }

  std::optional<std::string> Literal(int depth) {
    if (depth > kMaxLiteralDepth) return std::nullopt;
    if (Next() == '"' || Next() == '\'') return String();
    if (Take("[")) return List(depth);
    if (Take("{")) return Members('}', ':', depth);
    // Models confuse the words of JSON with those of Python.
    const std::string_view word = JsonWord(Word());
    if (!IsJsonOrNumber(word)) return std::nullopt;
    return std::string(word);
  }

  std::optional<std::string> String() {
    const char quote = Next();
    if (quote != '"' && quote != '\'') return std::nullopt;
    const std::string three(3, quote);
    const std::string end = left_.starts_with(three) ? three : three.substr(0, 1);
    left_.remove_prefix(end.size());
    std::string_view text = left_;
    while (!left_.starts_with(end)) {
      if (left_.empty() || IsRareEscape()) return std::nullopt;
      left_.remove_prefix(std::min<size_t>(left_.size(), left_.starts_with('\\') ? 2 : 1));
    }
    text = text.substr(0, text.size() - left_.size());
    left_.remove_prefix(end.size());
    return JsonString(Unescaped(text));
  }

  // An octal number, a name, a large code or a line that continues. They are not supported.
  bool IsRareEscape() const {
    return left_.size() > 1 && left_.starts_with('\\') &&
           std::string_view("01234567NU\n").find(left_[1]) != left_.npos;
  }

  const ToolOffer& offer_;
  std::string_view left_;
};

}  // namespace

CallsInText PythonCalls(const ToolOffer& offer, std::string_view text) {
  return PythonReader(offer, text).Calls().value_or(CallsInText());
}

}  // namespace decentd::llm
