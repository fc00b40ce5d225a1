#include "node/base/json/json_text.h"

#include <gtest/gtest.h>

namespace decentd::llm {
namespace {

TEST(JsonText, ObjectsHaveUniqueNames) {
  for (const char* text : {"{}", R"({"a":{"a":1},"b":[{"a":1},{"a":1}]})", " {\"a\":1}\n"}) {
    EXPECT_TRUE(IsUniqueObject(text)) << text;
  }
  for (const char* text : {"", "[]", "{", "{}{}", R"({"a":1,"a":1})", R"({"a":1,"\u0061":1})",
                           R"([{"a":1}])", R"({"b":[{"a":{},"c":{"a":1},"a":1}]})"}) {
    EXPECT_FALSE(IsUniqueObject(text)) << text;
  }
  std::string deep;
  for (int i = 0; i < 100'000; ++i) deep += "{\"a\":";
  EXPECT_FALSE(IsUniqueObject(deep + "1" + std::string(100'000, '}')));
}

TEST(JsonText, EscapesBecomeCharacters) {
  for (const auto& [escaped, plain] : {
           std::pair(R"(caf\u00e9\x21 \"\'\/\\n\t)", "caf\u00e9! \"'/\\n\t"),
           {R"(\ud83c\udf1e\uD83C\uDF1E)", "\U0001F31E\U0001F31E"},
           {R"(\ud83c \udf1e\ud83c\u0041)", "\uFFFD \uFFFD\uFFFDA"},
           {R"(\d\u12\xg\)", R"(\d\u12\xg\)"},
           {"", ""},
       }) {
    EXPECT_EQ(Unescaped(escaped), plain) << escaped;
  }
}

TEST(JsonText, ArgumentsBecomeText) {
  EXPECT_EQ(
      WithArgumentsAsText(R"([{"arguments" : {"a": "}\"", "arguments": {}}}, {"arguments":{}}])"),
      R"([{"arguments" : "{\"a\": \"}\\\"\", \"arguments\": {}}"}, {"arguments":"{}"}])");
  for (const char* text : {"", R"({"arguments":[{}]})", R"({"a":"\"arguments\":{}"})",
                           R"({"arguments":{"a")", R"({"arguments":"{}"})"}) {
    EXPECT_EQ(WithArgumentsAsText(text), text);
  }
}

TEST(JsonText, PlainJsonKeepsValues) {
  EXPECT_EQ(PlainJson(R"({ "\u0061" : [1.50, 18446744073709551617], "b": " \"\n\u0000" })"),
            R"({"a":[1.50,18446744073709551617],"b":" \"\n\u0000"})");
}

}  // namespace
}  // namespace decentd::llm
