#include "node/config/key_file.h"

#include <gtest/gtest.h>

#include <random>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

TEST(KeyFile, EditsChangeOnlyTheirKeyInEachLayout) {
  std::mt19937 random(1);
  const auto any = [&](const std::vector<std::string>& texts) {
    return texts[random() % texts.size()];
  };
  constexpr uint32_t kKeys = 5, kUsualRate = 60;
  for (int run = 0; run < 100; ++run) {
    const std::string comment = Concat("# was ", Sha256("0").Hex(), " scope=all\n");
    std::string text = comment;
    ApiKeys expected;
    for (uint32_t i = 0; i < kKeys; ++i) {
      const Digest key = Sha256(Concat(i));
      expected[key].max_requests_per_minute = i;
      expected[key].tool_policy.guard = {"pay", "send"};
      Append(text, any({"", " ", "SHA2-256(stdin)= "}),
             any({key.Hex(), absl::AsciiStrToUpper(key.Hex())}), any({" ", "  - ", ",", "\t"}),
             any({"guard=pay,send ", "guard=pay, send,"}), any({"max_", ""}),
             "requests_per_minute=", i, any({"\n", "\r\n", ", ", " ", comment}));
    }
    for (uint32_t step = 0; step < 10; ++step) {
      const Digest key = Sha256(Concat(random() % kKeys));
      const std::string rate = any({"", Concat(step)});
      if (random() % 3 == 0) {
        text = WithoutKey(text, key);
        expected.erase(key);
      } else {
        text = WithKey(text, key, {{"max_requests_per_minute", rate}});
        expected[key].max_requests_per_minute = rate.empty() ? kUsualRate : step;
      }
      SCOPED_TRACE(text);
      const absl::StatusOr<ApiKeys> keys = ParseApiKeys(text, "keys");
      ASSERT_TRUE(keys.ok()) << keys.status();
      ASSERT_TRUE(text.starts_with(comment));
      ASSERT_EQ(keys->size(), expected.size());
      for (const auto& [digest, limits] : expected) {
        ASSERT_EQ(keys->at(digest).max_requests_per_minute, limits.max_requests_per_minute);
        ASSERT_EQ(keys->at(digest).tool_policy.guard, limits.tool_policy.guard);
      }
    }
  }
}

TEST(KeyFile, MembersKeepEachModel) {
  std::mt19937 random(1);
  const std::vector<std::string> pieces = {"a", "/", ":",   ";", ",",  " ",
                                           "#", "%", "%41", "=", "\n", "é"};
  const Digest key = Sha256("key");
  std::string text;
  for (int run = 0; run < 200; ++run) {
    MemberList members;
    for (size_t i = 0, count = 1 + random() % 3; i < count; ++i) {
      std::string model;
      while (random() % 4 != 0) model += pieces[random() % pieces.size()];
      members.push_back({Concat("node", i), model});
    }
    text = WithKey(text, key, {{"members", FormatKeyMembers(members)}, {"scope", "ask"}});
    ASSERT_EQ(ParseApiKeys(text, "keys").value().at(key).members, members) << text;
  }
  EXPECT_FALSE(ParseApiKeys(WithKey(text, key, {{"members", ""}}), "keys").value().at(key).members);
}

TEST(KeyFile, MembersThatAreNotUnderstoodAreAnError) {
  for (const char* words : {"members=", "members", "members=alice", "members=:m", "members=a:m;",
                            "members=a:m,b:m", "members=a:%4", "members=a:%ff", "member=a:m",
                            "members=a:m members=b:m", "\nmembers=a:m"}) {
    EXPECT_FALSE(ParseApiKeys(Concat(Sha256("key").Hex(), " ", words), "keys").ok()) << words;
  }
}

TEST(KeyFile, AnExpiryIsADayInUtcOrATimeWithItsZone) {
  constexpr int64_t kDayMs = 86'400'000;
  EXPECT_EQ(ParseExpiry("1970-01-02"), kDayMs);
  EXPECT_EQ(ParseExpiry("1970-01-02T02:00:00+02:00"), kDayMs);
  EXPECT_EQ(ParseExpiry(FormatExpiry(kDayMs)), kDayMs);
  EXPECT_FALSE(ParseExpiry("1970-01-02T02:00:00"));
}

}  // namespace
}  // namespace decentd
