#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "absl/strings/str_split.h"
#include "node/base/text/text.h"
#include "re2/re2.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/answer_text.h"

namespace decentd {
namespace {

using ::testing::HasSubstr;
using Texts = std::vector<std::string>;

std::string Erased(std::string text, const RE2& pattern) {
  RE2::GlobalReplace(&text, pattern, "");
  return text;
}

TEST(MarkdownTable, AlignsAndWrapsCells) {
  EXPECT_EQ(AnswerText("City | Size | Fit\n:-|--:|:-:\n東京は日本の首都です | 9 | x\na<br>b | 10",
                       {true, 30}),
            "╭────────────┬──────┬─────╮\n"
            "│ City       │ Size │ Fit │\n"
            "├────────────┼──────┼─────┤\n"
            "│ 東京は日本 │    9 │  x  │\n"
            "│ の首都です │      │     │\n"
            "├────────────┼──────┼─────┤\n"
            "│ a          │   10 │     │\n"
            "│ b          │      │     │\n"
            "╰────────────┴──────┴─────╯\n");
}

TEST(MarkdownTable, AStyleStaysInItsCell) {
#if !__has_include(<md4c.h>)
  GTEST_SKIP() << "built without md4c";
#endif
  EXPECT_THAT(AnswerText("|a|b|\n|-|-|\n|**important information**|x|", {true, 24, true}),
              HasSubstr("│ \x1b[1mimportant\x1b[0m     │ x │\n│ \x1b[1minformation\x1b[0m "));
}

TEST(MarkdownTable, CodeInACellCanBeCopied) {
  for (const std::string bar : {"|", "\\|"}) {
    const std::string text = "|Run|Why|\n|-|-|\n|`grep -r '<br>'  src " + bar + " wc -l`|counts|";
    EXPECT_THAT(AnswerText(text, {true, 60}), HasSubstr("│ `grep -r '<br>'  src | wc -l` │"));
    EXPECT_THAT(AnswerText(text, {true, 24}),
                HasSubstr(" `grep -r '<br>'  src | wc -l`\n│ Why: counts\n"));
  }
}

TEST(MarkdownTable, CodeAndAmbiguousTablesKeepTheirSource) {
  for (const char* text :
       {"```\n|a|b|\n|-|-|\n```", "    |a|b|\n    |-|-|", "cat <<E\n\n|a|b|\n|-|-|\nE",
        "|a|b|\n|-|-|\n| |x| | y |", "|a|\n|-|-|", "ls | wc\n---"}) {
    const std::string shown = AnswerText(text, {true, 60, true});
    for (const std::string_view line : Split(text, '\n'))
      EXPECT_THAT(shown, HasSubstr(Concat(line, "\n")));
  }
  EXPECT_THAT(AnswerText("|a|b|\n|-|-|\nls | wc", {true, 60}), HasSubstr("╯\nls | wc\n"));
  EXPECT_EQ(AnswerText("|a|\n|-|", Screen()), "|a|\n|-|\n");
}

TEST(MarkdownTable, EachCellIsWholeAndEachRowFitsBehindItsBorder) {
  const Texts pieces = {"word", "漢字", "😀", "⚠️",  "e\u0301", "`a b`", "**b c**", "<br>x",
                        "\\|",  "\t",   "──", "└─", "\x1b[2J", "\x01",  "\u202e",  "-17.5"};
  const RE2 styles("\x1b\\[\\d+m"), marks(R"([\s*\\]|<br>)"), bordered("[╭│├╰].*");
  const RE2 borders("(?m)^ *[╭├╰].*|│");
  std::mt19937 random(67);
  int grids = 0;
  for (int run = 0; run < 300; ++run) {
    const Screen screen{true, 30 + random() % 100, run % 2 == 0};
    Texts titles(1 + random() % 10), by_column(titles.size());
    std::string text, by_record;
    for (size_t row = 0, rows = 2 + random() % 3; row < rows; ++row) {
      for (size_t i = 0; i < titles.size(); ++i) {
        std::string cell = row == 0 ? "T " : " ";
        for (size_t left = random() % 6; left > 0; --left)
          Append(cell, pieces[random() % pieces.size()], " ");
        Append(text, "|", cell);
        by_column[i] += cell;
        row == 0 ? Append(titles[i], cell) : Append(by_record, titles[i], ":", cell);
      }
      text += "|\n";
      if (row == 0)
        Append(text, "|", Join(Texts(titles.size(), run % 3 ? ":-:" : "-"), "|"), "|\n");
    }
    std::string shown = Erased(AnswerText(text, screen), styles);
    SCOPED_TRACE(text + shown);
    ASSERT_EQ(PrintableText(shown), shown);
    shown.pop_back();
    const bool grid = shown.ends_with("╯");
    grids += grid;
    Texts read(titles.size());
    for (const std::string_view line : Split(shown, '\n')) {
      std::string row(line);
      ASSERT_TRUE(RE2::FullMatch(row, bordered));
      ASSERT_LT(DisplayWidth(row), screen.width);
      if (!grid) continue;
      ASSERT_EQ(DisplayWidth(row), DisplayWidth(shown.substr(0, shown.find('\n'))));
      const std::vector<std::string> cells = absl::StrSplit(row, "│");
      for (size_t i = 1; i + 1 < cells.size(); ++i) read.at(i - 1) += cells[i];
    }
    ASSERT_EQ(Erased(grid ? Join(read, "/") : Erased(shown, borders), marks),
              Erased(PrintableText(grid ? Join(by_column, "/") : by_record), marks));
  }
  EXPECT_NEAR(grids, 150, 100);
}

TEST(MarkdownTable, BrokenTablesLoseNoWord) {
  const Texts pieces = {"|",  "|",  " ",    "\n", "\n|-|-|\n", "\n-|-\n", "`",
                        "**", "\\", "<br>", "> ", "漢",        ""};
  std::mt19937 random(68);
  for (int run = 0; run < 500; ++run) {
    std::string text = "|a|b|\n|-|-|\n|";
    Texts words;
    for (int i = 0; i < 30; ++i) {
      const std::string& piece = pieces[random() % pieces.size()];
      text += piece.empty() ? words.emplace_back(Concat("w", i, "w")) : piece;
    }
    const std::string shown = AnswerText(text, {true, 1 + random() % 50, true});
    for (const std::string& word : words) ASSERT_THAT(shown, HasSubstr(word)) << text;
  }
}

}  // namespace
}  // namespace decentd
