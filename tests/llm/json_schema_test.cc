#include "node/base/json/json_schema.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/llm/output/tool_reply.h"

namespace decentd::llm {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;

// The schema that pydantic writes for a list of steps with a recursive type and an optional field.
const json kPlan = R"({
  "$defs": {
    "Step": {
      "type": "object",
      "properties": {
        "title": {"type": "string"},
        "minutes": {"anyOf": [{"type": "integer"}, {"type": "null"}]},
        "kind": {"enum": ["read", "write"]},
        "parts": {"type": "array", "items": {"$ref": "#/$defs/Step"}}
      },
      "required": ["title"],
      "additionalProperties": false
    }
  },
  "type": "object",
  "properties": {"steps": {"type": "array", "items": {"$ref": "#/$defs/Step"}}},
  "required": ["steps"]
})"_json;

std::string Violation(const json& schema, std::string_view value) {
  return SchemaViolation(schema, json::parse(value));
}

TEST(JsonSchema, AcceptsMatchingValues) {
  for (
      const char* value :
      {R"({"steps": []})", R"({"steps": [{"title": "a"}], "other": 1})",
       R"({"steps": [{"title": "a", "minutes": null, "kind": "read", "parts": [{"title": "b"}]}]})",
       R"({"steps": [{"title": "a", "minutes": 5.0}]})"}) {
    EXPECT_EQ(Violation(kPlan, value), "") << value;
  }
}

TEST(JsonSchema, NamesThePlaceOfAViolation) {
  const std::vector<std::pair<const char*, const char*>> values = {
      {R"([])", "object"},
      {R"({})", "steps"},
      {R"({"steps": {}})", "/steps"},
      {R"({"steps": [{"minutes": 5}]})", "/steps/0 "},
      {R"({"steps": [{"title": "a"}, {"title": 7}]})", "/steps/1/title"},
      {R"({"steps": [{"title": "a", "minutes": "5"}]})", "/steps/0/minutes"},
      {R"({"steps": [{"title": "a", "minutes": 5.5}]})", "/steps/0/minutes"},
      {R"({"steps": [{"title": "a", "kind": "run"}]})", "/steps/0/kind"},
      {R"({"steps": [{"title": "a", "more": 1}]})", "/steps/0/more"},
      {R"({"steps": [{"title": "a", "parts": [{"title": "b", "parts": [{}]}]}]})",
       "/steps/0/parts/0/parts/0 "},
  };
  for (const auto& [value, place] : values) {
    EXPECT_THAT(Violation(kPlan, value), HasSubstr(place)) << value;
  }
}

TEST(JsonSchema, ChecksTuplesConstantsAndCombinations) {
  const json tuple =
      R"({"prefixItems": [{"const": "point"}, {"type": "number"}], "items": false})"_json;
  EXPECT_EQ(Violation(tuple, R"(["point", 1])"), "");
  EXPECT_NE(Violation(tuple, R"(["line", 1])"), "");
  EXPECT_NE(Violation(tuple, R"(["point", 1, 2])"), "");
  const json both = R"({"allOf": [{"required": ["a"]}, {"required": ["b"]}]})"_json;
  EXPECT_EQ(Violation(both, R"({"a": 1, "b": 2})"), "");
  EXPECT_NE(Violation(both, R"({"a": 1})"), "");
}

TEST(JsonSchema, IgnoresWhatItCannotCheck) {
  for (const char* schema :
       {R"("text")", R"(null)", R"({"type": "text"})", R"({"type": 5})", R"({"enum": 1})",
        R"({"$ref": "https://example.org/schema"})", R"({"$ref": "#/nothing"})",
        R"({"$ref": "#~"})", R"({"$ref": 1})", R"({"properties": 1, "required": 2})",
        R"({"required": [1]})",
        R"({"patternProperties": {"^a": {}}, "additionalProperties": false})"}) {
    EXPECT_EQ(Violation(json::parse(schema), R"({"a": 1})"), "") << schema;
  }
}

// Copies of deep JSON would need more stack than a thread has.
TEST(ToolReply, DeepArgumentsStayAsTheyAre) {
  constexpr size_t kDepth = 200'000;
  Conversation asked;
  asked.offer.tools = {{"run", "", R"({"properties": {"list": {"type": "array"}}})"}};
  const std::string deep = std::string(kDepth, '[') + std::string(kDepth, ']');
  const std::string arguments = json{{"list", deep}}.dump();
  Completion completion;
  EXPECT_EQ(TakeToolCalls(asked, {{"", "run", arguments}}, &completion), "");
  EXPECT_EQ(completion.tool_calls.at(0).arguments, arguments);
}

TEST(JsonSchema, EndsForEachSchema) {
  EXPECT_EQ(Violation(R"({"$ref": "#"})"_json, "1"), "");
  // 2^200 steps without a limit.
  EXPECT_EQ(Violation(R"({"allOf": [{"$ref": "#"}, {"$ref": "#"}]})"_json, "1"), "");
  // Each step reads a long list.
  json long_lists = R"({"allOf": [{"$ref": "#"}, {"$ref": "#"}]})"_json;
  long_lists["required"] = std::vector<int>(300'000);
  EXPECT_EQ(Violation(long_lists, "{}"), "");
}

}  // namespace
}  // namespace decentd::llm
