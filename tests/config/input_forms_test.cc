// Files as people, editors, shells and template engines write them.
#include <iconv.h>

#include <random>

#include "absl/strings/ascii.h"
#include "crypto/keyfile.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "node/config/card.h"
#include "node/config/files.h"
#include "node/config/node_config.h"
#include "node/config/units.h"
#include "tests/config/temporary_folder.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::StartsWith;

// The effective value, or the error.
std::string EffectiveValue(std::string_view more, std::string_view path) {
  const auto loaded = ParseNodeConfig(
      Concat("name: a\nidentity_key: k\ndata_directory: d\nroster: r\n", more), "file");
  if (!loaded.ok()) return MessageOf(loaded.status());
  return std::ranges::find(loaded->settings, path, &Setting::path)->value;
}

std::string ByIconv(std::string text, const char* from, const char* to) {
  std::string result(4 * text.size(), '\0');
  char* in = text.data();
  char* out = result.data();
  size_t in_left = text.size();
  size_t out_left = result.size();
  iconv_t converter = iconv_open(to, from);
  EXPECT_EQ(iconv(converter, &in, &in_left, &out, &out_left), 0U);
  iconv_close(converter);
  return result.substr(0, result.size() - out_left);
}

TEST(InputForms, ValuesWithOneMeaningAreRead) {
  for (const auto& [key, written, value] :
       std::vector<std::array<std::string, 3>>{{"insecure", "FALSE", "false"},
                                               {"insecure", "'True'", "true"},
                                               {"insecure", "off", "false"},
                                               {"max_open_rounds", "\"7\"", "7"},
                                               {"max_open_rounds", "+1_000", "1000"},
                                               {"max_open_rounds", "1e+06", "1000000"},
                                               {"max_open_rounds", "120.0", "120"},
                                               {"max_cost_usd_per_day", "'.5'", "0.5"},
                                               {"request_timeout", "1h30m0s", "90m"},
                                               {"request_timeout", "1.5 Minutes", "90s"}}) {
    EXPECT_EQ(EffectiveValue(Concat("http:\n  ", key, ":\t", written), "http." + key), value);
  }
  EXPECT_EQ(EffectiveValue("log: {level: DEBUG}", "log.level"), "debug");
  EXPECT_EQ(EffectiveValue("log:\n#  level: debug\n", "log.level"), "info");
  EXPECT_EQ(EffectiveValue("retention: {age: 0}", "retention.age"), "0s");
  EXPECT_EQ(ParseYaml("# comment\ra: 1\rb: 2\r", "file")->keys.size(), 2U);
  EXPECT_EQ(*ParseSize("1.5 MB"), 1'500'000U);
  EXPECT_EQ(*ParseSize("2Ki"), 2048U);
}

TEST(InputForms, OtherValuesHaveAnErrorWithTheirPosition) {
  for (const char* written : {"1.000", "1,000", "1.5", "+-0", "nan", "1e99", "''", "_"}) {
    EXPECT_THAT(EffectiveValue(Concat("retention:\n  rounds: ", written), "retention.rounds"),
                StartsWith("file:6:11: "));
  }
  for (const char* indent : {"\t", "  \t", "\u00A0\u00A0"}) {
    EXPECT_THAT(EffectiveValue(Concat("log:\n", indent, "level: debug\n"), "log.level"),
                AllOf(StartsWith("file:6:"), HasSubstr("tab")));
  }
}

TEST(InputForms, ACardKeepsAnOwnerOutsideAscii) {
  RosterNode node;
  node.name = "a";
  node.addresses = {"127.0.0.1:1"};
  node.worker = true;
  node.owner = "Müller GmbH";
  EXPECT_EQ(ParseCard(EncodeCard(node, *NewEd25519Signer()).value())->owner, node.owner);
  EXPECT_THAT(EncodeCard(node, *NewEd25519Signer()).value(), HasSubstr("M%c3%bcller%20GmbH"));
  node.owner = "M\xFCller";  // Latin-1
  EXPECT_FALSE(CheckNodeFields(node).ok());
}

TEST(InputForms, RandomTextsSurviveEachEncoding) {
  std::mt19937 random(1);
  for (int trial = 0; trial < 200; ++trial) {
    std::string codes;
    for (int i = 0; i < 20; ++i) {
      const auto code = 1 + (random() % 0x10FFFF >> i % 16);
      if (code >= 0xD800 && code <= 0xDFFF) continue;
      for (const int shift : {0, 8, 16, 24}) codes += static_cast<char>(code >> shift);
    }
    const std::string text = ByIconv(codes, "UTF-32LE", "UTF-8");
    EXPECT_EQ(*ToUtf8(text), text);
    for (const char* encoding : {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"}) {
      std::string bytes = ByIconv("\uFEFF" + text, "UTF-8", encoding);
      EXPECT_EQ(*ToUtf8(bytes), text);
      EXPECT_FALSE(ToUtf8(bytes + "x").ok());
      bytes[4 + random() % (bytes.size() - 4)] = static_cast<char>(random());
      EXPECT_TRUE(IsValidUtf8(ToUtf8(bytes).value_or("")));
    }
  }
}

TEST(InputForms, AnswersAndPassphrasesKeepTheirBytes) {
  const TemporaryFolder folder;
  const std::string text = "\uFEFFsecret\r\n";
  const std::string wide = ByIconv(text, "UTF-8", "UTF-16LE");
  ASSERT_TRUE(CreateFile(folder / "narrow", text).ok());
  ASSERT_TRUE(CreateFile(folder / "wide", wide, 0600).ok());
  EXPECT_EQ(*ReadExactText(folder / "narrow"), text);
  EXPECT_EQ(*ReadSecretFile(folder / "wide"), wide);
  EXPECT_EQ(*ReadApiKeyFile(folder / "wide"), "secret");
}

TEST(InputForms, DigestsAreReadAsToolsPrintThem) {
  const TemporaryFolder folder;
  const std::string hex = Sha256("key").Hex();
  HttpOptions http;
  http.api_keys_file = folder / "keys";
  for (const std::string& text :
       {"\uFEFF" + hex, hex + "  -\n", hex + " *-\r\n", "SHA2-256(stdin)= " + hex,
        ByIconv("\uFEFF" + absl::AsciiStrToUpper(hex) + "\r\n", "UTF-8", "UTF-16LE")}) {
    ASSERT_TRUE(ReplaceFile(http.api_keys_file, text).ok());
    EXPECT_TRUE(ReadApiKeys(http, {}).value_or(ApiKeys()).contains(Sha256("key"))) << text;
  }
}

}  // namespace
}  // namespace decentd
