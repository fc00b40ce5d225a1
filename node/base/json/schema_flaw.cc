#include "node/base/json/schema_flaw.h"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string_view>

#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;

// The type of a keyword's value.
enum class Form : uint8_t {
  kNumber,
  kNumberOrFlag,  // draft 4 has booleans
  kFactor,
  kFlag,
  kText,
  kList,
  kNames,
  kTypes,
  kSchema,
  kSchemaOrList,
  kSchemaList,
  kSchemaByName,
  kNamesOrSchemaByName,
};

const std::map<std::string_view, Form>& FormsOfKeywords() {
  static const std::map<std::string_view, Form> forms = {
      {"minimum", Form::kNumber},
      {"maximum", Form::kNumber},
      {"minLength", Form::kNumber},
      {"maxLength", Form::kNumber},
      {"minItems", Form::kNumber},
      {"maxItems", Form::kNumber},
      {"minProperties", Form::kNumber},
      {"maxProperties", Form::kNumber},
      {"minContains", Form::kNumber},
      {"maxContains", Form::kNumber},
      {"exclusiveMinimum", Form::kNumberOrFlag},
      {"exclusiveMaximum", Form::kNumberOrFlag},
      {"multipleOf", Form::kFactor},
      {"uniqueItems", Form::kFlag},
      {"pattern", Form::kText},
      {"$ref", Form::kText},
      {"enum", Form::kList},
      {"required", Form::kNames},
      {"type", Form::kTypes},
      {"additionalProperties", Form::kSchema},
      {"additionalItems", Form::kSchema},
      {"unevaluatedProperties", Form::kSchema},
      {"unevaluatedItems", Form::kSchema},
      {"propertyNames", Form::kSchema},
      {"contains", Form::kSchema},
      {"not", Form::kSchema},
      {"if", Form::kSchema},
      {"then", Form::kSchema},
      {"else", Form::kSchema},
      {"items", Form::kSchemaOrList},
      {"prefixItems", Form::kSchemaList},
      {"allOf", Form::kSchemaList},
      {"anyOf", Form::kSchemaList},
      {"oneOf", Form::kSchemaList},
      {"properties", Form::kSchemaByName},
      {"patternProperties", Form::kSchemaByName},
      {"$defs", Form::kSchemaByName},
      {"definitions", Form::kSchemaByName},
      {"dependencies", Form::kNamesOrSchemaByName},
      {"dependentRequired", Form::kNamesOrSchemaByName},
      {"dependentSchemas", Form::kNamesOrSchemaByName},
  };
  return forms;
}

bool IsTypeName(const Json& type) {
  const auto names = {"string", "integer", "number", "boolean", "array", "object", "null"};
  return std::ranges::any_of(names, [&](const char* name) { return type == name; });
}

bool IsListOfNames(const Json& value) {
  return value.is_array() && std::ranges::all_of(value, &Json::is_string);
}

// Visits each schema once. It uses a queue, because a chain of references has no bounded depth.
class FlawSearch {
 public:
  explicit FlawSearch(const Json& root) : root_(root) {}

  std::string Run() {
    AddSchema(root_, "");
    for (; !queue_.empty() && flaw_.empty(); queue_.pop_front()) {
      const Place& place = queue_.front();
      for (const auto& keyword : place.schema->items()) {
        const auto known = FormsOfKeywords().find(keyword.key());
        if (known == FormsOfKeywords().end() || keyword.value().is_null()) continue;
        Check(known->second, keyword.value(), Below(place.path, keyword.key()));
        if (keyword.key() == "$ref" && keyword.value().is_string()) Follow(keyword.value());
      }
    }
    return flaw_;
  }

 private:
  static constexpr size_t kMaxQuotedBytes = 60, kMaxPathBytes = 300;

  // A schema that is yet to be checked, with its printable path.
  struct Place {
    const Json* schema;
    std::string path;
  };

  static std::string Below(const std::string& path, const std::string& name) {
    return OneLine(Concat(path, "/", name), kMaxPathBytes);
  }

  void Expect(bool fits, const Json& value, const std::string& path, const char* expected) {
    if (fits || !flaw_.empty()) return;
    flaw_ = Concat(path.empty() ? "the schema" : path, " is ",
                   OneLine(value.dump(), kMaxQuotedBytes), ", but must be ", expected);
  }

  // PHP writes an empty object as an empty list, so each empty value is valid.
  void AddSchema(const Json& value, const std::string& path) {
    Expect(value.is_object() || value.is_boolean() || value.empty(), value, path,
           "a schema: an object, true or false");
    if (value.is_object() && seen_.insert(&value).second) queue_.push_back({&value, path});
  }

  void AddSchemas(const Json& values, const std::string& path) {
    for (const auto& one : values.items()) AddSchema(one.value(), Below(path, one.key()));
  }

  void Follow(const std::string& reference) {
    if (!reference.starts_with("#/")) return;
    try {
      const Json::json_pointer pointer(reference.substr(1));
      if (root_.contains(pointer)) AddSchema(root_.at(pointer), Below("", reference.substr(2)));
    } catch (const Json::exception&) {
      return;  // SchemaViolation treats such a reference as uncertain
    }
  }

  void Check(Form form, const Json& value, const std::string& path) {
    const auto expect = [&](bool fits, const char* what) { Expect(fits, value, path, what); };
    switch (form) {
      case Form::kNumber:
        return expect(value.is_number(), "a number");
      case Form::kNumberOrFlag:
        return expect(value.is_number() || value.is_boolean(), "a number");
      case Form::kFactor:
        return expect(value.is_number() && value.get<double>() > 0, "a number above 0");
      case Form::kFlag:
        return expect(value.is_boolean(), "true or false");
      case Form::kText:
        return expect(value.is_string(), "a string");
      case Form::kList:
        return expect(value.is_array(), "a list");
      case Form::kNames:
        return expect(IsListOfNames(value) || value.is_boolean(), "a list of names");
      case Form::kTypes:
        return expect(value.is_array() ? std::ranges::all_of(value, IsTypeName) : IsTypeName(value),
                      "string, integer, number, boolean, array, object or null, or a list of them");
      case Form::kSchema:
        return AddSchema(value, path);
      case Form::kSchemaOrList:
        return value.is_array() ? AddSchemas(value, path) : AddSchema(value, path);
      case Form::kSchemaList:
        expect(value.is_array(), "a list of schemas");
        return AddSchemas(value, path);
      case Form::kSchemaByName:
        expect(value.is_object() || value.empty(), "an object");
        return AddSchemas(value, path);
      case Form::kNamesOrSchemaByName:
        expect(value.is_object() || value.empty(), "an object");
        for (const auto& rule : value.items()) {
          if (!IsListOfNames(rule.value())) AddSchema(rule.value(), Below(path, rule.key()));
        }
    }
  }

  const Json& root_;
  std::deque<Place> queue_;
  std::set<const Json*> seen_;
  std::string flaw_;
};

}  // namespace

std::string SchemaFlaw(const Json& schema) { return FlawSearch(schema).Run(); }

}  // namespace decentd::llm
