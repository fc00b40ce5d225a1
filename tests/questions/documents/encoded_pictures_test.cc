#include "node/questions/documents/encoded_pictures.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

using namespace std::string_view_literals;

constexpr std::string_view kPng = "\x89PNG\r\n\x1a\n";

std::string EncodedNoise(std::string_view signature, size_t size, std::mt19937& lot) {
  std::string bytes(signature);
  while (bytes.size() < size) bytes += static_cast<char>(lot());
  return absl::Base64Escape(bytes);
}

std::string Wrapped(std::string_view digits, size_t width, std::string_view between) {
  std::string text;
  for (size_t at = 0; at < digits.size(); at += width) {
    Append(text, at == 0 ? "" : between, digits.substr(at, width));
  }
  return text;
}

Document WithoutPictures(std::string text, LineNumbers numbers = LineNumbers::kMayChange) {
  Document file{"text/plain", std::move(text)};
  LeaveOutEncodedPictures(file, numbers);
  return file;
}

// How a kind of file embeds a picture.
struct Embedding {
  std::string_view before, after;
  std::string_view between{};  // the lines of the picture
  size_t width = 76;
};

constexpr Embedding kEmbeddings[] = {
    {R"({"image/png": ")", R"(\n", "text/plain": ["<Figure>"]})"},
    {R"({"attachments": {"a.png": {"image/png": ")", R"("}}})", R"(\n)"},
    {"{\"image/png\": [\n  \"", "\\n\"\n ],\n \"text/plain\": []}", "\\n\",\n  \""},
    {R"({"image/png": [")", R"("]})", R"(", ")", 64},
    {"![A plot](data:image/png;base64,", ") shows it."},
    {"[plot]: data:image/png;base64,", "\nDone\n"},
    {"<img src='data:image/jpeg;charset=utf-8;base64,", "' alt=a>", "\n    "},
    {"<image xlink:href=\"data:image/png;base64,", "\"/>", "&#10;"},
    {"<image xlink:href=\"data:;base64,", "\"/>", " "},
    {"Content-Type: image/png\r\nContent-Transfer-Encoding: base64\r\n\r\n", "\r\n--end--\r\n",
     "\r\n"},
    {"<img src=3D\"data:image/png;base64,", "\">\r\n", "=\r\n", 75},
    {"PHOTO;ENCODING=b:", "\nEND:VCARD\n", "\n ", 74},
    {"LOGO = (\n    b'", "'\n)\n", "'\n    b'", 72},
};

TEST(EncodedPictures, BecomeNotesInEachKindOfFile) {
  std::mt19937 lot(1);
  constexpr std::string_view kSignatures[] = {kPng, "\xff\xd8\xff", "GIF89a", "RIFF1234WEBP",
                                              "II*\0"sv};
  for (const Embedding& kind : kEmbeddings) {
    for (int i = 0; i < 200; ++i) {
      const std::string digits = EncodedNoise(kSignatures[i % 5], 300 + lot() % 2000, lot);
      const std::string text =
          Concat(kind.before, Wrapped(digits, kind.width, kind.between), kind.after);
      const Document file = WithoutPictures(text + text);
      ASSERT_EQ(file.warnings.size(), 1u) << text;
      EXPECT_STREQ(file.warnings[0].code, "unread_content");
      // A last line that can be a word stays.
      const std::string_view one =
          std::string_view(file.content).substr(0, file.content.size() / 2);
      ASSERT_TRUE(one.starts_with(Concat(kind.before, "[picture"))) << file.content;
      ASSERT_TRUE(one.ends_with(kind.after)) << file.content;
      ASSERT_LT(one.size(), kind.before.size() + kind.after.size() + 45) << file.content;
    }
  }
}

TEST(EncodedPictures, AreFoundByTheirDeclarationAndWithEscapes) {
  std::mt19937 lot(2);
  const std::string svg = EncodedNoise("<?xml", 900, lot), png = EncodedNoise(kPng, 901, lot);
  for (const std::string& text :
       {"url(data:image/svg+xml;base64," + svg + ")",
        "Content-Type: image/svg+xml;\n name=a.svg\n\n" + Wrapped(svg, 76, "\n"),
        "\"data:image/png;base64,iVB=\n" + Wrapped(png.substr(3), 75, "=\n") + "\"",
        absl::StrReplaceAll(png, {{"/", "\\/"}, {"+", "\\u002B"}, {"=", "\\u003d"}}),
        absl::StrReplaceAll(png, {{"/", "%2F"}, {"+", "&#x2B;"}, {"=", "%3D"}})}) {
    EXPECT_LT(WithoutPictures(text).content.size(), 80u) << text;
  }
}

TEST(EncodedPictures, LeaveAllOtherTextAlone) {
  std::mt19937 lot(3);
  for (const std::string& text :
       {"-----BEGIN CERTIFICATE-----\n" + Wrapped(EncodedNoise("0\x82", 900, lot), 64, "\n"),
        "Content-Type: text/plain\n\n" + Wrapped(EncodedNoise("Dear", 900, lot), 76, "\n"),
        "pixel = 'data:image/png;base64," + EncodedNoise(kPng, 70, lot) + "'",
        std::string("A PNG begins with iVBORw0KGgoAAAANSUhEUg, as in data:image/png;base64,..."),
        std::string(R"({"image/svg+xml": ["<svg>\n", "<text>Sales</text></svg>"]})"),
        std::string(3000, 'A')}) {
    const Document file = WithoutPictures(text);
    EXPECT_EQ(file.content, text);
    EXPECT_TRUE(file.warnings.empty());
  }
  // The last line of this picture is full, and has no padding.
  const std::string digits = EncodedNoise(kPng, 570, lot);
  for (const char* after : {"\nDone\n", "\nname=value\n", "\n2024\n", " and so on", "\n\nAbc1\n",
                            "\nda39a3ee5e6b4b0d3255bfef95601890afd80709 is its hash"}) {
    for (const std::string& picture : {digits, Wrapped(digits, 76, "\n")}) {
      EXPECT_EQ(WithoutPictures(picture + after).content, Concat("[picture left out]", after));
    }
  }
}

TEST(EncodedPictures, CanKeepTheNumbersOfLaterLines) {
  std::mt19937 lot(4);
  for (const Embedding& kind : kEmbeddings) {
    const std::string picture = Wrapped(EncodedNoise(kPng, 1000, lot), kind.width, kind.between);
    const std::string one = Concat(kind.before, picture, kind.after);
    const std::string text = Concat(one, " ", one, "\nlast");
    const std::string kept = WithoutPictures(text, LineNumbers::kKeep).content;
    EXPECT_LT(kept.size(), picture.size());
    EXPECT_EQ(std::ranges::count(kept, '\n'), std::ranges::count(text, '\n'));
    EXPECT_TRUE(kept.ends_with("\nlast"));
  }
}

}  // namespace
}  // namespace decentd
