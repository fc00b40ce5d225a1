#include "node/base/json/json_schema.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "node/base/json/schema_bounds.h"
#include "node/base/text/text.h"
#include "node/base/text/url.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;

bool IsOfType(const Json& value, const Json& type) {
  if (type == "object") return value.is_object();
  if (type == "array") return value.is_array();
  if (type == "string") return value.is_string();
  if (type == "number") return value.is_number();
  if (type == "boolean") return value.is_boolean();
  if (type == "null") return value.is_null();
  if (type == "integer") {
    return value.is_number_integer() ||
           (value.is_number_float() && std::trunc(value.get<double>()) == value.get<double>());
  }
  return true;
}

// The steps to compare a value with another one.
ptrdiff_t WeightOf(const Json& value) {
  if (value.is_string()) return 1 + std::ssize(value.get_ref<const std::string&>()) / 64;
  if (!value.is_structured()) return 1;
  ptrdiff_t weight = 1;
  for (auto member = value.begin(); member != value.end(); ++member) {
    weight += WeightOf(*member) + (value.is_object() ? std::ssize(member.key()) / 64 : 0);
  }
  return weight;
}

// The keyword's value, or null. As a schema, null allows everything.
const Json& Keyword(const Json& schema, std::string_view name) {
  static const Json absent;
  const auto found = schema.find(name);
  return found == schema.end() ? absent : *found;
}

const Json& OnlyIf(Json::value_t type, const Json& value) {
  static const Json absent;
  return value.type() == type ? value : absent;
}
const Json& AsList(const Json& value) { return OnlyIf(Json::value_t::array, value); }
const Json& AsObject(const Json& value) { return OnlyIf(Json::value_t::object, value); }
std::string_view AsText(const Json& value) {
  return value.is_string() ? value.get_ref<const std::string&>() : std::string_view();
}

// Pointers inside such a schema begin at this schema.
bool HasOwnId(const Json& schema) {
  const std::string_view id = AsText(Keyword(schema, "$id"));
  return !id.empty() && !id.starts_with('#');
}

// The result for one schema and one value. `not`, `if` and `oneOf` turn a match into a violation,
// so they must know whether the match is certain.
struct SchemaFit {
  std::string at{}, problem{};  // of the first violation
  bool uncertain = false;
  std::vector<const Json*> evaluated{};  // members and items, for the keywords `unevaluated...`

  bool violated() const { return !problem.empty(); }
  bool matches() const { return !violated() && !uncertain; }

  void Violate(std::string what) {
    if (!violated()) problem = std::move(what);
  }
  // For a further schema of the same value.
  void Add(const SchemaFit& other) {
    if (!violated()) at = other.at;
    Violate(other.problem);
    uncertain |= other.uncertain;
    evaluated.insert(evaluated.end(), other.evaluated.begin(), other.evaluated.end());
  }
};

class Validator {
 public:
  explicit Validator(const Json& root, const Json* one_member = nullptr)
      : resource_(&root),
        one_member_(one_member),
        old_draft_(ContainsAny(AsText(Keyword(root, "$schema")), {"/draft-0"})) {}

  SchemaFit Check(const Json& schema, const Json& value) {
    --steps_;
    if (schema == false) return {.problem = "is not allowed"};
    if (!schema.is_object()) return {};
    if (depth_ > kMaxDepth || steps_ < 0) return {.uncertain = true};
    // Clients can write long lists, which cost time each time.
    steps_ -= value.is_string() ? WeightOf(value) : std::ssize(value);
    for (const Json& keyword : schema) steps_ -= 1 + std::ssize(keyword);
    if (value.is_null() && Keyword(schema, "nullable") == true) return {};  // OpenAPI 3.0
    const std::string_view dialect = AsText(Keyword(schema, "$schema")).substr(0, kMaxQuoted);
    if (!dialect.empty() && !ContainsAny(dialect, {"json-schema.org"})) return {.uncertain = true};
    const Json* const outer = std::exchange(resource_, HasOwnId(schema) ? &schema : resource_);
    ++depth_;
    SchemaFit fit = CheckKeywords(schema, value);
    --depth_;
    resource_ = outer;
    return fit;
  }

 private:
  static constexpr int kMaxDepth = 200;
  static constexpr size_t kMaxQuoted = 100;

  static std::string Quoted(std::string_view text) {
    return std::string(Utf8Prefix(text, kMaxQuoted));
  }

  SchemaFit CheckKeywords(const Json& schema, const Json& value) {
    SchemaFit fit;
    if (schema.contains("$ref")) {
      fit = CheckReference(AsText(schema["$ref"]), value);
      if (old_draft_) return fit;  // these drafts ignore keywords beside a reference
    }
    for (const char* name : {"format", "$dynamicRef", "$recursiveRef"}) {
      fit.uncertain |= schema.contains(name);
    }
    for (const auto check : {&Validator::CheckValue, &Validator::CheckCombined,
                             &Validator::CheckObject, &Validator::CheckArray}) {
      if (!fit.violated()) (this->*check)(schema, value, fit);
    }
    for (const auto check : {&Validator::CheckBounds, &Validator::CheckConditions,
                             &Validator::CheckContains, &Validator::CheckUnevaluated}) {
      if (!fit.violated() && one_member_ == nullptr) (this->*check)(schema, value, fit);
    }
    return fit;
  }

  // Follows a JSON pointer into this schema (RFC 6901).
  SchemaFit CheckReference(std::string_view reference, const Json& value) {
    steps_ -= std::ssize(reference);
    if (reference != "#" && !reference.starts_with("#/")) return {.uncertain = true};
    const Json *target = resource_, *resource = resource_;
    const std::string pointer = PercentDecoded(reference);
    const std::vector<std::string_view> names = Split(pointer, '/');
    try {
      for (size_t i = 1; i < names.size(); ++i) {
        const Json::json_pointer step(Concat("/", names[i]));
        if (!target->contains(step)) return {.uncertain = true};
        target = &target->at(step);
        if (HasOwnId(*target)) resource = target;
      }
    } catch (const Json::exception&) {
      return {.uncertain = true};
    }
    std::swap(resource, resource_);
    SchemaFit fit = Check(*target, value);
    resource_ = resource;
    return fit;
  }

  void CheckValue(const Json& schema, const Json& value, SchemaFit& fit) {
    const Json &type = Keyword(schema, "type"), &choices = Keyword(schema, "enum");
    steps_ -= WeightOf(type) + WeightOf(choices) + WeightOf(Keyword(schema, "const"));
    const auto has_type = [&](const Json& one) { return IsOfType(value, one); };
    if (type.is_array() ? std::ranges::none_of(type, has_type) : !has_type(type)) {
      fit.Violate(Concat("is not of the type ", type.dump()));
    }
    if ((choices.is_array() && std::ranges::find(choices, value) == choices.end()) ||
        (schema.contains("const") && schema["const"] != value)) {
      fit.Violate("is not one of the allowed values");
    }
  }

  void CheckBounds(const Json& schema, const Json& value, SchemaFit& fit) {
    fit.Violate(ViolatedBound(schema, value));
    if (const Json& pattern = Keyword(schema, "pattern");
        pattern.is_string() && value.is_string()) {
      const std::optional<bool> matches = patterns_.Matches(
          pattern.get_ref<const std::string&>(), value.get_ref<const std::string&>(), steps_);
      fit.uncertain |= !matches;
      if (matches == false) fit.Violate(Concat("violates pattern ", Quoted(AsText(pattern))));
    }
    if (value.is_array() && Keyword(schema, "uniqueItems") == true) {
      steps_ -= 4 * WeightOf(value);
      if (std::set<Json>(value.begin(), value.end()).size() < value.size()) {
        fit.Violate("has equal items");
      }
    }
  }

  void CheckCombined(const Json& schema, const Json& value, SchemaFit& fit) {
    for (const Json& one : AsList(Keyword(schema, "allOf"))) fit.Add(Check(one, value));
    for (const std::string_view name : {"anyOf", "oneOf"}) {
      const Json& forms = AsList(Keyword(schema, name));
      size_t possible = 0, certain = 0;
      for (const Json& one : forms) {
        const SchemaFit form = Check(one, value);
        possible += !form.violated();
        certain += form.matches();
        if (!form.violated() || forms.size() == 1) fit.Add(form);
      }
      if (possible == 0 && !forms.empty()) fit.Violate("has none of the allowed forms");
      if (certain > 1 && name == "oneOf" && one_member_ == nullptr) {
        fit.Violate("has more than one of the forms of oneOf");
      }
    }
  }

  void CheckConditions(const Json& schema, const Json& value, SchemaFit& fit) {
    if (const Json& form = Keyword(schema, "not"); form.is_object() || form.is_boolean()) {
      const SchemaFit forbidden = Check(form, value);
      if (forbidden.matches()) fit.Violate("has a forbidden form");
      fit.uncertain |= !forbidden.violated();
    }
    if (const Json& form = Keyword(schema, "if"); form.is_object() || form.is_boolean()) {
      const SchemaFit condition = Check(form, value);
      fit.Add(condition.violated() ? Check(Keyword(schema, "else"), value) : condition);
      if (condition.matches()) fit.Add(Check(Keyword(schema, "then"), value));
    }
    for (const char* name : {"dependentRequired", "dependentSchemas", "dependencies"}) {
      for (const auto& rule : AsObject(Keyword(schema, name)).items()) {
        if (!value.contains(rule.key())) continue;
        CheckRequired(rule.value(), value, fit);
        fit.Add(Check(rule.value(), value));
      }
    }
  }

  void CheckRequired(const Json& names, const Json& value, SchemaFit& fit) {
    steps_ -= WeightOf(AsList(names));
    for (const Json& name : AsList(names)) {
      if (name.is_string() && !value.contains(AsText(name))) {
        return fit.Violate(Concat("lacks ", Quoted(AsText(name))));
      }
    }
  }

  void CheckPart(const Json& schema, std::string_view name, const Json& part, SchemaFit& fit) {
    if (schema.is_null() || fit.violated()) return;
    SchemaFit inner = Check(schema, part);
    if (inner.violated()) inner.at = Concat("/", Quoted(name), inner.at);
    inner.evaluated.assign(1, &part);
    fit.Add(inner);
  }

  void CheckObject(const Json& schema, const Json& value, SchemaFit& fit) {
    if (!value.is_object()) return;
    if (&value != one_member_) CheckRequired(Keyword(schema, "required"), value, fit);
    const Json &properties = Keyword(schema, "properties"),
               &names = Keyword(schema, "propertyNames");
    for (const auto& [name, member] : value.items()) {
      steps_ -= std::ssize(name) / 64;
      fit.uncertain |= steps_ < 0;
      if (steps_ < 0) return;
      bool additional = !properties.contains(name);
      CheckPart(Keyword(properties, name), name, member, fit);
      for (const auto& rule : AsObject(Keyword(schema, "patternProperties")).items()) {
        const std::optional<bool> matches = patterns_.Matches(rule.key(), name, steps_);
        fit.uncertain |= !matches;
        additional = additional && matches == false;
        if (matches == true) CheckPart(rule.value(), name, member, fit);
      }
      if (additional) CheckPart(Keyword(schema, "additionalProperties"), name, member, fit);
      if (names.is_null()) continue;
      const SchemaFit of_name = Check(names, name);
      fit.uncertain |= of_name.uncertain;
      if (of_name.violated()) fit.Violate(Concat("has the forbidden name ", Quoted(name)));
    }
  }

  void CheckArray(const Json& schema, const Json& value, SchemaFit& fit) {
    const bool old_tuple = Keyword(schema, "items").is_array();
    const Json& prefix = AsList(Keyword(schema, old_tuple ? "items" : "prefixItems"));
    const Json& rest = Keyword(schema, old_tuple ? "additionalItems" : "items");
    for (size_t i = 0; i < AsList(value).size(); ++i) {
      CheckPart(i < prefix.size() ? prefix[i] : rest, Concat(i), value[i], fit);
    }
  }

  void CheckContains(const Json& schema, const Json& value, SchemaFit& fit) {
    const Json& wanted = Keyword(schema, "contains");
    if (!value.is_array() || wanted.is_null()) return;
    double possible = 0, certain = 0;
    for (const Json& item : value) {
      const SchemaFit of_item = Check(wanted, item);
      possible += !of_item.violated();
      certain += of_item.matches();
      if (of_item.matches()) fit.evaluated.push_back(&item);
    }
    fit.uncertain |= possible != certain;
    const Json &min = Keyword(schema, "minContains"), &max = Keyword(schema, "maxContains");
    if (possible < (min.is_number() ? min.get<double>() : 1)) fit.Violate("violates contains");
    if (max.is_number() && certain > max.get<double>()) fit.Violate("violates maxContains");
  }

  void CheckUnevaluated(const Json& schema, const Json& value, SchemaFit& fit) {
    const Json& rest =
        Keyword(schema, value.is_array() ? "unevaluatedItems" : "unevaluatedProperties");
    if (rest.is_null() || !value.is_structured() || fit.uncertain) return;
    steps_ -= std::ssize(fit.evaluated);
    const std::set<const Json*> evaluated(fit.evaluated.begin(), fit.evaluated.end());
    for (const auto& [name, part] : value.items()) {
      if (!evaluated.contains(&part)) CheckPart(rest, name, part, fit);
    }
  }

  const Json* resource_;          // where pointers begin
  const Json* const one_member_;  // the object of AllowsMember, or null
  const bool old_draft_;          // before 2019-09
  SchemaPatterns patterns_;
  ptrdiff_t steps_ = 1'000'000;  // that remain
  int depth_ = 0;
};

}  // namespace

std::string SchemaViolation(const Json& schema, const Json& value) {
  const SchemaFit fit = Validator(schema).Check(schema, value);
  return fit.violated() ? Concat(fit.at.empty() ? "the value" : fit.at, " ", fit.problem) : "";
}

bool AllowsMember(const Json& schema, const std::string& name, const Json& value) {
  const Json object = {{name, value}};
  return !Validator(schema, &object).Check(schema, object).violated();
}

}  // namespace decentd::llm
