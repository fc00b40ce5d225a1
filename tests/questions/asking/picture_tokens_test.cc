#include "node/questions/asking/picture_tokens.h"

#include <gtest/gtest.h>

#include <random>
#include <string>
#include <vector>

namespace decentd {
namespace {

std::string Little(uint32_t number, int bytes) {
  std::string text;
  for (int i = 0; i < bytes; ++i) text += static_cast<char>(number >> (8 * i));
  return text;
}

std::string Big(uint32_t number, int bytes) {
  const std::string little = Little(number, bytes);
  return {little.rbegin(), little.rend()};
}

std::string PngHeader(uint32_t width, uint32_t height) {
  return Big(13, 4) + "IHDR" + Big(width, 4) + Big(height, 4) + "bits.sum.";
}
std::string Png(const std::string& chunks) {
  return "\x89PNG\r\n\x1a\n" + chunks + Big(0, 4) + "IDATsum.";
}
std::string JpegFrame(uint32_t width, uint32_t height) {
  return Big(0xFFC2, 2) + Big(7, 2) + "8" + Big(height, 2) + Big(width, 2);
}
std::string Jpeg(const std::string& segments) { return "\xFF\xD8" + segments + "\xFF\xDA"; }

std::vector<std::string> PicturesOfSize(uint32_t width, uint32_t height) {
  const std::string thumbnail = Big(0xFFE1, 2) + Big(15, 2) + Jpeg(JpegFrame(16, 16));
  return {Png(PngHeader(width, height)), Jpeg(thumbnail + JpegFrame(width, height)),
          "RIFFsizeWEBPVP8Xsizeflag" + Little(width - 1, 3) + Little(height - 1, 3),
          "RIFFsizeWEBPVP8 sizeframe." + Little(width, 2) + Little(height, 2),
          "RIFFsizeWEBPVP8Lsize/" + Little((width - 1) | (height - 1) << 14, 4) + "pixels"};
}

TEST(PictureTokens, TheyBoundThePublishedCounts) {
  const struct {
    const char* model;
    uint32_t width, height;
    int64_t published;
  } rows[] = {{"gpt-6-sol", 4032, 3024, 14'364},    {"openai/GPT-5.6", 4000, 3000, 14'100},
              {"gpt-4o", 1024, 1024, 765},          {"gpt-4o-mini", 1024, 1024, 25'501},
              {"gpt-4.1-mini", 768, 768, 934},      {"claude-opus-5", 4032, 3024, 4'784},
              {"claude-opus-5", 1000, 1000, 1'296}, {"unknown", 1024, 1024, 25'501}};
  for (const auto& row : rows) {
    for (const std::string& file : PicturesOfSize(row.width, row.height)) {
      EXPECT_GE(MaxPictureTokens(row.model, file), row.published) << row.model;
      EXPECT_LE(MaxPictureTokens(row.model, file), row.published * 11 / 10) << row.model;
    }
  }
}

TEST(PictureTokens, GrokHasTheCountsOfItsFormerAndItsPresentRule) {
  EXPECT_GE(MaxPictureTokens("xai/grok-4.7", Png(PngHeader(900, 800))), 1'280);
  for (const std::string& photo : PicturesOfSize(4032, 3024)) {
    EXPECT_GE(MaxPictureTokens("xai/grok-4.7", photo), 2'408'448 / (28 * 28));
    EXPECT_LE(MaxPictureTokens("xai/grok-4.7", photo), 3'500);
  }
}

TEST(PictureTokens, OnlyAPictureBeyondTheLimitOfPatchesIsShrunk) {
  // NousResearch/hermes-agent#106337 has tried both sizes.
  for (const std::string& file : PicturesOfSize(5092, 5800)) EXPECT_FALSE(NeedsHighDetail(file));
  for (const std::string& file : PicturesOfSize(5444, 6200)) {
    EXPECT_TRUE(NeedsHighDetail(file));
    EXPECT_GE(MaxPictureTokens("gpt-6-sol", file), 3'000);
    EXPECT_LE(MaxPictureTokens("gpt-6-sol", file), 8'000);
  }
}

TEST(PictureTokens, OnlyAPublishedLimitRejectsAPicture) {
  const std::string fits = Png(PngHeader(8000, 6000)), high = Png(PngHeader(10, 8001));
  const std::string heavy = fits + std::string(8'000'000, 'x');
  EXPECT_EQ(WhyPictureIsTooLarge("anthropic/claude-opus-5", fits), "");
  for (const std::string* file : {&high, &heavy}) {
    EXPECT_NE(WhyPictureIsTooLarge("anthropic/claude-opus-5", *file), "");
    for (const char* model : {"", "openai/gpt-6-sol", "claude-code/opus"}) {
      EXPECT_EQ(WhyPictureIsTooLarge(model, *file), "") << model;
    }
  }
}

TEST(PictureTokens, ADoubtfulSizeCountsAsTheLargest) {
  for (const std::string& file :
       {Png(PngHeader(1, 1) + PngHeader(4032, 3024)), Jpeg(JpegFrame(4032, 3024) + JpegFrame(1, 1)),
        Jpeg(JpegFrame(4032, 0)), "GIF89a" + Little(1, 2) + Little(1, 2), std::string()}) {
    EXPECT_GE(MaxPictureTokens("gpt-6-sol", file), 36'000);
  }
  EXPECT_GE(MaxPictureTokens("gpt-6-sol", Png(PngHeader(UINT32_MAX, UINT32_MAX))), 3'000);
}

TEST(PictureTokens, DamagedFilesHaveACount) {
  std::mt19937 random(99);
  for (int i = 0; i < 1'000; ++i) {
    for (std::string file : PicturesOfSize(4032, 3024)) {
      file[random() % file.size()] = static_cast<char>(random());
      if (i % 2 == 0) file.resize(random() % file.size());
      const int64_t tokens = MaxPictureTokens("gpt-6-sol", file);
      ASSERT_TRUE(tokens > 0 && tokens <= MaxPictureTokens("gpt-6-sol", "")) << i;
    }
  }
}

}  // namespace
}  // namespace decentd
