// Drafts from the node's events to the terminal's lines, and Markdown.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <re2/re2.h>

#include <random>
#include <string>
#include <vector>

#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/answer_text.h"
#include "tools/decentctl/view/drafts_picture.h"

namespace decentd {
namespace {

std::string WithoutStyles(std::string text) {
  static const RE2 style("\x1b\\[[0-9]+m");
  RE2::GlobalReplace(&text, style, "");
  return text;
}

std::string RandomMarkdown(std::mt19937& random, size_t max_pieces) {
  static const std::vector<std::string> pieces = {
      " ", " ", "\n",  "\n\n", "\t", "Word ", "x.",      "- ",   "## ", "2",      "*",  "**",
      "_", "`", "```", "漢",   "😀", "\r",    "\x1b[2J", "\x01", "\\",  "\u202e", "> ", "1. "};
  std::string text;
  for (size_t left = random() % max_pieces; left > 0; --left) {
    text += pieces[random() % pieces.size()];
  }
  return text;
}

TEST(DraftEvents, AClientHasWhatTheNodeHasSentWithinTheLimits) {
  std::mt19937 random(47);
  ShownDrafts sent, received;
  std::vector<std::string> texts(12);
  for (int step = 0; step < 60; ++step) {
    const NodeIndex node{static_cast<uint16_t>(step % texts.size())};
    std::string& text = texts[node.value];
    if (random() % 9 == 0) text.clear();
    text += RandomMarkdown(random, 9) + std::string(random() % 40'000, 'x');
    const auto answer = std::make_shared<Answer>();
    answer->text = text;
    const std::string event = NextDraftEvent({}, {node, answer}, sent);
    if (event.empty()) continue;
    ASSERT_TRUE(ApplyDraftEvent(ParseJson<Json>(event.substr(event.find('{'))), received));
    const ShownDraft& draft = received.at(node);
    ASSERT_TRUE(draft.text == sent.at(node).text && text.starts_with(draft.text));
    ASSERT_EQ(draft.truncated, draft.text != text);
  }
  size_t total = 0;
  for (const auto& [node, draft] : received) total += draft.text.size();
  EXPECT_THAT(total, ::testing::AllOf(::testing::Gt(kMaxBytesOfAllDrafts - kMaxDraftBytes),
                                      ::testing::Le(kMaxBytesOfAllDrafts)));
}

TEST(DraftEvents, AFaultyNodeCannotExceedTheLimits) {
  ShownDrafts shown;
  Json event = {
      {"type", "draft"}, {"node", 1}, {"append", true}, {"text", std::string(50'000, 'x')}};
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(ApplyDraftEvent(event, shown));
  EXPECT_EQ(shown.at({1}).text.size(), kMaxDraftBytes);
  event["node"] = 70'000;
  EXPECT_FALSE(ApplyDraftEvent(event, shown));
  EXPECT_FALSE(ApplyDraftEvent(Json::array(), shown));
}

TEST(DraftsPicture, FitsTheScreenAndEachLineBeginsWithItsOwnSign) {
  std::mt19937 random(48);
  DraftsPicture picture([](NodeIndex node) { return std::string(1 + 9 * node.value, 'm'); });
  size_t seen = 0;
  for (int run = 0; run < 200; ++run) {
    ShownDrafts drafts;
    for (uint16_t node = random() % 7; node > 0; --node) {
      drafts[{node}] = {RandomMarkdown(random, 120), random() % 2 == 0};
    }
    picture.Update(drafts);
    const Screen screen{true, 20 + random() % 100, run % 4 != 0};
    const size_t height = random() % 30;
    const std::vector<std::string> lines = picture.Lines(screen, height);
    ASSERT_LE(lines.size(), height);
    for (const std::string& styled : lines) {
      const std::string line = WithoutStyles(styled);
      ASSERT_TRUE(line.starts_with("│ ") || line.starts_with("┌ "));
      ASSERT_EQ(PrintableText(line), line);
      ASSERT_EQ(line.find_first_of("\t\n"), line.npos);
      ASSERT_LT(DisplayWidth(line), screen.width) << line;
      ++seen;
    }
  }
  EXPECT_GT(seen, 1'000u);
}

constexpr Screen kColoured{true, 60, true};

TEST(Markdown, ShowsHeadingsListsAndEmphasis) {
#if !__has_include(<md4c.h>)
  GTEST_SKIP() << "built without md4c";
#endif
  EXPECT_EQ(
      AnswerText("# Plan\n\n- **one** thing\n  * a *nested* one\n\n1. ***All*** of it.", kColoured),
      "\x1b[1mPlan\x1b[0m\n\n"
      "• \x1b[1mone\x1b[0m thing\n"
      "  • a *nested* one\n\n"
      "1. \x1b[3m\x1b[0m\x1b[1m\x1b[3mAll\x1b[0m\x1b[3m\x1b[0m of it.\n");
  EXPECT_EQ(WithoutStyles(AnswerText("So **`a*b`** is **17*25 = 425**.", kColoured)),
            "So `a*b` is 17*25 = 425.\n");
  EXPECT_EQ(
      WithoutStyles(AnswerText("So **-3**, **[Name]**, *(a note)* and 是**重要**的.", kColoured)),
      "So -3, [Name], *(a note)* and 是重要的.\n");
}

TEST(Markdown, FormulasAndCodeKeepEachCharacter) {
  for (const char* text : {"So 17*25 = 17*20 + 17*5.",
                           "So 2**3 + 4**5 is (a+b)*(c+d)*(e).",
                           "So 2 *3* 4 is 24.",
                           "Call __init__ with *args and **kwargs.",
                           "Match src/*/a/* or a_b_c.",
                           "So 5 * 3 * 2.",
                           "Use COUNT(*), because COUNT(*) counts all rows.",
                           "Delete *.log and *.tmp, also src/**/*.js and **/test/**.",
                           "Read (*p) and (*q), or ****-****-1234.",
                           "The **A* algorithm** finds paths.",
                           "Use *p to read, and char* to declare.",
                           "Use *args and **kwargs; a char* points.",
                           "Read (*p) and (*q) or \"*\" and \"*\".",
                           "Send */*, or match *.* there.",
                           "Multiply (*), raise (**) or unpack (*).",
                           "```markdown\n```sh\nls\n```\n## Usage\n- **fast** mode\n```",
                           "Write `**a**` or \\*b\\*.",
                           "- 5 apples\n+ 3 pears",
                           "The diff:\n- timeout 30\n+ timeout 60",
                           "+ retry twice\n- retry once",
                           "```\n# a\n- **b**\n```",
                           "# Install it\npip install x",
                           "steps:\n- run: make\n- run: test",
                           "x = y *z* w\nprint(x)",
                           "    # a\n    - *b* c",
                           "Use the pattern '*cache*' here.",
                           "Run find . -name *test* now.",
                           "Run rm *backup* or grep _error_ now.",
                           "# apt purge foo",
                           "- x + 3 = 5",
                           "- sin(x) + 1",
                           "- $5 for tax",
                           "- (2 + 3)",
                           "#\tmake all"}) {
    const std::string shown = WithoutStyles(AnswerText(text, kColoured));
    for (const std::string_view line : Split(text, '\n')) {
      EXPECT_THAT(shown, ::testing::HasSubstr(Concat(line, "\n")));
    }
  }
}

TEST(Markdown, OnlyMarksDisappearAndNoStyleOutlivesItsRow) {
  const auto letters = [](std::string text) {
    static const RE2 marks("[-*_#•\\s]");
    RE2::GlobalReplace(&text, marks, "");
    return text;
  };
  std::mt19937 random(49);
  for (int run = 0; run < 1'000; ++run) {
    const std::string text = RandomMarkdown(random, 40), shown = AnswerText(text, kColoured);
    ASSERT_EQ(letters(WithoutStyles(shown)), letters(AnswerText(text, {true, 60}))) << text;
    for (const std::string_view row : Split(shown, '\n')) {
      const size_t last = row.rfind('\x1b');
      ASSERT_TRUE(last == row.npos || row.substr(last).starts_with("\x1b[0m")) << text;
    }
  }
}

}  // namespace
}  // namespace decentd
