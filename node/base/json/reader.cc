#include "node/base/json/reader.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "node/base/json/exact_json.h"

namespace decentd {
namespace {

absl::Status ErrorAt(std::string_view text, size_t at, const std::string& cause) {
  const std::string_view before = text.substr(0, at);
  return absl::InvalidArgumentError(
      absl::StrCat("line ", std::ranges::count(before, '\n') + 1, ", column ",
                   before.size() - (before.rfind('\n') + 1) + 1, ": ", cause));
}

// The library's message, without its position and without the text, which can be long or secret.
std::string CauseOf(std::string_view text, size_t at, std::string_view message) {
  const size_t last = text.substr(0, at).find_last_not_of(" \t\r\n");
  if (at >= text.size()) return last == text.npos ? "the text is empty" : "the text ends too early";
  if (last != text.npos && text[last] == ',' && (text[at] == '}' || text[at] == ']')) {
    return "a comma stands behind the last element";
  }
  if (text[at] == '\'') return "strings need double quotes";
  for (const std::string_view word : {"NaN", "Infinity", "None"}) {
    if (text.substr(at).starts_with(word)) return "JSON has no NaN, Infinity or None; write null";
  }
  const size_t start = message.find(" - ");
  if (start == message.npos) return "the number is too large";
  message.remove_prefix(start + 3);
  return std::string(message.substr(0, message.find("; last read")));
}

// Ends the library's parser at the first problem.
class LimitChecker : public nlohmann::json::json_sax_t {
 public:
  LimitChecker(std::string_view text, const JsonLimits& limits) : text_(text), limits_(limits) {}

  absl::Status Parse() {
    if (!nlohmann::json::sax_parse(text_, this)) return status_;
    // The library treats this byte as the end, and would ignore the rest.
    const size_t zero = text_.find('\0');
    return zero == text_.npos ? absl::OkStatus() : ErrorAt(text_, zero, "unexpected zero byte");
  }

  bool null() override { return Value(); }
  bool boolean(bool) override { return Value(); }
  bool number_integer(number_integer_t) override { return Value(); }
  bool number_unsigned(number_unsigned_t) override { return Value(); }
  bool number_float(number_float_t, const string_t&) override { return Value(); }
  bool string(string_t&) override { return Value(); }
  bool binary(binary_t&) override { return Value(); }
  bool start_object(size_t) override { return Open(); }
  bool start_array(size_t) override { return Open(); }
  bool end_object() override { return Close(); }
  bool end_array() override { return Close(); }

  bool key(string_t& name) override {
    if (limits_.unique_names && !open_.back().names.insert(name).second) {
      status_ = absl::InvalidArgumentError("an object has two members with the same name");
      return false;
    }
    return Within(++open_.back().members, limits_.max_members, "members in one object") &&
           Within(++names_, limits_.max_names, "members");
  }

  bool parse_error(size_t read, const std::string&,
                   const nlohmann::json::exception& error) override {
    status_ = ErrorAt(text_, read - 1, CauseOf(text_, read - 1, error.what()));
    return false;
  }

 protected:
  bool Value() { return Within(++values_, limits_.max_values, "values"); }
  bool Open() {
    open_.emplace_back();
    return Value() && Within(open_.size(), limits_.max_depth, "nested levels");
  }
  bool Close() {
    open_.pop_back();
    return true;
  }

 private:
  struct Container {
    size_t members = 0;
    std::set<std::string> names;
  };

  bool Within(size_t count, size_t limit, const char* what) {
    if (count <= limit) return true;
    status_ = absl::OutOfRangeError(absl::StrCat("more than ", limit, " ", what));
    return false;
  }

  const std::string_view text_;
  const JsonLimits limits_;
  std::vector<Container> open_;
  size_t values_ = 0, names_ = 0;
  absl::Status status_;
};

// Builds the value while it checks the limits, so the text is parsed once.
// The library's own builder copies all members of an ordered object whenever the object grows, at
// each level of nesting. This one moves each value into an object of the final size.
template <class Json>
class ValueBuilder final : public LimitChecker {
 public:
  ValueBuilder(std::string_view text, const JsonLimits& limits, bool exact)
      : LimitChecker(text, limits), exact_(exact) {}
  Json Take() { return std::move(values_.front()); }

  bool null() override { return Value() && Add(nullptr); }
  bool boolean(bool value) override { return Value() && Add(value); }
  bool number_integer(number_integer_t value) override { return Value() && Add(value); }
  bool number_unsigned(number_unsigned_t value) override { return Value() && Add(value); }
  bool number_float(number_float_t value, const string_t& text) override {
    return Value() &&
           Add(exact_ ? Json::binary(std::vector<uint8_t>(text.begin(), text.end())) : Json(value));
  }
  bool string(string_t& value) override { return Value() && Add(value); }
  bool binary(binary_t&) override { return false; }
  bool key(string_t& name) override { return LimitChecker::key(name) && Add(name); }
  bool start_object(size_t) override { return Open() && Begin(); }
  bool start_array(size_t) override { return Open() && Begin(); }

  bool end_array() override { return Close() && End(std::exchange(values_, {})); }

  bool end_object() override {
    typename Json::object_t object;
    if constexpr (requires { object.reserve(1); }) object.reserve(values_.size() / 2);
    for (size_t i = 0; i < values_.size(); i += 2) {
      object[values_[i].template get_ref<const std::string&>()] = std::move(values_[i + 1]);
    }
    return Close() && End(std::move(object));
  }

 private:
  bool Add(Json value) {
    values_.push_back(std::move(value));
    return true;
  }
  bool Begin() {
    outer_.push_back(std::exchange(values_, {}));
    return true;
  }
  bool End(Json container) {
    values_ = std::move(outer_.back());
    outer_.pop_back();
    return Add(std::move(container));
  }

  const bool exact_;
  std::vector<Json> values_;  // of the innermost container; in objects, names and values alternate
  std::vector<std::vector<Json>> outer_;
};

// The upper six bits of the escape \uXXXX at this position, or 0.
unsigned EscapeClass(std::string_view text, size_t at) {
  if (at + 6 > text.size() || text.substr(at, 2) != "\\u") return 0;
  const char* const digits = text.data() + at + 2;
  unsigned unit = 0;
  std::from_chars(digits, digits + 4, unit, 16);
  return unit & 0xFC00;
}

// Keeps all positions.
std::string WithoutHalfPairs(std::string text) {
  constexpr unsigned kHigh = 0xD800, kLow = 0xDC00;
  for (size_t at = text.find('\\'); at != std::string::npos; at = text.find('\\', at + 2)) {
    const unsigned unit = EscapeClass(text, at);
    if (unit == kHigh && EscapeClass(text, at + 6) == kLow) {
      at += 6;
    } else if (unit == kHigh || unit == kLow) {
      text.replace(at + 2, 4, "FFFD");
    }
  }
  return text;
}

template <class Json>
absl::Status BuildValue(std::string_view text, Json& value, const JsonLimits& limits, bool exact) {
  const std::string whole = WithoutHalfPairs(std::string(text));
  ValueBuilder<Json> builder(whole, limits, exact);
  absl::Status status = builder.Parse();
  if (status.ok()) value = builder.Take();
  return status;
}

}  // namespace

absl::Status CheckJson(std::string_view text, const JsonLimits& limits) {
  return LimitChecker(text, limits).Parse();
}

template <class Json>
absl::Status ReadJson(std::string_view text, Json& value, const JsonLimits& limits) {
  return BuildValue(text, value, limits, /*exact=*/false);
}

template <class Json>
Json ParseExactJson(std::string_view text, const JsonLimits& limits) {
  Json value(Json::value_t::discarded);
  BuildValue(text, value, limits, /*exact=*/true).IgnoreError();
  return value;
}

template absl::Status ReadJson(std::string_view, nlohmann::json&, const JsonLimits&);
template absl::Status ReadJson(std::string_view, nlohmann::ordered_json&, const JsonLimits&);
template nlohmann::json ParseExactJson(std::string_view, const JsonLimits&);
template nlohmann::ordered_json ParseExactJson(std::string_view, const JsonLimits&);

}  // namespace decentd
