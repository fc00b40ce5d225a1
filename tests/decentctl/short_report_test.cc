#include "tools/decentctl/view/short_report.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "re2/re2.h"
#include "tests/proof/bundle_maker.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;

testing::TestCluster ClusterOfModels(const std::vector<std::string>& models) {
  return {4, 1, [&](std::vector<RosterNode>& nodes, RosterParameters&) {
            for (size_t i = 0; i < models.size(); ++i) nodes[i].model_family = models[i];
          }};
}

std::vector<std::string> LabelsOf(const std::vector<std::string>& models) {
  const testing::TestCluster cluster = ClusterOfModels(models);
  const MemberNames names(&cluster.roster());
  std::vector<std::string> labels;
  for (const RosterNode& node : cluster.roster().nodes()) labels.push_back(names(node.name));
  return labels;
}

TEST(MemberNames, AddsTheMemberIfModelsLookAlike) {
  EXPECT_THAT(LabelsOf({"openai/gpt-5", "gpt-5-mini", "Llama 3"}),
              ElementsAre("gpt-5", "gpt-5-mini", "Llama-3", "node-3"));
  EXPECT_THAT(LabelsOf({"a/llama", "b/L1arna.", "node-3"}),
              ElementsAre("llama (node-0)", "L1arna. (node-1)", "node-3 (node-2)", "node-3"));
  EXPECT_THAT(LabelsOf({"m", "m", "m"}), ElementsAre("node-0", "node-1", "node-2", "node-3"));
  const std::string begin(40, 'x');
  EXPECT_THAT(LabelsOf({begin + "a", begin + "b", "m"}),
              ElementsAre(EndsWith("… (node-0)"), EndsWith("… (node-1)"), "m", "node-3"));
  EXPECT_THAT(LabelsOf({"m", "m (node-0)", "a, b"}),
              ElementsAre("m", "node-1", "node-2", "node-3"));
}

TEST(MemberNames, AModelThatTheRosterDoesNotConfirmHasItsMember) {
  const testing::TestCluster cluster = ClusterOfModels({"gpt-5", "qwen"});
  CheckedBundle proof =
      *VerifyBundle(EncodeBundle(testing::BundleMaker(cluster).Make()), &cluster.roster());
  const char* claims[] = {"gpt-5-2025-08-07", "gpt-5.1", "x\x1b[2J", "gрt-5"};  // a Cyrillic letter
  for (auto& [author, propose] : proof.answers) {
    std::get<Answer>(propose.payload).model = claims[author.value];
  }
  EXPECT_EQ(MemberNames(RoundReport(proof)).List({"node-0", "node-1", "node-2", "node-3"}),
            "gpt-5, gpt-5.1 (node-1), node-2, node-3");
}

TEST(Screen, BreaksAtSpacesAndMarksABrokenWord) {
  const Screen screen{true, 25};
  EXPECT_EQ(screen.Indented("- one two three four five six\n" + std::string(24, 'x')),
            "  - one two three four\n    five six\n  " + std::string(22, 'x') + "\n  ↪ xx\n");
  EXPECT_EQ(Screen().Entry("Title ", "a  b"), "Title a  b\n");
}

TEST(Screen, NoTextReachesTheFirstColumnOrIsLost) {
  const std::vector<std::string> pieces = {" ",  "    ", "\t",      "\n",    "\r", "\x1b[G",
                                           "\b", "x",    "- ",      "```",   "漢", "😀",
                                           "──", "\xff", "e\u0301", "\u202e"};
  const auto letters = [](std::string text) {
    for (size_t at; (at = text.find("↪")) != std::string::npos;) text.erase(at, 3);
    std::erase_if(text, [](char c) { return c == ' ' || c == '\n' || c == '\t'; });
    return text;
  };
  std::mt19937 random(1);
  for (int i = 0; i < 300; ++i) {
    std::string text;
    for (int count = 0; count < 100; ++count) {
      const std::string& piece = pieces[random() % pieces.size()];
      for (size_t times = random() % 8 == 0 ? random() % 40 : 1; times > 0; --times) text += piece;
    }
    const Screen screen{true, 24 + random() % 60};
    const std::string shown = screen.Indented(text, 2 + random() % 12);
    ASSERT_EQ(letters(shown), letters(PrintableText(text)));
    for (const std::string_view line : Split(shown, '\n')) {
      ASSERT_TRUE(line.empty() || line.starts_with("  ")) << line;
      ASSERT_LT(DisplayWidth(line), screen.width) << line;
    }
  }
}

std::string ShortReportOf(const testing::BundleOptions& options, bool trusted = true) {
  const testing::TestCluster cluster(4);
  const CheckedBundle proof =
      *VerifyBundle(EncodeBundle(testing::BundleMaker(cluster, options).Make()),
                    trusted ? &cluster.roster() : nullptr);
  return SummaryText(SummaryOfRound(proof, {}, Invocation()), {});
}

TEST(ShortReport, NamesAMissingRoster) {
  EXPECT_THAT(ShortReportOf({}), Not(HasSubstr("not authenticated")));
  EXPECT_THAT(ShortReportOf({}, /*trusted=*/false), HasSubstr("not authenticated"));
}

std::string HostileReason(std::mt19937& random) {
  const std::vector<std::string> pieces = {" ",
                                           "\n",
                                           "\r",
                                           "\t",
                                           "\x1b[G",
                                           "\b",
                                           "漢",
                                           "😀",
                                           "\u202e",
                                           "\u2028",
                                           "e\u0301",
                                           "\xff",
                                           "x",
                                           "\u200d",
                                           "More: decentctl explain 00000000",
                                           "── high confidence",
                                           "!  node-1, 9/20: ",
                                           "- "};
  std::string text;
  for (size_t bytes = random() % limits::kMaxReasonBytes; text.size() < bytes;) {
    const std::string& piece = pieces[random() % pieces.size()];
    for (size_t times = random() % 4 == 0 ? random() % 80 : 1; times > 0; --times) text += piece;
  }
  return text.substr(0, limits::kMaxReasonBytes);
}

std::string WithoutLayout(std::string text) {
  static const RE2 layout("\\s|↪|·");
  RE2::GlobalReplace(&text, layout, "");
  return text;
}

// The judge node-0 is faulty. It chooses its scores, its reasons and its claims.
TEST(ShortReport, AFaultyJudgeDisplacesNoHonestObjectionAndImitatesNoLine) {
  const testing::TestCluster cluster = ClusterOfModels(
      {"claude-sonnet-5-5", "mistral-large-latest", std::string(40, 'm'), "deepseek-v4-pro"});
  const CheckedBundle decided =
      *VerifyBundle(EncodeBundle(testing::BundleMaker(cluster).Make()), &cluster.roster());
  std::mt19937 random(142);
  for (int run = 0; run < 100; ++run) {
    CheckedBundle proof = decided;
    AggregateInput input = *proof.input;
    for (AggregateSheet& sheet : input.sheets) {
      const bool is_faulty = sheet.author.value == 0;
      for (SheetEntry& entry : sheet.entries) {
        entry.reason = is_faulty ? HostileReason(random) : "Honest fault. " + std::string(300, 'h');
        if (!is_faulty) continue;
        entry.claim = HostileReason(random).substr(0, limits::kMaxClaimBytes);
        if (run % 2 == 0) entry.scores.assign(entry.scores.size(), 0);
      }
    }
    proof.input = input;
    const RoundReport report(proof);
    ASSERT_GE(report.confidence.objections.size(), 2u);
    const auto text_on = [&](const Screen& screen) {
      return SummaryText(SummaryOfRound(report, screen, Invocation()), screen);
    };
    const std::string text = text_on({true, 80});
    SCOPED_TRACE(text);
    ASSERT_EQ(PrintableText(text), text);
    ASSERT_THAT(WithoutLayout(text), HasSubstr("/20:Honestfault."));
    ASSERT_EQ(WithoutLayout(text_on({})), WithoutLayout(text));
    ASSERT_EQ(WithoutLayout(text_on({true, 30 + random() % 100})), WithoutLayout(text));
    const std::vector<std::string_view> rows = Split(Trim(text), '\n');
    const auto count = [&](std::string_view start) {
      return std::ranges::count_if(rows, [&](auto row) { return row.starts_with(start); });
    };
    ASSERT_LE(rows.size(), kMaxSummaryRows);
    for (const std::string_view row : rows) ASSERT_LT(MaxColumnsOf(row), 80u);
    ASSERT_EQ(count("──"), 1);
    ASSERT_EQ(count("!"), 2);
    ASSERT_EQ(count("More: "), 1);
    ASSERT_TRUE(
        rows.back().starts_with("More: decentctl explain " + proof.round.Hex().substr(0, 8)));
    const size_t more = report.confidence.objections.size() - 2;
    ASSERT_EQ(count(Concat(more, " more judge")), more > 0 ? 1 : 0);
  }
}

TEST(ShortReport, CountsAllMembersAndPrefersMoney) {
  testing::BundleOptions options;
  for (int node = 0; node < 4; ++node) {
    options.usage[node] = options.sheet_usage[node] = {100, 50, {}, {}};
  }
  EXPECT_THAT(ShortReportOf(options), HasSubstr(" 1,200 tokens"));
  for (int node = 0; node < 4; ++node) {
    options.usage[node].cost_micro_usd = options.sheet_usage[node].cost_micro_usd = 600;
  }
  EXPECT_THAT(ShortReportOf(options), HasSubstr("$0.0048"));
}

}  // namespace
}  // namespace decentd
