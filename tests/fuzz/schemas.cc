// A client's schema in the first line, and a model's JSON behind it.
#include "node/base/json/json_schema.h"
#include "node/base/json/json_text.h"
#include "node/base/json/reader.h"
#include "node/core/canonical_arguments.h"
#include "tests/fuzz/target.h"

namespace decentd::fuzz {
namespace {

void CheckAgainstSchema(std::string_view text) {
  const auto schema = ParseJson<nlohmann::json>(TakeLine(text));
  const auto value = ParseJson<nlohmann::json>(text);
  const auto canonical = CanonicalArguments(text, {"why"});
  if (!CheckJson(text).ok()) return;
  // Judges read the plain form, and clients run the original.
  const std::string plain = llm::PlainJson(text);
  Require(ParseJson<nlohmann::json>(plain) == value);
  if (canonical) Require(CanonicalArguments(plain, {"why"}) == canonical);
  if (schema.is_discarded()) return;
  llm::SchemaViolation(schema, value);
  llm::AllowsMember(schema, "a", value);
}

}  // namespace

Target Schemas() {
  Target target{CheckAgainstSchema, {}};
  for (
      const std::string schema :
      {R"({"type":["object","null"],"properties":{"a":{"$ref":"#/$defs/x"}},"required":["a"],"additionalProperties":{"$ref":"#"},"$defs":{"x":{"enum":[1]}}})",
       R"({"prefixItems":[{"const":1}],"items":{"nullable":true},"uniqueItems":true,"contains":{},"minContains":1,"maxItems":3,"unevaluatedItems":false})",
       R"({"oneOf":[{"minimum":1,"exclusiveMaximum":5,"multipleOf":0.5},{"pattern":"^\\u0061+$","minLength":2}],"anyOf":[true],"allOf":[{"not":false}]})",
       R"({"if":{"maxProperties":2},"then":{"patternProperties":{"^a":{}}},"else":{"propertyNames":{}},"dependentRequired":{"a":["b"]},"dependentSchemas":{"a":{}}})"}) {
    for (const char* value :
         {R"({"a": 1e2, "why": "\u00e9\n", "b": {}})", "[1,[],null]", "2.5", R"("aa")"}) {
      target.seeds.push_back(schema + "\n" + value);
    }
  }
  return target;
}

}  // namespace decentd::fuzz
