#include "tools/decentctl/view/short_report.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "node/text/text.h"
#include "tests/proof/bundle_maker.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/terminal_text.h"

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
  return ShortReport(proof, {}, "decentctl explain", Invocation());
}

TEST(ShortReport, EquallyGoodEssaysAreNoDisagreement) {
  testing::BundleOptions options;
  EXPECT_THAT(ShortReportOf(options), HasSubstr("- node-0: Lima, says node 0"));
  options.answer_bytes = 500;
  EXPECT_THAT(ShortReportOf(options), EndsWith("verified\n"));
  EXPECT_THAT(ShortReportOf(options, /*trusted=*/false), Not(HasSubstr("verified")));
}

TEST(ShortReport, CountsAllMembersAndPrefersMoney) {
  testing::BundleOptions options;
  for (int node = 0; node < 4; ++node) {
    options.usage[node] = options.sheet_usage[node] = {100, 50, {}, {}};
  }
  EXPECT_THAT(ShortReportOf(options), HasSubstr(" 1,200 tokens "));
  for (int node = 0; node < 4; ++node) {
    options.usage[node].cost_micro_usd = options.sheet_usage[node].cost_micro_usd = 600;
  }
  EXPECT_THAT(ShortReportOf(options), HasSubstr("$0.0048 "));
}

}  // namespace
}  // namespace decentd
