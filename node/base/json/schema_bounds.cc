#include "node/base/json/schema_bounds.h"

#include <re2/re2.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>

#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

using ValueType = nlohmann::json::value_t;

constexpr ptrdiff_t kStepsToCompile = 5'000;
constexpr int64_t kPatternMemory = 512 << 10;

bool IsMultiple(const nlohmann::json& value, const nlohmann::json& factor) {
  const auto number = value.get<long double>(), unit = factor.get<long double>();
  if (unit <= 0) return true;
  // Decimal fractions such as 0.01 have no exact binary form.
  const bool exact = value.is_number_integer() && factor.is_number_integer();
  const long double error = exact ? 0 : 4 * std::numeric_limits<double>::epsilon();
  return std::abs(std::remainder(number, unit)) <= error * std::abs(number);
}

long double MeasureOf(const nlohmann::json& value) {
  if (value.is_number()) return value.get<long double>();
  if (!value.is_string()) return value.size();
  return std::ranges::count_if(value.get_ref<const std::string&>(),
                               [](unsigned char byte) { return (byte & 0xC0) != 0x80; });
}

std::shared_ptr<const re2::RE2> CompilePattern(const std::string& pattern) {
  // RE2 accepts these forms with another meaning.
  if (ContainsAny(pattern, {"[]", "[^]", "[[:", "\\uD", "\\ud"})) return nullptr;
  std::string translated;
  for (size_t i = 0; i < pattern.size(); ++i) {
    if (pattern.compare(i, 2, "\\u") == 0) {
      Append(translated, "\\x{", pattern.substr(i + 2, 4), "}");
      i += 5;
    } else {
      translated += pattern[i];
      if (pattern[i] == '\\' && i + 1 < pattern.size()) translated += pattern[++i];
    }
  }
  re2::RE2::Options options(re2::RE2::Quiet);
  options.set_max_mem(kPatternMemory);
  auto compiled = std::make_shared<const re2::RE2>(translated, options);
  return compiled->ok() ? compiled : nullptr;
}

// Validators disagree on the characters outside ASCII that these classes contain.
bool DependsOnDialect(const std::string& pattern, const std::string& text) {
  const bool unusual =
      std::ranges::any_of(text, [](unsigned char c) { return c > 127 || c == '\v'; });
  return (unusual && ContainsAny(LowerCase(pattern), {"\\s", "\\w", "\\b"})) ||
         (ContainsAny(text, {"\r", "\u2028", "\u2029"}) && ContainsAny(pattern, {"."}));
}

}  // namespace

std::string ViolatedBound(const nlohmann::json& schema, const nlohmann::json& value) {
  struct Bound {
    const char* name;
    ValueType type;
    int wrong_side;
    const char* exclusive = nullptr;  // the keyword that excludes the limit itself
  };
  constexpr Bound kBounds[] = {
      {"minimum", ValueType::number_float, -1, "exclusiveMinimum"},
      {"maximum", ValueType::number_float, 1, "exclusiveMaximum"},
      {"minLength", ValueType::string, -1},
      {"maxLength", ValueType::string, 1},
      {"minItems", ValueType::array, -1},
      {"maxItems", ValueType::array, 1},
      {"minProperties", ValueType::object, -1},
      {"maxProperties", ValueType::object, 1},
  };
  const auto has = [&](const char* name) {
    return schema.contains(name) && schema[name].is_number();
  };
  const auto violates = [&](const char* name) {
    return Concat("violates ", name, " ", schema[name].dump());
  };
  for (const Bound& bound : kBounds) {
    if (bound.type != (value.is_number() ? ValueType::number_float : value.type())) continue;
    const auto excess = [&](const char* name) {
      return bound.wrong_side * (MeasureOf(value) - schema[name].get<long double>());
    };
    if (has(bound.name) && excess(bound.name) > 0) return violates(bound.name);
    if (bound.exclusive == nullptr || !schema.contains(bound.exclusive)) continue;
    const char* limit = schema[bound.exclusive] == true ? bound.name : bound.exclusive;  // draft 4
    if (has(limit) && excess(limit) >= 0) return violates(bound.exclusive);
  }
  const bool off =
      value.is_number() && has("multipleOf") && !IsMultiple(value, schema["multipleOf"]);
  return off ? violates("multipleOf") : "";
}

std::optional<bool> SchemaPatterns::Matches(const std::string& pattern, const std::string& text,
                                            ptrdiff_t& steps) {
  steps -= 1 + (std::ssize(pattern) + std::ssize(text)) / 16;
  if (steps < 0 || DependsOnDialect(pattern, text)) return std::nullopt;
  const auto [found, is_new] = compiled_.try_emplace(pattern);
  if (is_new) {
    steps -= kStepsToCompile + 100 * std::ssize(pattern);
    if (steps >= 0) found->second = CompilePattern(pattern);
  }
  if (!found->second) return std::nullopt;
  steps -= found->second->ProgramSize() * std::ssize(text) / 64;
  if (steps < 0) return std::nullopt;
  return re2::RE2::PartialMatch(text, *found->second);
}

}  // namespace decentd::llm
