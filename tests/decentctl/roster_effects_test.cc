#include "tools/decentctl/view/roster_effects.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/codec/test_cluster.h"

namespace decentd {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

// A letter for each node: w = worker, e = evaluator, b = both, - = witness.
Roster RosterOfRoles(const std::string& roles) {
  const auto assign = [&](std::vector<RosterNode>& nodes, RosterParameters& parameters) {
    parameters = NewRosterParameters();
    parameters.majority = true;
    for (size_t i = 0; i < nodes.size(); ++i) {
      nodes[i].worker = roles[i] == 'w' || roles[i] == 'b';
      nodes[i].evaluator = roles[i] == 'e' || roles[i] == 'b';
    }
  };
  return testing::TestCluster(static_cast<int>(roles.size()), 1, assign).roster();
}

TEST(RosterEffects, WitnessesDoNotRaiseTheLimitOfARole) {
  const auto faults = [](const char* roles) { return FaultsInWords(RosterOfRoles(roles)).front(); };
  const auto one_of_each = ContainsRegex("2 .*1 worker.*1 evaluator");
  EXPECT_THAT(faults("bbb----"), one_of_each);
  EXPECT_THAT(faults("wwweee-"), one_of_each);
  EXPECT_THAT(MissingWitnessesInWords(RosterOfRoles("wwweee")), one_of_each);
  EXPECT_THAT(faults("bbbww--"), AllOf(HasSubstr("1 evaluator"), Not(HasSubstr("worker"))));
  for (const char* roles : {"bbb-", "bbbb", "bbbbb--"}) {
    EXPECT_THAT(faults(roles), Not(ContainsRegex("worker|evaluator"))) << roles;
  }
}

TEST(RosterEffects, ADuplicateModelIsNamed) {
  const auto assign = [](std::vector<RosterNode>& nodes, RosterParameters&) {
    for (size_t i = 0; i < nodes.size(); ++i)
      nodes[i].model_family = "model-" + std::to_string(i % 3);
  };
  const Roster roster = testing::TestCluster(4, 1, assign).roster();
  EXPECT_EQ(FaultsInJson(roster)["models"], 0);
  EXPECT_THAT(FaultsInWords(roster).front(),
              AllOf(HasSubstr("model-0"), HasSubstr(roster.nodes()[0].name),
                    HasSubstr(roster.nodes()[3].name), Not(HasSubstr(roster.nodes()[1].name))));
}

}  // namespace
}  // namespace decentd
