#include "node/questions/documents/document.h"

#include <gtest/gtest.h>

#include <random>

#include "absl/strings/escaping.h"
#include "node/base/process/run_program.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

std::string TextOrCode(const std::string& bytes) {
  const absl::StatusOr<Document> document = ReadDocument(bytes);
  return document.ok() ? document->content : DocumentErrorCode(document.status());
}

TEST(Document, ATextNeedsUtf8OrAByteOrderMark) {
  EXPECT_EQ(TextOrCode("\uFEFFcafé\r\n"), "café\r\n");
  EXPECT_EQ(TextOrCode("caf\xE9\n日本語\n"), "file_unsupported");
  EXPECT_EQ(TextOrCode("\xFF\xFE"
                       "a"),
            "file_damaged");
}

TEST(Document, ATextCanBeginLikeABinaryFormat) {
  for (const char* text : {"PAR1 is a gene", "ARROW1", "The header is %PDF-1.7"}) {
    EXPECT_EQ(TextOrCode(text), text);
  }
}

TEST(Document, APictureMustBeWholeAndLosesWhatFollowsIt) {
  std::string png;
  ASSERT_TRUE(absl::Base64Unescape(
      "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAAAAAA6fptVAAAACklEQVR4nGNgAAAAAgABSK+kcQAAAABJRU5ErkJggg",
      &png));
  EXPECT_EQ(TextOrCode(png + "more"), png);
  EXPECT_EQ(TextOrCode(png.substr(0, png.size() - 1)), "file_damaged");
}

TEST(Document, RandomBytesAreRejected) {
  std::mt19937 random(1);
  for (int i = 0; i < 500; ++i) {
    std::string bytes(200 + random() % 200, ' ');
    for (char& byte : bytes) byte = static_cast<char>(random());
    EXPECT_EQ(TextOrCode(bytes), "file_unsupported") << i;
  }
}

TEST(Document, AnyTextIsValidAndStaysInItsFence) {
  const char* pieces[] = {"`", "```", "\n", "\r", "a", " ", "\"", "é", "\xE9", "\x81", "\xF0\x9F"};
  std::mt19937 random(2);
  int accepted = 0;
  for (int i = 0; i < 2000; ++i) {
    std::string bytes;
    for (size_t left = 1 + random() % 12; left > 0; --left) {
      bytes += pieces[random() % std::size(pieces)];
    }
    const absl::StatusOr<Document> document = ReadDocument(bytes, "", {}, "utf-8");
    if (!document.ok()) continue;
    ++accepted;
    EXPECT_EQ(document->content == bytes, document->warnings.empty());
    const std::string quoted = QuoteDocument(/*name=*/bytes, document->content);
    EXPECT_TRUE(IsValidUtf8(quoted)) << i;
    const std::vector<std::string_view> lines = Split(quoted, '\n');
    EXPECT_EQ(lines[1], lines.back());
    EXPECT_EQ(document->content.find(lines[1]), std::string::npos);
  }
  EXPECT_GT(accepted, 700);
}

TEST(RunProgram, KillsAProgramAtItsLimitOfTime) {
  const auto run = RunProgram({"sleep", "600"}, "", {std::chrono::seconds(0), 10});
  EXPECT_TRUE(absl::IsDeadlineExceeded(run.status()));
}

TEST(RunProgram, SurvivesAProgramThatReadsNoInput) {
  const auto run = RunProgram({"sh", "-c", "exec <&-; echo done"}, std::string(1 << 20, 'a'),
                              {std::chrono::seconds(300), 10});
  ASSERT_TRUE(run.ok());
  EXPECT_EQ(run->output, "done\n");
}

}  // namespace
}  // namespace decentd
