#include "node/base/text/encoding.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <string>

#include "node/base/text/text.h"
#include "node/base/text/unicode.h"

namespace decentd {
namespace {

using ::testing::HasSubstr;
using namespace std::string_literals;

// The text, or the name of the error's code.
std::string Decoded(std::string_view bytes, std::string_view encoding = "") {
  const absl::StatusOr<DecodedText> read = DecodeText(bytes, encoding);
  return read.ok() ? read->text : absl::StatusCodeToString(read.status().code());
}

struct EncodedSample {
  std::string encoding, bytes, text;
};

TEST(DecodeText, ReadsAnotherEncodingOnlyByItsName) {
  const EncodedSample samples[] = {
      {"windows-1252", "K\xF6ln \x80", "Köln €"},
      {"latin-1", "K\xF6ln 5 \x80", "Köln 5 €"},
      {"CP1250", "Gy\xF5r", "Győr"},
      {"cp1251", "\xE4\xEE\xEC", "дом"},
      {"koi8_r", "\xC4\xCF\xCD", "дом"},
      {"cp1255", "\xF9\xEC\xE5\xED", "שלום"},
      {"cp1258", "\xE0 Nam a", "à Nam a"},  // iconv holds the last letter back for an accent
      {"cp850", "K\x94ln", "Köln"},
      {"mac_roman", "K\x9Aln", "Köln"},
      {"gb2312", "\xCA\xC7\x81\x40", "是丂"},
      {"big5", "\xAC\x4F", "是"},
      {"shift_jis", "\x95\x5C\\\x87\x40", "表\\①"},
      {"iso-2022-jp", "\x1B$BF|\x1B(B", "日"},
      {"euc-kr", "\xC7\xD1", "한"},
  };
  for (const auto& [encoding, bytes, text] : samples) {
    for (const char* end : {"\n", "\r\n", "\r"}) {
      const std::string start = Concat("a", end, end);
      EXPECT_EQ(Decoded(start + bytes, encoding), start + text) << encoding;
      const absl::Status refused = DecodeText(start + bytes).status();
      EXPECT_TRUE(absl::IsOutOfRange(refused)) << encoding;
      EXPECT_THAT(MessageOf(refused), HasSubstr("line 3")) << encoding;
    }
  }
}

TEST(DecodeText, ANameAlsoAppliesToBytesThatAreValidUtf8) {
  EXPECT_EQ(Decoded("\xC4\xA3\xCA\xBD", "gbk"), "模式");
  EXPECT_EQ(Decoded("\xC4\xA3\xCA\xBD"), "\xC4\xA3\xCA\xBD");
  EXPECT_EQ(Decoded("\x1B$BF|\x1B(B", "utf-8"), "\x1B$BF|\x1B(B");
  EXPECT_EQ(Decoded("\x1B[31mred\x1B(B\x1B[m"), "\x1B[31mred\x1B(B\x1B[m");
}

TEST(DecodeText, AByteOrderMarkHasPriority) {
  for (const std::string& bytes : {"\xEF\xBB\xBFö"s, "\xFF\xFE\xF6\0"s, "\xFE\xFF\0\xF6"s,
                                   "\xFF\xFE\0\0\xF6\0\0\0"s, "\0\0\xFE\xFF\0\0\0\xF6"s}) {
    for (const char* encoding : {"", "utf-8", "utf-16", "utf-16be", "cp1251"}) {
      EXPECT_EQ(Decoded(bytes, encoding), "ö") << encoding;
    }
    EXPECT_EQ(Decoded(bytes + "\xF6"), "DATA_LOSS");
    EXPECT_EQ(Decoded(bytes + "\xF6", "cp1252"), "DATA_LOSS");
  }
  EXPECT_EQ(Decoded("\xFF\xFE\0\xD8x\0"s), "DATA_LOSS");  // half of a surrogate pair
  EXPECT_EQ(Decoded("\xFF\xFE\0\0\0\0\x11\0"s), "DATA_LOSS");
}

TEST(DecodeText, WideTextWithoutAMarkNeedsItsOrderOfBytes) {
  const EncodedSample samples[] = {{"utf-16-le", "o\0k\0"s, "ok"},
                                   {"UTF-16BE", "\0o\0k"s, "ok"},
                                   {"utf-32le", "o\0\0\0"s, "o"},
                                   {"utf_32_be", "\0\0\0o"s, "o"}};
  for (const auto& [encoding, bytes, text] : samples) {
    EXPECT_EQ(Decoded(bytes, encoding), text);
    for (const char* other : {"", "utf-8", "utf-16", "UTF32", "cp1252"}) {
      EXPECT_EQ(Decoded(bytes, other), "OUT_OF_RANGE") << encoding << " as " << other;
    }
  }
}

TEST(DecodeText, RejectsUnknownNamesAndSuffixes) {
  for (const char* name : {"klingon", "-", " ", "utf-8//IGNORE", "cp1252//TRANSLIT", "gbk/",
                           "gbk,IGNORE", "utf 8", "é"}) {
    EXPECT_FALSE(CheckEncodingName(name).ok()) << name;
    EXPECT_EQ(Decoded("\uFEFFtext", name), "INVALID_ARGUMENT") << name;
  }
}

TEST(DecodeText, OnlyANamedUtf8ReplacesBytes) {
  for (const auto& [encoding, bytes] :
       {std::pair{"gbk", "a\n\xCA"}, {"cp932", "a\n\x95\nb"}, {"cp1252", "a\n\x81"}}) {
    const absl::Status refused = DecodeText(bytes, encoding).status();
    EXPECT_TRUE(absl::IsOutOfRange(refused)) << encoding;
    EXPECT_THAT(MessageOf(refused), HasSubstr("line 2")) << encoding;
  }
  for (const char* mark : {"", "\uFEFF"}) {
    const absl::StatusOr<DecodedText> cut = DecodeText(Concat(mark, "日\n\xE6\x9C"), "UTF8");
    ASSERT_TRUE(cut.ok());
    EXPECT_EQ(cut->text, "日\n\uFFFD");
    EXPECT_THAT(cut->warning, HasSubstr("line 2"));
  }
}

TEST(DecodeText, ALostByteLeavesTheOtherLinesUnchanged) {
  std::mt19937 random(3);
  const std::string others = "\nGrüße, 日本語, да 😀\n";
  for (int i = 0; i < 500; ++i) {
    std::string line;
    for (int j = 0; j < 4; ++j) line += Utf8Of(U"a ü日д😀"[random() % 6]);
    line.erase(random() % line.size(), 1);
    EXPECT_EQ(DecodeText(line + others).ok(), IsValidUtf8(line));
    const absl::StatusOr<DecodedText> read = DecodeText(line + others, "utf-8");
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_TRUE(IsValidUtf8(read->text) && read->text.ends_with(others));
    EXPECT_EQ(read->warning.empty(), IsValidUtf8(line));
  }
}

TEST(DecodeText, NoNameMakesRandomBytesAText) {
  std::mt19937 random(4);
  for (int i = 0; i < 100; ++i) {
    std::string bytes(400, ' ');
    for (char& byte : bytes) byte = static_cast<char>(random());
    for (const char* encoding : {"", "utf-8", "latin1", "koi8-r", "gb18030"}) {
      EXPECT_EQ(Decoded(bytes, encoding), "OUT_OF_RANGE") << i << " " << encoding;
    }
  }
}

TEST(DecodeText, ConvertsALongTextWhole) {
  std::string text;
  for (int i = 0; i < 50'000; ++i) text += "€";
  EXPECT_EQ(Decoded(std::string(50'000, '\x80'), "cp1252"), text);
}

TEST(IsInvisible, KnowsFillersAndTagsButNotTheSelectorsOfEmoji) {
  for (const char32_t code :
       U"\x1B\x85\u00AD\u034F\u061C\u115F\u180E\u200B\u200D\u2028\u202E\u2065"
       U"\u3164\uFEFF\uFFA0\uFFF9\U000E0041\U000E0100\U000E0FFF") {
    EXPECT_TRUE(IsInvisible(code)) << static_cast<uint32_t>(code);
  }
  for (const char32_t code : std::u32string_view(U" a\u00A0\u0301\u180B\u3000\uFE0F\uFFFD😀")) {
    EXPECT_FALSE(IsInvisible(code)) << static_cast<uint32_t>(code);
  }
}

}  // namespace
}  // namespace decentd
