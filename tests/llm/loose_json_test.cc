#include "node/base/json/loose_json.h"

#include <string>

#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace decentd::llm {
namespace {

// The value as strict JSON; numbers and words become strings.
std::string Strict(const LooseValue& value) {
  if (value.is_scalar()) return nlohmann::json(std::string(value.text)).dump();
  const bool object = value.kind == LooseValue::Kind::kObject;
  std::string text;
  for (const LooseMember& member : value.members) {
    if (!text.empty()) text += ",";
    if (object) text += nlohmann::json(std::string(member.key)).dump() + ":";
    text += Strict(member.value);
  }
  return object ? "{" + text + "}" : "[" + text + "]";
}

std::string Found(std::string_view text) {
  std::string all;
  for (const LooseValue& value : FindLooseJson(text).values) all += Strict(value) + ";";
  return all;
}

TEST(LooseJson, ReadsWhatModelsWrite) {
  const std::pair<const char*, const char*> cases[] = {
      {R"({"a": [1, 2.5, -3e1], "b": {"c": true}, "d": []})",
       R"({"a":["1","2.5","-3e1"],"b":{"c":"true"},"d":[]};)"},
      {"Here {you} are: ```json\n{\"a\":1}\n``` and [2]", R"({"a":"1"};["2"];)"},
      {R"({'a': 'it is', b: None, "c": N,})", R"({"a":"it is","b":"None","c":"N"};)"},
      {"{\"a\": 1 // one, \"quoted\"\n, /* { */ \"b\": 2}", R"({"a":"1","b":"2"};)"},
      {"{\"a\": [1, 2]\n\"b\": [3 4]}", R"({"a":["1","2"],"b":["3 4"]};)"},
      {R"({"a": "He says "yes", then "no"", "b": 17/20})",
       R"({"a":"He says \"yes\", then \"no\"","b":"17/20"};)"},
      {R"({"a": "x, y]}", "b": "//"})", R"({"a":"x, y]}","b":"//"};)"},
      {R"({"a": {"b": 1)", ""},
      {R"({"a": "b)", ""},
      {"{}{} [}", "{};{};"},
  };
  for (const auto& [text, expected] : cases) EXPECT_EQ(Found(text), expected) << text;
}

TEST(LooseJson, ReadsStrictJsonAsTheStandardDemands) {
  for (const char* text :
       {R"({"a":"\"","b":"\\","c\"":"x\",\"d\":1"})", R"(["a",["b"],{"c":"d"}])",
        R"({"a":"'","b":"' }, {'","c":"/*"})", R"({"":"", "a : b" : "c : d"})"}) {
    const auto json = nlohmann::json::parse(text);
    const LooseJson found = FindLooseJson(text);
    ASSERT_EQ(found.values.size(), 1u) << text;
    EXPECT_EQ(found.values[0].members.size(), json.size()) << text;
    EXPECT_EQ(found.values[0].text, text);
  }
}

TEST(LooseJson, RemarksAreStringsWordsAndComments) {
  const LooseJson found = FindLooseJson("\"no\" {\"a\": \"b\", c: [1, true] /*d*/}");
  std::string remarks;
  for (const LooseRemark& remark : found.remarks) {
    remarks += std::string(remark.text) + (remark.is_key ? ":" : ";");
  }
  EXPECT_EQ(remarks, "a:b;c:true;/*d*/;");
}

TEST(LooseJson, HostileTextsUseUpTheStepsOfTheSearch) {
  for (const char* part : {"{", "[", "{\"a\":[", "{\"", "\",", "[\",\"", "{a:/*", "{a:'}"}) {
    std::string text;
    while (text.size() < 64 * 1024) text += part;
    const bool is_closed = text[0] == '"' || text.back() == '}';
    EXPECT_EQ(FindLooseJson(text).complete, is_closed) << part;
  }
  // Each opening would be read to the end of the text. The search stops before the last object.
  std::string comments;
  while (comments.size() < 64 * 1024) comments += "{/* ";
  EXPECT_TRUE(FindLooseJson(comments + "{}").values.empty());
  EXPECT_EQ(FindLooseJson("{/* {}").values.size(), 1u);
}

}  // namespace
}  // namespace decentd::llm
