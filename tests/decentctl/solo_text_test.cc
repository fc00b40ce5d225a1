// One member's text on a terminal, from its first word to its proof.
#include "tools/decentctl/view/solo_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <re2/re2.h>

#include <random>
#include <sstream>
#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "tests/codec/test_cluster.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/answer_text.h"
#include "tools/decentctl/view/live_view.h"

namespace decentd {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr Screen kNarrowScreen{true, 31, true}, kScreenWithoutColour{true, 80};

std::string Unstyled(std::string text) {
  static const RE2 style("\x1b\\[[0-9]+m");
  RE2::GlobalReplace(&text, style, "");
  return text;
}

std::string Grown(std::string_view text, const Screen& screen = kNarrowScreen) {
  GrowingText growing;
  const std::string begun = growing.Add(text, screen);
  return begun + growing.Finish(screen);
}

ShownDraft DraftWith(std::string text, std::string error = "") {
  ShownDraft draft;
  draft.text = std::move(text);
  draft.error = std::move(error);
  return draft;
}

TEST(GrowingText, WritesEachWordWhenItEnds) {
  GrowingText growing;
  EXPECT_EQ(growing.Add("\nThe sky is bl", kNarrowScreen), "The sky is");
  EXPECT_EQ(growing.Add("ue because air scatters it ", kNarrowScreen),
            " blue because air\nscatters it");
  EXPECT_EQ(growing.Add("more, as we ", {true, 24, true}), " more, as\nwe");
  EXPECT_EQ(growing.Add("see.\n\n\n", kNarrowScreen), " see.\n");
  EXPECT_EQ(growing.Finish(kNarrowScreen), "");
}

TEST(GrowingText, BreaksOnlyProse) {
  EXPECT_EQ(Grown("1. Run `rm -r one two three` and wait."),
            "1. Run `rm -r one two three`\n   and wait.\n");
  EXPECT_EQ(Grown("yes, this is a sentence, though in small letters."),
            "yes, this is a sentence,\nthough in small letters.\n");
  for (const std::string code :
       {"```make\nall:\n\tA long line of code, which is a **sentence**.\n \n```",
        "find . -name '*.tmp' -newer a -exec rm {} +", "Xvfb :99 -ac -screen 0 1280x1024x24 -f",
        "git add one two three four five six .", "- timeout 30\n+ timeout 60",
        "So 2 **3** 4 is 24.", "# Install it\npip install x", "| no table", "x = f(**a, **b)",
        "├── src/**/a"}) {
    EXPECT_EQ(Unstyled(Grown(code)), code + "\n");
  }
  EXPECT_EQ(Grown("1. ```sh\n   cat <<E\n    a\n   ```"), "1. ```sh\ncat <<E\n a\n   ```\n");
}

TEST(GrowingText, DrawsATableAsAWholeTextDoes) {
  const std::string text =
      "Prices:\n\n| a | b |\n|---|--:|\n| pen | 12 |\n\n```\n| c |\n|---|\n```";
  const Screen& screen = kScreenWithoutColour;
  EXPECT_EQ(Grown(text, screen), AnswerText(text, screen));
  EXPECT_THAT(Grown(text, screen), HasSubstr("│ pen │ 12 │"));
}

TEST(GrowingText, ShowsEmphasisAlsoInChinese) {
#if !__has_include(<md4c.h>)
  GTEST_SKIP() << "built without md4c";
#endif
  EXPECT_THAT(Grown("It is **very good** so."), HasSubstr("\x1b[1mvery good\x1b[0m so."));
  EXPECT_EQ(Unstyled(Grown("## Plan\n- one **a b** c")), "Plan\n- one a b c\n");
  const std::string chinese = "天空是**蓝色**的，因为空气散射蓝光。\n**注意：**这是**“瑞利”**散射";
  const std::string rows = "天空是蓝色的，因为空气散射蓝\n光。\n注意：这是“瑞利”散射\n";
  EXPECT_EQ(Unstyled(Grown(chinese)), rows);
  EXPECT_EQ(Unstyled(AnswerText(chinese, kNarrowScreen)), rows);
}

TEST(GrowingText, AnyDivisionGivesTheSameSafeOutputWithAllLetters) {
  const std::vector<std::string> pieces = {" ",      " ",  "\n",  "\n\n",    "\t",
                                           "Word ",  "x.", "- ",  "## ",     "2",
                                           "*",      "**", "`",   "漢",      "```",
                                           "😀",     "\r", "。",  "\x1b[2J", "\x01",
                                           "\u202e", "> ", "1. ", "| ",      std::string(150, 'y')};
  const auto letters = [](std::string text) {
    static const RE2 marks("[*#>\\s]");
    RE2::GlobalReplace(&text, marks, "");
    return text;
  };
  std::mt19937 random(119);
  for (int run = 0; run < 300; ++run) {
    const Screen screen{true, 10 + random() % 80, run % 4 != 0};
    GrowingText growing;
    std::string text, shown;
    for (size_t left = random() % 60; left > 0; --left) {
      const std::string& piece = pieces[random() % pieces.size()];
      text += piece;
      shown += growing.Add(piece, screen);
    }
    shown += growing.Finish(screen);
    ASSERT_EQ(shown, Grown(text, screen)) << text;
    ASSERT_TRUE(shown.empty() || shown.ends_with('\n')) << text;
    shown = Unstyled(shown);
    ASSERT_EQ(PrintableText(shown), shown) << text;
    ASSERT_EQ(letters(shown), letters(PrintableText(text))) << text;
  }
}

TEST(GrowingText, HoldsBackABoundedPartOfAnyLine) {
  for (const std::string unit : {"x", "1 ", "a b ", "`a b ", "**a ", "漢", " "}) {
    GrowingText growing;
    size_t written = growing.Add("** `", kNarrowScreen).size();
    for (int i = 0; i < 2'000; ++i) written += growing.Add(unit, kNarrowScreen).size();
    EXPECT_LT(growing.Finish(kNarrowScreen).size(), 1'000u) << unit;
    EXPECT_GT(written, 1'000u) << unit;
  }
}

TEST(SoloText, AReconnectionAndTheProofRepeatNoWord) {
  SoloText solo;
  std::string shown;
  for (const char* text : {"", "One two", "", "One", "One two three"}) {
    shown += solo.Update(DraftWith(text), kScreenWithoutColour);
  }
  shown += solo.Sign("One two three four.", kScreenWithoutColour);
  EXPECT_EQ(shown, "One two three four.\n");
  EXPECT_EQ(solo.Close("unsigned", kScreenWithoutColour), "");
}

TEST(SoloText, ARepeatedReplyFollowsOneLine) {
  SoloText solo;
  std::string shown = solo.Update(DraftWith("One two"), kScreenWithoutColour);
  shown += solo.Update(DraftWith("", "HTTP 529\n\x1b[2J"), kScreenWithoutColour);
  EXPECT_EQ(shown, "One two\n── withdrawn\n");
  EXPECT_EQ(solo.text(), "");
  shown = solo.Update(DraftWith("One two three."), kScreenWithoutColour);
  shown += solo.Sign("One two three.", kScreenWithoutColour);
  const size_t start = shown.find('\n') + 1;
  EXPECT_THAT(shown.substr(0, start), HasSubstr("HTTP 529 ␛[2J"));
  EXPECT_EQ(shown.substr(start), "One two three.\n");
}

TEST(SoloText, AnotherSignedTextReplacesTheShownOne) {
  for (const std::string text : {"Take 5 mg.", "Take"}) {
    SoloText solo;
    std::string shown = solo.Update(DraftWith("Take 50 mg."), kScreenWithoutColour);
    shown += solo.Sign(text, kScreenWithoutColour);
    EXPECT_TRUE(shown.starts_with("Take 50 mg.\n── withdrawn\n")) << shown;
    EXPECT_TRUE(shown.ends_with(text + "\n")) << shown;
  }
}

TEST(SoloView, ANoteWaitsForTheEndOfTheText) {
  const testing::TestCluster cluster(4);
  std::ostringstream screen;
  LiveView view(screen, LiveView::Mode::kPassing, &cluster.roster(), "", &screen);
  ShownDraft draft = DraftWith("One two");
  draft.continues_if_stopped = true;
  view.OnDrafts({{NodeIndex{0}, draft}});
  view.Note("a lost connection");
  EXPECT_TRUE(view.call_continues());
  view.Stop();
  const std::string shown = Unstyled(screen.str());
  const std::string from_text = shown.substr(shown.find("One"));
  EXPECT_TRUE(from_text.starts_with("One two\n── without a proof\n")) << shown;
  EXPECT_TRUE(from_text.ends_with("a lost connection\n")) << shown;
  EXPECT_THAT(from_text, Not(HasSubstr("\x1b")));
}

TEST(SoloView, ShowsThinkingAndOnlyTheErrorsOfItsCall) {
  const testing::TestCluster cluster(4);
  const Roster chosen = cluster.roster().Chosen({"node-0"});
  RoundProgress progress(&chosen);
  progress.ApplySolo("");
  progress.Restart();
  RoundEvent started;
  started.type = RoundEvent::Type::kPhaseStarted;
  started.phase = Phase::kAnswer;
  progress.Apply(started);
  NodeStatus status;
  status.cluster_id = chosen.cluster_id();
  status.members.emplace_back().answer_error = "an earlier error";
  progress.Apply(status);
  const auto picture = [&] { return Join(progress.Picture(absl::Seconds(12), 80), "\n"); };
  EXPECT_EQ(picture(), "12.0 s  thinking");
  progress.ApplySolo("HTTP 529");
  EXPECT_THAT(picture(), ::testing::AllOf(HasSubstr("HTTP 529"), Not(HasSubstr("thinking"))));
}

TEST(FormatUsd, HasCentsOrTwoSignificantDigits) {
  EXPECT_EQ(FormatUsd(12.3), "$12.30");
  EXPECT_EQ(FormatUsd(0.4219), "$0.42");
  EXPECT_EQ(FormatUsd(0.004219), "$0.0042");
  EXPECT_EQ(FormatUsd(0), "$0.00");
}

}  // namespace
}  // namespace decentd
