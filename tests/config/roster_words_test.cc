#include "node/config/roster_words.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

Roster Make(int nodes, int evaluators, RosterParameters parameters = {}) {
  std::vector<RosterNode> list;
  for (int i = 0; i < nodes; ++i) {
    RosterNode node;
    node.name = "node" + std::to_string(i);
    node.key.bytes[0] = static_cast<uint8_t>(i + 1);
    node.addresses = {"host" + std::to_string(i) + ":7400"};
    node.evaluator = i < evaluators;
    list.push_back(node);
  }
  return Roster(1, list, parameters);
}

TEST(RosterInWordsTest, HasTheLimitsOfTheCouncil) {
  EXPECT_THAT(RosterInWords(Make(4, 4)),
              AllOf(HasSubstr("4 nodes"), HasSubstr("1 faulty"), HasSubstr("3 signatures"),
                    HasSubstr("4 evaluators"), Not(HasSubstr("warning"))));
  EXPECT_THAT(RosterInWords(Make(7, 7)),
              AllOf(HasSubstr("7 nodes"), HasSubstr("2 faulty"), HasSubstr("5 signatures"),
                    HasSubstr("7 evaluators")));
}

TEST(RosterInWordsTest, NamesTheOptionThatLetsFewWorkersShareAResult) {
  const auto make = [](int workers, bool majority) {
    std::vector<RosterNode> nodes = Make(10, 10).nodes();
    for (int i = 0; i < 10; ++i) {
      nodes[i].worker = i < workers;
      nodes[i].evaluator = i >= workers;
    }
    RosterParameters parameters = NewRosterParameters();
    parameters.majority = majority;
    return Roster(1, nodes, parameters);
  };
  EXPECT_THAT(RosterInWords(make(3, false)), HasSubstr("roster upgrade"));
  EXPECT_FALSE(SharingWarning(make(3, true)));
  EXPECT_FALSE(SharingWarning(make(4, false)));
  EXPECT_FALSE(SharingWarning(make(1, false))) << "the option would not help";
}

TEST(RosterInWordsTest, HasTheDelayThatAMemberCanCause) {
  RosterParameters parameters;
  parameters.patience_min_ms = 20'000;
  EXPECT_THAT(RosterInWords(Make(4, 4, parameters)),  // a round has two phases
              AllOf(HasSubstr("40s"), ::testing::Not(HasSubstr("20s"))));
}

TEST(RosterInWordsTest, ADisputeReachesTheSoftDeadline) {
  RosterParameters parameters;
  parameters.majority = true;
  parameters.version = 3;
  EXPECT_THAT(RosterInWords(Make(3, 3, parameters)), HasSubstr("soft deadline"));
  parameters.version = 4;
  EXPECT_THAT(RosterInWords(Make(3, 3, parameters)), HasSubstr("soft deadline"));
}

TEST(RosterInWordsTest, WarnsIfOneFaultyNodeCanChooseTheWinner) {
  for (int n : {1, 2, 3}) EXPECT_THAT(RosterInWords(Make(n, n)), HasSubstr("warning: "));
  EXPECT_THAT(RosterInWords(Make(4, 3)), ContainsRegex("warning: .*3 evaluators"));
  RosterParameters mean;
  mean.rule = Rule::kUnsafeMean;
  EXPECT_THAT(RosterInWords(Make(4, 4, mean)), ContainsRegex("warning: .*unsafe_mean"));
}

TEST(RosterInJsonTest, HasTheSameLimits) {
  const Roster roster = Make(7, 5);
  const nlohmann::json json = nlohmann::json::parse(RosterInJson(roster));
  EXPECT_EQ(json["cluster_id"], roster.cluster_id().Hex());
  EXPECT_EQ(json["n"], 7);
  EXPECT_EQ(json["f"], 2);
  EXPECT_EQ(json["quorum"], 5);
  EXPECT_EQ(json["evaluators"]["size"], 5);
  EXPECT_EQ(json["evaluators"]["faulty"], 1);
  EXPECT_EQ(json["evaluators"]["gate"], roster.gate(Phase::kSheet));
  EXPECT_EQ(json["nodes"].size(), 7u);
  EXPECT_EQ(json["nodes"][6]["evaluator"], false);
  EXPECT_TRUE(json["warnings"].empty());
}

}  // namespace
}  // namespace decentd
