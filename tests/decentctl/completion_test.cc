#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/decentctl/run_decentctl.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::StartsWith;

TEST(Help, ListsAllExitStatuses) {
  const CommandResult help = RunDecentctl({"help", "exit-status"});
  EXPECT_EQ(help.exit_code, kOk);
  for (const ExitCodeMeaning& entry : kExitCodeMeanings) {
    EXPECT_THAT(help.out, HasSubstr(std::string(entry.meaning.substr(0, 20))));
    EXPECT_THAT(help.out, HasSubstr(std::to_string(static_cast<int>(entry.code)) + "  "));
  }
}

TEST(Usage, AnInvalidCommandLineNamesTheHelp) {
  const CommandResult result = RunDecentctl({"init", "--nmae", "alice"});
  EXPECT_EQ(result.exit_code, kUsage);
  EXPECT_THAT(result.err,
              AllOf(StartsWith("decentctl: error: "), HasSubstr("'decentctl init --help'")));
  EXPECT_THAT(RunDecentctl({}).out, HasSubstr("decentctl ask"));
  EXPECT_EQ(RunDecentctl({"frobnicate"}).exit_code, kUsage);
}

TEST(Usage, AnOptionIsNotTheNameOfANewFile) {
  for (const std::vector<std::string>& words : {std::vector<std::string>{"audit", "--save"},
                                                {"ask", "why?", "--save"},
                                                {"ask", "why?", "--id-file"},
                                                {"rounds", "export", "0a", "--out"},
                                                {"init", "--name", "alice", "--dir"}}) {
    std::vector<std::string> mistyped = words;
    mistyped.emplace_back("--help");
    const CommandResult result = RunDecentctl(mistyped);
    EXPECT_EQ(result.exit_code, kUsage) << result.err;
    EXPECT_THAT(result.err, HasSubstr(words.back()));
  }
}

}  // namespace
}  // namespace decentd
