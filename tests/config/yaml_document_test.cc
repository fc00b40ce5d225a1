#include "node/config/yaml_document.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::StartsWith;

std::string YamlError(std::string_view text) {
  return MessageOf(ParseYaml(text, "f.yaml").status());
}

TEST(YamlDocument, ValuesHaveTheirPosition) {
  const absl::StatusOr<YamlValue> root = ParseYaml("a: 1\nb:\n  - x\n  - \"y\"\n", "f.yaml");
  ASSERT_TRUE(root.ok()) << root.status();
  ASSERT_EQ(root->items.size(), 2u);
  EXPECT_EQ(root->items[0].text, "1");
  const YamlValue& list = root->items[1];
  ASSERT_EQ(list.items.size(), 2u);
  EXPECT_EQ(list.items[1].line, 4);
  EXPECT_EQ(list.items[1].column, 5);
  EXPECT_TRUE(list.items[1].quoted);
  EXPECT_FALSE(list.items[0].quoted);
}

TEST(YamlDocument, RejectsADuplicateKey) {
  EXPECT_THAT(YamlError("a: 1\nb: 2\na: 3\n"), AllOf(StartsWith("f.yaml:3:1: "), HasSubstr("'a'")));
}

TEST(YamlDocument, ACommaInANumberIsAnErrorAtThisNumber) {
  for (const char* number : {"0,5", "-0,5", "1,5s", "4,096", "1,000,000", "1.000,50"}) {
    EXPECT_THAT(YamlError(Concat("m: {a: ", number, ", b: ", number, "}")),
                StartsWith("f.yaml:1:8: "))
        << number;
  }
  for (const char* text : {"m: {1: -100,2: 5}", "m: [0,5]", "m: {a: b,5}", "m: {a: '0',5}"}) {
    EXPECT_EQ(YamlError(text), "") << text;
  }
}

TEST(YamlDocument, AColonWithoutASpaceIsAnErrorInBraces) {
  for (const char* typed : {"top_p:0.9", "top_p=0.9", "top_p = 0.9"}) {
    EXPECT_THAT(YamlError(std::string("m: {a: 1, ") + typed + "}"), StartsWith("f.yaml:1:11: "));
  }
  for (const char* text : {"m: {llama3:8b: 1}", "m: [a:1]", "llama3:8b:\n", "m: {a: http://h}"}) {
    EXPECT_EQ(YamlError(text), "") << text;
  }
}

TEST(YamlDocument, RejectsAnchorsTagsAndDeepNesting) {
  EXPECT_THAT(YamlError("a: &x [1]\nb: 2\n"), StartsWith("f.yaml:1:4: "));
  EXPECT_THAT(YamlError("a: &x 1\nb: *x\n"), StartsWith("f.yaml:1:4: "));
  EXPECT_THAT(YamlError("a: !!binary aGk=\n"), StartsWith("f.yaml:1:4: "));
  EXPECT_THAT(YamlError("a: 1\n---\nb: 2\n"), StartsWith("f.yaml:3:1: "));
  EXPECT_THAT(YamlError("a: " + std::string(40, '[') + std::string(40, ']')),
              StartsWith("f.yaml:1:35: "));
  EXPECT_FALSE(ParseYaml(std::string(200'000, '['), "f.yaml").ok());
  EXPECT_FALSE(ParseYaml(std::string(200'000, '{'), "f.yaml").ok());
}

TEST(YamlDocument, ErrorsHaveThePosition) {
  EXPECT_THAT(YamlError("a: [1, 2\nb: 3\n"), StartsWith("f.yaml:2:"));
  EXPECT_THAT(YamlError("a: 1\n\tb: 2\n"), StartsWith("f.yaml:2:"));
  for (const char* text : {"", "# only a comment\n", "- a\n"}) {
    EXPECT_THAT(YamlError(text), AllOf(StartsWith("f.yaml:1:1: "), HasSubstr("key: value"))) << text;
  }
  EXPECT_THAT(YamlError("a: 1\n[a]: 1\n"), StartsWith("f.yaml:2:1: "));
  EXPECT_THAT(YamlError("a: 1\n{a: 1}: 1\n"), StartsWith("f.yaml:2:1: "));
}

TEST(YamlDocument, RandomTextCausesNoException) {
  uint32_t state = 1;
  const std::string alphabet = "ab:-[]{}&*!|>'\"%@`#?,\n\t \\~\x01\x80\xff";
  for (int run = 0; run < 20'000; ++run) {
    std::string text;
    for (int i = 0; i < 24; ++i) {
      state = state * 1664525u + 1013904223u;
      text += alphabet[(state >> 16) % alphabet.size()];
    }
    EXPECT_NO_THROW((void)ParseYaml(text, "f.yaml")) << text;
  }
}

TEST(YamlScalarTest, ParsesWhatItRenders) {
  for (const char* text : {"", "a", "alice-1", "null", "~", "true", "a: b", "#x", "- x", "\"q\"",
                           "back\\slash", " padded ", "*a", "[1]", "host:80", "..", "%"}) {
    const absl::StatusOr<YamlValue> root = ParseYaml("k: " + YamlScalar(text) + "\n", "f");
    ASSERT_TRUE(root.ok()) << text << root.status();
    EXPECT_EQ(root->items[0].type, YamlValue::Type::kScalar) << text;
    EXPECT_EQ(root->items[0].text, text);
  }
}

}  // namespace
}  // namespace decentd
