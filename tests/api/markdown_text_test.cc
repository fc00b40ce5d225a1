// Answers as Markdown: their open blocks, and their excerpts.
#include <gtest/gtest.h>

#include <array>
#include <random>
#include <string>

#include "node/api/open_blocks.h"
#include "node/questions/report/excerpt.h"

#if __has_include(<md4c.h>)
#include <md4c.h>
#endif

namespace decentd {
namespace {

TEST(OpenBlocks, AnOrdinaryAnswerNeedsNoEnd) {
  for (const char* answer :
       {"", "Use List<String> if a < b and c > d.", "```html\n<div>\n<!--\n```",
        "1. Run:\n   ```sh\n   ls\n\n   ```\n2. Done.", "Wrap it in `<div>` or `<!--`.",
        "````md\n```\n````", "a<br>b", "<details>\n<summary>a</summary>\n</details>", "$$\nx\n$$",
        "```\r\na\r\n```\r\n"}) {
    EXPECT_EQ(EndOfOpenBlocks(answer), "") << answer;
  }
}

TEST(OpenBlocks, HidingElementsEndInReverseOrder) {
  EXPECT_EQ(EndOfOpenBlocks("a <DETAILS><b hidden><think>"), "\n\n</think></b></details>");
  EXPECT_EQ(EndOfOpenBlocks("<div hidden><!-- </div> -->"), "\n\n</div>");
  EXPECT_EQ(EndOfOpenBlocks("<details>\n\n`</details>`"), "\n\n</details>");
  EXPECT_EQ(EndOfOpenBlocks("<p title='"), "\n\n<!-- '\" --></p>");
  EXPECT_EQ(EndOfOpenBlocks("$$\nx"), "\n\n$$");
}

TEST(OpenBlocks, AFenceThatCanLeaveAListGetsAnEndForBothReadings) {
  EXPECT_EQ(EndOfOpenBlocks("- a\n  ```\n  b"), "\n\n  ```");
  EXPECT_EQ(EndOfOpenBlocks("- a\n  ```\nb\n````"), "\n\n````text\n````");
  EXPECT_EQ(EndOfOpenBlocks("- ~~~\n  ~~~\nb"), "\n\n~~~text\n~~~");
}

TEST(OpenBlocks, AParserFindsTheNextHeadingOutsideAllBlocks) {
#if __has_include(<md4c.h>)
  // The depth of the heading of level 6, in which the document counts as 1.
  struct Depths {
    int now = 0, of_heading = 0;
  };
  MD_PARSER parser{};
  parser.enter_block = [](MD_BLOCKTYPE type, void* detail, void* state) {
    auto& depths = *static_cast<Depths*>(state);
    if (type == MD_BLOCK_H && static_cast<MD_BLOCK_H_DETAIL*>(detail)->level == 6) {
      depths.of_heading = depths.now;
    }
    ++depths.now;
    return 0;
  };
  parser.leave_block = [](MD_BLOCKTYPE, void*, void* state) {
    --static_cast<Depths*>(state)->now;
    return 0;
  };
  parser.enter_span = parser.leave_span = [](MD_SPANTYPE, void*, void*) { return 0; };
  parser.text = [](MD_TEXTTYPE, const MD_CHAR*, MD_SIZE, void*) { return 0; };
  // md4c 0.4 departs from CommonMark for fences that leave a list or are deeply indented.
  constexpr std::array kStarts{"", "", "", "", " ", "  ", "   "};
  constexpr std::array kLines{"```",       "```",    "```",       "````",     "```c",  "``` `",
                              "~~~",       "~~~~ `", "a",         "",         "```\t", "<!--",
                              "-->",       "<pre",   "</pre>",    "<script>", "<?php", "<!A",
                              "<![CDATA[", "<div>",  "<style a>", "`<!--`"};
  std::mt19937 random(98);
  for (int i = 0; i < 10'000; ++i) {
    std::string text;
    const size_t kinds = i % 2 == 0 ? 11 : kLines.size();  // half of the texts have no HTML
    for (size_t lines = 1 + random() % 6; lines > 0; --lines) {
      text += random() % 8 == 0 ? "\r" : "\n";
      text += kStarts[random() % kStarts.size()];
      text += kLines[random() % kinds];
    }
    text += EndOfOpenBlocks(text) + "\n\n###### Notes\n";
    for (const unsigned flags : {0, MD_FLAG_NOHTML}) {
      parser.flags = flags;
      Depths depths;
      md_parse(text.data(), static_cast<MD_SIZE>(text.size()), &parser, &depths);
      ASSERT_EQ(depths.of_heading, 1) << flags << ::testing::PrintToString(text);
    }
  }
#else
  GTEST_SKIP() << "md4c is missing";
#endif
}

TEST(Excerpt, LosesMarksAndKeepsOperators) {
  EXPECT_EQ(
      PlainExcerpt("## Plan\n\n---\n- **Use** `x`, *see* [it](https://a.b).\n```c\nf();\n```"),
      "Plan Use x, see it. f();");
  for (const char* same : {"2**3 + 4**5", "> 5", "- 5", "a * b * c", "__init__", "a[0](x)", "C#"}) {
    EXPECT_EQ(PlainExcerpt(same), same);
  }
  EXPECT_EQ(LiteralExcerpt(std::string(127, 'a') + "éé"), std::string(127, 'a') + "…");
}

TEST(Excerpt, LeavesCodeAsItIs) {
  for (const std::string code :
       {"def f(*a, **k): return a*b*c", "# a", "- a", "|a|", "---", "*p* [a](https://b)"}) {
    for (const std::string& marked :
         {"```py\n" + code + "\n```", "~~~\n" + code, "`" + code + "`"}) {
      EXPECT_EQ(PlainExcerpt("**Use** " + ("\n" + marked)), "Use " + code) << marked;
    }
  }
  EXPECT_EQ(PlainExcerpt("```js\nf(`a`)\n```\n**or `b`**"), "f(`a`) or b");
  EXPECT_EQ(PlainExcerpt("**Note:**This"), "Note:This");
  EXPECT_EQ(PlainExcerpt("f(*a, **k) is a*b*c"), "f(*a, **k) is a*b*c");
}

}  // namespace
}  // namespace decentd
