#include "node/llm/backends/schemas.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "node/base/json/members.h"
#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

using Ordered = nlohmann::ordered_json;
using Keywords = std::set<std::string_view>;

// Calls visit(schema, depth), and then descends into the changed schema.
template <class Visit>
void VisitSchemas(Ordered& schema, const Visit& visit, int depth = 0) {
  static const Keywords kByName = {"properties", "patternProperties", "$defs", "definitions"};
  static const Keywords kInner = {"items", "prefixItems", "additionalProperties",
                                  "anyOf", "oneOf",       "allOf"};
  if (!schema.is_object()) return;
  visit(schema, depth);
  for (auto& [name, value] : schema.get_ref<Ordered::object_t&>()) {
    if (kByName.contains(name) || (kInner.contains(name) && value.is_array())) {
      for (Ordered& inner : value) VisitSchemas(inner, visit, depth + 1);
    } else if (kInner.contains(name)) {
      VisitSchemas(value, visit, depth + 1);
    }
  }
}

template <class Keeps>
void DescribeOtherKeywords(Ordered& schema, const Keeps& keeps) {
  Ordered kept = Ordered::object(), moved;
  for (auto& [name, value] : schema.get_ref<Ordered::object_t&>()) {
    Ordered& to = keeps(name, value) ? kept : moved;
    to[name] = std::move(value);
  }
  if (!moved.is_null()) {
    const std::string text = TextAt(kept, {"description"});
    kept["description"] = Concat(text, text.empty() ? "" : " ", moved.dump());
  }
  schema = std::move(kept);
}

const Ordered& ReferencedSchema(const Ordered& root, std::string_view reference) {
  const Ordered* at = &root;
  for (const std::string_view name : Split(reference, '/')) {
    if (name != "#") at = &ValueAt(*at, {std::string(name).c_str()});
  }
  return *at;
}

// Rewrites keywords that have a plain equivalent.
void UsePlainKeywords(Ordered& schema) {
  if (schema.contains("oneOf") && !schema.contains("anyOf")) {
    schema["anyOf"] = Ordered(std::move(schema["oneOf"]));
    schema.erase("oneOf");
  }
  if (ValueAt(schema, {"const"}).is_string()) {
    schema["enum"] = Ordered::array({schema["const"]});
    schema.erase("const");
  }
  const Ordered types = ItemsAt(schema, {"type"});
  if (types.size() == 2 && (types[0] == "null" || types[1] == "null")) {
    schema["type"] = types[types[0] == "null" ? 1 : 0];
    schema["nullable"] = true;
  }
  for (const char* name : {"$schema", "$id", "$comment", "$defs", "definitions"})
    schema.erase(name);
  if (ValueAt(schema, {"additionalProperties"}).is_boolean()) schema.erase("additionalProperties");
}

bool IsPlainKeyword(const std::string& name, const Ordered& value) {
  static const Keywords kPlain = {"title",     "description", "nullable", "default", "minItems",
                                  "maxItems",  "properties",  "required", "minimum", "maximum",
                                  "minLength", "maxLength",   "pattern"};
  if (name == "type") return value.is_string();
  if (name == "items") return value.is_object();
  if (name == "anyOf") return !value.empty();
  if (name == "format") return value == "date-time";
  if (name == "enum") {
    return std::all_of(value.begin(), value.end(),
                       [](const Ordered& one) { return one.is_string(); });
  }
  return kPlain.contains(name);
}

}  // namespace

void DropBounds(Ordered& schema) {
  VisitSchemas(schema, [](Ordered& inner, int) {
    for (const char* bound :
         {"minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf", "minItems",
          "maxItems", "uniqueItems", "minLength", "maxLength", "pattern", "format"}) {
      inner.erase(bound);
    }
  });
}

bool IsClosedSchema(Ordered schema) {
  static const Keywords kClosed = {
      "type",  "title", "description", "properties", "required", "additionalProperties",
      "items", "enum",  "const",       "anyOf"};
  bool closed = schema.is_object();
  VisitSchemas(schema, [&](const Ordered& inner, int) {
    for (const auto& member : inner.items()) closed &= kClosed.contains(member.key());
    closed &= inner.contains("type") || inner.contains("anyOf");
    if (ContainsAny(ValueAt(inner, {"type"}).dump(), {"object"})) {
      closed &= ValueAt(inner, {"additionalProperties"}) == false;
    }
  });
  return closed;
}

void MakeObjectSchema(Ordered& schema) {
  static const Keywords kAlternatives = {"anyOf", "oneOf", "allOf", "enum", "not"};
  DescribeOtherKeywords(schema, [](const std::string& name, const Ordered&) {
    return !kAlternatives.contains(name);
  });
  schema["type"] = "object";
  if (!schema.contains("properties")) schema["properties"] = Ordered::object();
  VisitSchemas(schema, [](Ordered& inner, int) {
    if (ContainsAny(ValueAt(inner, {"type"}).dump(), {"array"}))
      inner.emplace("items", Ordered::object());
  });
}

void MakeBareSchema(Ordered& schema) {
  static const Keywords kBare = {"type",  "title", "description", "enum",
                                 "anyOf", "items", "properties",  "required"};
  VisitSchemas(schema, [](Ordered& inner, int) {
    DescribeOtherKeywords(
        inner, [](const std::string& name, const Ordered&) { return kBare.contains(name); });
  });
}

void MakePlainSchema(Ordered& schema) {
  // References can form cycles, and can double the size at each level.
  constexpr int kMaxDepth = 10;
  constexpr size_t kMaxGrowth = 8;
  const Ordered root = schema;
  size_t bytes_left = kMaxGrowth * root.dump().size();
  VisitSchemas(schema, [&](Ordered& inner, int depth) {
    if (ItemsAt(inner, {"allOf"}).size() == 1 && inner["allOf"][0].is_object()) {
      const Ordered only = std::move(inner["allOf"][0]);
      inner.erase("allOf");
      inner.update(only);
    }
    const Ordered& target = ReferencedSchema(root, TextAt(inner, {"$ref"}));
    if (target.is_object() && depth < kMaxDepth && bytes_left > 0) {
      bytes_left -= std::min(bytes_left, target.dump().size());
      inner.erase("$ref");
      for (const auto& member : target.items())
        inner.emplace(member.key(), Ordered(member.value()));
    }
    UsePlainKeywords(inner);
  });
  VisitSchemas(schema, [](Ordered& inner, int) { DescribeOtherKeywords(inner, IsPlainKeyword); });
}

}  // namespace decentd::llm
