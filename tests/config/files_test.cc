#include "node/config/files.h"

#include <sys/stat.h>

#include <filesystem>
#include <thread>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/base/process/file_lock.h"
#include "node/base/text/text.h"
#include "tests/config/temporary_folder.h"

namespace decentd {
namespace {

using ::testing::HasSubstr;

size_t FilesIn(const TemporaryFolder& folder) {
  size_t count = 0;
  for ([[maybe_unused]] const auto& entry : std::filesystem::directory_iterator(folder.path())) {
    ++count;
  }
  return count;
}

TEST(Files, CreateFileDoesNotOverwrite) {
  TemporaryFolder folder;
  ASSERT_TRUE(CreateFile(folder / "a", "one").ok());
  EXPECT_TRUE(absl::IsAlreadyExists(CreateFile(folder / "a", "two")));
  EXPECT_EQ(*ReadTextFile(folder / "a"), "one");
}

TEST(Files, ReplaceFileKeepsTheModeAndRemovesTemporaryFiles) {
  TemporaryFolder folder;
  ASSERT_TRUE(CreateFile(folder / "a", "one", 0640).ok());
  ASSERT_TRUE(ReplaceFile(folder / "a", "two").ok());
  EXPECT_EQ(*ReadTextFile(folder / "a"), "two");
  struct stat status {};
  ASSERT_EQ(stat((folder / "a").c_str(), &status), 0);
  EXPECT_EQ(status.st_mode & 0777, 0640u);
  EXPECT_EQ(FilesIn(folder), 1u);
  EXPECT_FALSE(ReplaceFile(folder / "absent/a", "x").ok());
}

TEST(Files, OnlyASecretReplacesALink) {
  TemporaryFolder folder;
  std::filesystem::create_symlink("target", folder / "link");
  ASSERT_TRUE(ReplaceFile(folder / "link", "public").ok());
  ASSERT_TRUE(ReplaceFile(folder / "link", "secret", 0400).ok());
  EXPECT_EQ(*ReadTextFile(folder / "target"), "public");
  EXPECT_EQ(ReadSecretFile(folder / "link").value_or(""), "secret");
}

TEST(Files, AFailedWriteAndACrashLeaveTheOldContentAndNoDraft) {
  TemporaryFolder folder;
  ASSERT_TRUE(CreateFile(folder / "a", "old").ok());
  ASSERT_TRUE(CreateFile(folder / ".a.next", "of a crash", 0400).ok());
  const auto fail = [](std::ostream& out) {
    out << "half";
    return absl::DataLossError("");
  };
  EXPECT_TRUE(absl::IsDataLoss(ReplaceFile(folder / "a", fail)));
  EXPECT_EQ(*ReadTextFile(folder / "a"), "old");
  EXPECT_EQ(FilesIn(folder), 1u);
}

TEST(Files, ConcurrentWritersLeaveOneWholeContent) {
  TemporaryFolder folder;
  std::vector<std::jthread> writers;
  for (const char letter : {'a', 'b', 'c', 'd'}) {
    writers.emplace_back([&folder, letter] {
      for (int i = 0; i < 25; ++i) {
        EXPECT_EQ(ReplaceFile(folder / "a", std::string(9000, letter)), absl::OkStatus());
        const std::string text = ReadTextFile(folder / "a").value_or("");
        EXPECT_TRUE(text == std::string(9000, text[0]));
      }
    });
  }
}

TEST(Files, ALockedFolderExcludesOthersUntilItsDescriptorCloses) {
  const TemporaryFolder folder;
  Descriptor first = LockFolder(folder.path());
  ASSERT_TRUE(first.open());
  for (const LockWait wait : {kNoLockWait, LockWait(std::chrono::milliseconds(2))}) {
    EXPECT_FALSE(LockFolder(folder.path(), wait).open());
    EXPECT_EQ(errno, EWOULDBLOCK);
  }
  std::thread second([&] { EXPECT_TRUE(LockFolder(folder.path(), std::chrono::hours(1)).open()); });
  first.Close();
  second.join();
  EXPECT_FALSE(LockFolder(folder / "missing").open());
  EXPECT_EQ(errno, ENOENT);
}

TEST(Files, ReadTextFileChecksTheSizeAndNamesThePath) {
  TemporaryFolder folder;
  ASSERT_TRUE(CreateFile(folder / "a", "12345").ok());
  EXPECT_TRUE(ReadTextFile(folder / "a", 5).ok());
  EXPECT_THAT(MessageOf(ReadTextFile(folder / "a", 4).status()), HasSubstr("4"));
  EXPECT_TRUE(absl::IsNotFound(ReadTextFile(folder / "b").status()));
  EXPECT_THAT(MessageOf(ReadTextFile(folder / "b").status()), HasSubstr(folder / "b"));
  EXPECT_THAT(MessageOf(ReadTextFile(folder.path()).status()), HasSubstr(folder.path()));
  EXPECT_FALSE(ReadTextFile("/dev/zero").ok());
}

TEST(Files, ReadTextFileAllocatesTheSizeOfTheFile) {
  TemporaryFolder folder;
  const std::string content(100'000, 'x');
  ASSERT_TRUE(CreateFile(folder / "a", content).ok());
  const auto text = ReadTextFile(folder / "a", size_t{1} << 40);
  ASSERT_TRUE(text.ok()) << text.status();
  EXPECT_EQ(*text, content);
  EXPECT_LT(text->capacity(), 2 * content.size());
  // This file reports the size 0.
  EXPECT_THAT(*ReadTextFile("/proc/self/maps", size_t{1} << 40), HasSubstr("[stack]"));
}

TEST(Files, OnlyTheOwnerMayReadASecretFile) {
  TemporaryFolder folder;
  ASSERT_TRUE(CreateFile(folder / "open", "secret\n", 0644).ok());
  EXPECT_THAT(MessageOf(ReadSecretFile(folder / "open").status()), HasSubstr("chmod 600"));
  ASSERT_TRUE(CreateFile(folder / "closed", "secret\r\n", 0600).ok());
  EXPECT_EQ(*ReadSecretFile(folder / "closed"), "secret");
  ASSERT_TRUE(CreateFile(folder / "empty", "\n", 0600).ok());
  EXPECT_THAT(MessageOf(ReadSecretFile(folder / "empty").status()), HasSubstr(folder / "empty"));
}

TEST(Files, PathsAreRelativeToTheFileThatNamesThem) {
  EXPECT_EQ(RelativeTo("/etc/decentd/node.yaml", "data"), "/etc/decentd/data");
  EXPECT_EQ(RelativeTo("node.yaml", "data"), "data");
  EXPECT_EQ(RelativeTo("a/node.yaml", "../b"), "b");
  EXPECT_EQ(RelativeTo("/etc/node.yaml", "/var/data"), "/var/data");
  EXPECT_EQ(RelativeTo("/etc/node.yaml", ""), "");
}

}  // namespace
}  // namespace decentd
