#include "tools/decentctl/view/answer_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

TEST(AnswerText, BreaksOnlyProseAndLeavesAllElseAsItIs) {
  const Screen screen{true, 30};
  EXPECT_EQ(AnswerText("391", screen), "391\n");
  EXPECT_EQ(AnswerText("- Run `rm -r one two three` and wait.", screen),
            "- Run `rm -r one two three`\n  and wait.\n");
  EXPECT_EQ(AnswerText("Run `ls -a -l` or -h.", screen), "Run `ls -a -l` or -h.\n");
  for (const std::string text :
       {"```make\nall:\n\tcurl https://example.org/a/long/address?with=1 -o a.\n```",
        "import os\nprint(os.name)", "find . -name '*.tmp' -newer a -exec rm {} +", "a\tb",
        "Xvfb :99 -screen 0 1280x1024x24 -ac", "curl -s example.org/a/long/path -d Hello.",
        "git commit -m \"fix the bug in a parser\"", "x = y + 1  // the sum is in x",
        "git add one two three four five six .", "https://example.org/a/long/address?with=1",
        "````\n```\nThis line is code, although it is a sentence.\n````"}) {
    EXPECT_EQ(AnswerText(text, screen), text + "\n");
  }
  EXPECT_EQ(AnswerText("1. ```sh\n   cat <<E\n    a\n   E\n   ```", screen),
            "1. ```sh\ncat <<E\n a\nE\n   ```\n");
  EXPECT_EQ(AnswerText("> ```\n> a\n>\n> \tb\n> ```", screen), "> ```\na\n\n\tb\n> ```\n");
}

TEST(AnswerText, APipeGetsTheSourceWithoutControlCharacters) {
  const std::string text = "# A\n\n```\n\ta  \n```\n" + std::string(200, 'x') + " **b**\n";
  EXPECT_EQ(AnswerText(text, Screen()), text);
  EXPECT_EQ(AnswerText("a\x1b[2J\u202e", Screen()), "a␛[2J<U+202E>\n");
}

TEST(AnswerText, AFormulaLeavesTheRestRenderedAndBrokenAtSpaces) {
#if !__has_include(<md4c.h>)
  GTEST_SKIP() << "built without md4c";
#endif
  for (const std::string formula :
       {"$$P(A) = 0.99 * x$$", "$$\n- a * b\n= c\n$$", "\\[\nx_1 = \\frac{a}{b}\n\\]",
        "P(A) = 0.99", "$$ a + b + c + d + e + f + g + h + i + j + k + l + m $$",
        "where $p = 0.5$ is the share of all people who have it",
        "- Sensitivity = the share of the ill people whom the test finds",
        "Let \\(x = 1\\) be the number of all the people in the room:"}) {
    const std::string shown =
        AnswerText(Concat("### Step one\n", formula, "\n\n### Step two\nDone."), {true, 40, true});
    EXPECT_THAT(shown, ::testing::Not(::testing::HasSubstr("#"))) << shown;
    for (const std::string_view row : Split(shown, '\n'))
      EXPECT_LT(DisplayWidth(row), 40u) << shown;
    EXPECT_THAT(shown, ::testing::HasSubstr(formula.substr(0, 10).erase(0, 2))) << shown;
  }
}

TEST(AnswerText, CodeIsUnchangedAndNoLetterIsLost) {
  const std::vector<std::string> pieces = {" ", "    ", "\t", "\n", "Word ", "x.", "- ",
                                           "2", "*",    "`a", "漢", "😀",    "──", "└─ "};
  std::mt19937 random(45);
  const auto some = [&] {
    std::string text = "A ";
    for (size_t count = random() % 40; count > 0; --count) text += pieces[random() % pieces.size()];
    return text + "z.";
  };
  const auto letters = [](std::string text) {
    std::erase_if(text, [](char c) { return c == ' ' || c == '\n'; });
    return text;
  };
  for (int i = 0; i < 600; ++i) {
    const Screen screen{true, 24 + random() % 60};
    const std::string code = i % 2 == 0 ? "" : Concat("\n```\n", some(), "\n```\n");
    const std::string text = Concat(some(), code, some()), shown = AnswerText(text, screen);
    ASSERT_THAT(shown, ::testing::HasSubstr(code));
    ASSERT_EQ(letters(shown), letters(text));
  }
}

}  // namespace
}  // namespace decentd
