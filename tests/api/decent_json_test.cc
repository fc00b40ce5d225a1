#include "node/questions/report/decent_json.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/api/proven_round.h"

namespace decentd {
namespace {

using Ordered = nlohmann::ordered_json;

class Decent : public ::testing::Test {
 protected:
  Ordered Of(testing::BundleOptions options = {}) {
    return DecentJson(ProvenRound(cluster_, std::move(options)));
  }
  const testing::TestCluster cluster_{4};
};

TEST_F(Decent, TellsOfEachAgentWhatItBrought) {
  testing::BundleOptions options;
  options.silent_workers = {0};
  options.abstaining_evaluators = {2};
  const Ordered json = Of(std::move(options));
  ASSERT_EQ(json["agents"].size(), 4u);
  const Ordered& silent = json["agents"][0];
  EXPECT_EQ(silent["agent"], "node-0");
  EXPECT_EQ(silent["answer"]["status"], "missing");
  EXPECT_TRUE(silent["answer"]["rank"].is_null());
  EXPECT_EQ(silent["sheet"]["status"], "usable");
  EXPECT_EQ(silent["sheet"]["prefers"], Ordered::array({"node-3"}));
  const Ordered& abstained = json["agents"][2];
  EXPECT_EQ(abstained["sheet"]["status"], "abstained");
  EXPECT_EQ(abstained["sheet"]["reason"], "timed_out");
  EXPECT_FALSE(abstained["sheet"]["outlier"]);
  const Ordered& winner = json["agents"][3];
  EXPECT_EQ(winner["answer"]["rank"], 1);
  EXPECT_EQ(winner["answer"]["robust_score"], json["robust_score"]);
  EXPECT_EQ(json["winner"], "node-3");
  EXPECT_EQ(json["winner_model"], "model");
  EXPECT_EQ(json["dissent"], Ordered({{"sheets", 0}, {"agents", Ordered::array()}}));
  ASSERT_EQ(json["causes"].size(), 2u);
  EXPECT_EQ(json["causes"][0]["agents"], Ordered::array({"node-0"}));
  EXPECT_EQ(json["causes"][1]["text"], "1 of 4 judges (node-2): model timed out");
  EXPECT_FALSE(json.contains("unscored_answers"));
}

TEST_F(Decent, WhatIsNotSaidIsUnknownAndNeverNothing) {
  const Ordered json = Of();
  EXPECT_EQ(json["usage_known"], false);
  EXPECT_TRUE(json["cost_usd"].is_null());
  for (const Ordered& agent : json["agents"]) {
    EXPECT_TRUE(agent["prompt_tokens"].is_null());
    EXPECT_TRUE(agent["answer"]["cost_usd"].is_null());
    EXPECT_FALSE(agent["cost_known"]);
  }
}

TEST_F(Decent, WhoWasNeverCalledUsedNothingAndThatIsKnown) {
  testing::BundleOptions options;
  options.abstaining_workers = options.abstaining_evaluators = {1};
  options.abstaining_for = AbstainReason::kNotConfigured;
  const Ordered json = Of(std::move(options));
  EXPECT_EQ(json["agents"][1]["cost_usd"], 0.0);
  EXPECT_EQ(json["agents"][1]["cost_known"], true);
  EXPECT_TRUE(json["cost_usd"].is_null()) << "the others say nothing";
}

TEST_F(Decent, AClaimThatCannotBeIsUnknownAndSpoilsNoSum) {
  testing::BundleOptions options;
  options.usage[0] = {uint64_t{1} << 63, 5, UINT64_MAX, UINT64_MAX};
  for (int node = 1; node < 4; ++node) options.usage[node] = {100, 10, 2'000'000, 5};
  const Ordered json = Of(std::move(options));
  EXPECT_EQ(json["usage"]["prompt_tokens"], 300);
  EXPECT_EQ(json["usage"]["total_tokens"], 335);
  EXPECT_EQ(json["usage_known"], false);
  EXPECT_EQ(json["cost_usd"], 6.0);
  const Ordered& liar = json["agents"][0]["answer"];
  EXPECT_TRUE(liar["prompt_tokens"].is_null());
  EXPECT_TRUE(liar["cost_usd"].is_null());
  EXPECT_TRUE(liar["elapsed_ms"].is_null());
  EXPECT_EQ(liar["completion_tokens"], 5);
}

TEST_F(Decent, JudgesWithOneModelAreNotIndependent) {
  CheckedBundle bundle = ProvenRound(cluster_);
  const auto independent = [&](std::vector<std::string> scorers) {
    for (auto& [author, propose] : bundle.sheets) {
      std::get<Sheet>(propose.payload).scorer = scorers[author.value];
    }
    return DecentJson(bundle)["independent_judges"];
  };
  EXPECT_EQ(independent({"a v1", "b v1", "c v1", "d v1"}), true);
  EXPECT_EQ(independent({"a v1", "b v1", "c v1", "host/A likelihood.1"}), false);
  EXPECT_EQ(independent({"a v1", "b v1", "c v1", ""}), nullptr);
}

TEST_F(Decent, ATieIsReportedAsOne) {
  EXPECT_EQ(Of()["tie"], 0);
  EXPECT_EQ(Of()["contested"], false);
  testing::BundleOptions options;
  options.equal_scores = true;
  const Ordered json = Of(std::move(options));
  EXPECT_EQ(json["tie"], 4);
  EXPECT_EQ(json["contested"], false) << "the same lot wins without any one sheet";
}

TEST_F(Decent, AnAgreedFailureHasNoWinnerAndNoSheets) {
  testing::BundleOptions options;
  options.abstaining_workers = {0, 1, 2, 3};
  const Ordered json = Of(std::move(options));
  EXPECT_EQ(json["status"], "too_few_answers");
  for (const char* key : {"winner", "winner_model", "robust_score", "tie", "contested"}) {
    EXPECT_TRUE(json[key].is_null()) << key;
  }
  for (const Ordered& agent : json["agents"]) EXPECT_TRUE(agent["sheet"].is_null());
  EXPECT_EQ(json["missing_agents"].size(), 4u);
}

}  // namespace
}  // namespace decentd
