#include <gtest/gtest.h>

#include <random>
#include <vector>

#include "node/base/json/json_schema.h"
#include "node/base/json/schema_flaw.h"

namespace decentd::llm {
namespace {

using nlohmann::json;

bool Fits(const json& schema, const json& value) { return SchemaViolation(schema, value).empty(); }

// A schema, a valid value and an invalid value.
const json kKeywordCases = R"([
  [{"minimum": 1, "maximum": 5}, 5, 9],
  [{"minimum": 0}, 18446744073709551615, -1],
  [{"maximum": 9007199254740992}, 9007199254740992, 9007199254740993],
  [{"exclusiveMinimum": 0}, 0.1, 0],
  [{"maximum": 4, "exclusiveMaximum": true}, 3, 4],
  [{"multipleOf": 0.01}, 19.99, 19.995],
  [{"maxLength": 2}, "中😀", "abc"],
  [{"minItems": 1}, [0], []],
  [{"maxProperties": 0}, {}, {"a": 1}],
  [{"pattern": "^\\d{4}-[\\u4e00-\\u9fff]$"}, "2026-中", "2026-x"],
  [{"uniqueItems": true}, [[1], [true]], [{"a": [7]}, 2, {"a": [7.0]}]],
  [{"not": {"const": "root"}}, "ada", "root"],
  [{"if": {"type": "string"}, "then": {"minLength": 3}, "else": {"minimum": 3}}, "abc", 2],
  [{"contains": {"const": 1}, "maxContains": 1}, [2, 1], [1, 1]],
  [{"oneOf": [{"minimum": 3}, {"maximum": 5}]}, 7, 4],
  [{"propertyNames": {"maxLength": 1}}, {"a": 1}, {"ab": 1}],
  [{"patternProperties": {"^x": true}, "additionalProperties": false}, {"xa": 1}, {"a": 1}],
  [{"dependentRequired": {"a": ["b"]}}, {"b": 1}, {"a": 1}],
  [{"items": [{"type": "integer"}], "additionalItems": false}, [1], [1, 2]],
  [{"allOf": [{"properties": {"a": {}}}], "unevaluatedProperties": false}, {"a": 1}, {"b": 1}],
  [{"$id": "urn:a", "$defs": {"a b": {"maximum": 1}}, "$ref": "#/$defs/a%20b"}, 1, 2],
  [{"$id": "urn:b", "$defs": {"50%off": {"maximum": 1}}, "$ref": "#/$defs/50%off"}, 1, 2]
])"_json;

TEST(SchemaKeywords, SeparateValidFromInvalidValues) {
  for (const json& one : kKeywordCases) {
    EXPECT_TRUE(Fits(one[0], one[1])) << one;
    EXPECT_FALSE(Fits(one[0], one[2])) << one;
  }
}

// A schema has the place "@".
const std::vector<std::string> kPlacesOfSchemas = {R"({"properties": {"maximum": @}})",
                                                   R"({"patternProperties": {"a": @}})",
                                                   R"({"additionalProperties": @})",
                                                   R"({"items": @})",
                                                   R"({"items": [true, @]})",
                                                   R"({"prefixItems": [@]})",
                                                   R"({"anyOf": [{}, @]})",
                                                   R"({"not": @})",
                                                   R"({"if": {}, "then": @})",
                                                   R"({"contains": @})",
                                                   R"({"dependencies": {"a": ["b"], "c": @}})",
                                                   R"({"$defs": {"a": @}})"};

TEST(SchemaFlaw, AKeywordInQuotesIsFoundAtEachPlace) {
  std::mt19937 random(1);
  for (const json& one : kKeywordCases) {
    for (const auto& [name, value] : one[0].items()) {
      if (value.is_string()) continue;
      json valid = one[0], flawed = one[0];
      flawed[name] = value.dump();
      for (int depth = 0; depth < 4; ++depth) {
        EXPECT_EQ(SchemaFlaw(valid), "") << valid;
        EXPECT_NE(SchemaFlaw(flawed).find("/" + name + " "), std::string::npos) << flawed;
        const std::string& place = kPlacesOfSchemas[random() % kPlacesOfSchemas.size()];
        for (json* schema : {&valid, &flawed}) {
          *schema = json::parse(std::string(place).replace(place.find('@'), 1, schema->dump()));
        }
      }
    }
  }
}

TEST(SchemaFlaw, OnlyKeywordsThatWouldBeSkippedCount) {
  for (const json& schema : R"([{"maximum": true}, {"minItems": [1]}, {"minContains": "1"},
      {"multipleOf": 0}, {"required": "a"}, {"enum": "a,b"}, {"type": ["int"]}, {"pattern": 5},
      {"properties": {"a": "integer"}}, {"$ref": "#/a/b", "a": {"b": {"minimum": "1"}}}])"_json) {
    EXPECT_NE(SchemaFlaw(schema), "") << schema;
  }
  for (const json& schema : R"([true, null, {"maximum": null}, {"properties": []},
      {"minimum": 1, "exclusiveMinimum": false}, {"required": true}, {"maxLength": 2.0},
      {"default": {"maximum": "5"}, "enum": [{"maximum": "5"}], "const": {"type": 1}},
      {"$ref": "#/a", "a": {"$ref": "#/a"}}, {"$ref": "#/~"}, {"$ref": "#/a/b"}])"_json) {
    EXPECT_EQ(SchemaFlaw(schema), "") << schema;
  }
}

TEST(SchemaKeywords, CombinationsFollowTheirLogic) {
  std::mt19937 random(1);
  const auto any = [&]() -> const json& { return kKeywordCases[random() % kKeywordCases.size()]; };
  for (int i = 0; i < 500; ++i) {
    const json &first = any(), &a = first[0], &b = any()[0], &value = first[1 + random() % 2];
    const bool fits_a = Fits(a, value), fits_b = Fits(b, value);
    ASSERT_EQ(Fits({{"not", a}}, value), !fits_a) << a << value;
    ASSERT_EQ(Fits({{"oneOf", {a, b}}}, value), fits_a != fits_b) << a << b << value;
    ASSERT_EQ(Fits({{"if", a}, {"then", b}}, value), !fits_a || fits_b) << a << b << value;
  }
}

TEST(SchemaKeywords, AnUncertainPartNeverRejectsAValue) {
  for (const json& part : R"([{"pattern": "^(?!a)b"}, {"pattern": "^\\w+$"}, {"format": "date"},
                              {"$ref": "other.json"}, {"$ref": "#"}])"_json) {
    const std::vector<json> schemas = {
        part, {{"not", part}}, {{"oneOf", {part, true}}}, {{"if", part}, {"then", false}}};
    for (const json& schema : schemas) EXPECT_TRUE(Fits(schema, "Müller")) << schema;
  }
}

TEST(SchemaKeywords, ANumberOutsideItsBoundsIsStillANumber) {
  const json schema =
      R"({"properties": {"n": {"type": "integer", "maximum": 5}}, "minProperties": 2})"_json;
  EXPECT_TRUE(AllowsMember(schema, "n", 9));
  EXPECT_FALSE(AllowsMember(schema, "n", "9"));
}

}  // namespace
}  // namespace decentd::llm
