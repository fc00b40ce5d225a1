// Rosters of version 3, and the fields that only they allow.
#include <gtest/gtest.h>

#include "node/codec/peer_codec.h"
#include "tests/selection/council.h"

namespace decentd::selection {
namespace {

Roster OlderRoster() { return {1, Members(4).nodes(), aggregate::PanelParameters(1)}; }

TEST(Version3, KeepsItsValuesInTheCanonicalBytes) {
  RosterParameters parameters = NewRosterParameters(Rule::kGuardedDuels);
  parameters.version = 3;
  parameters.min_call_score = 15;
  std::vector<RosterNode> nodes = Members(4).nodes();
  nodes[0].owner = "Müller GmbH";
  const auto read = Roster::FromCanonicalBytes(Roster(1, nodes, parameters).CanonicalBytes());
  ASSERT_TRUE(read);
  EXPECT_EQ(read->parameters().min_call_score, 15u);
  EXPECT_EQ(read->nodes()[0].owner, nodes[0].owner);
  EXPECT_NE(Roster::Problem(nodes, RosterParameters()), "");
  parameters.version = 1;
  EXPECT_NE(Roster::Problem(Members(4).nodes(), parameters), "");
  for (const char* label : {"\x1B", "\xC2\x9B", "\xE2\x80\xA8", "\xC0\xAF", "\xED\xA0\x80", "\xC3"})
    EXPECT_FALSE(IsLabel(label));
}

TEST(Version3, OlderRostersRejectItsFieldsAsOlderNodesDo) {
  const auto decodes = [](const Roster& roster, const SheetEntry& entry) {
    return DecodePropose(roster, EncodeBody(Propose{{}, Phase::kSheet, Sheet{{}, {entry}, "", {}}}))
        .has_value();
  };
  const std::string longest(limits::kMaxReasonBytes, 'x');
  EXPECT_TRUE(decodes(OlderRoster(), {{0}, {1}}));
  EXPECT_FALSE(decodes(Members(4), {{0}, {1}, false, longest + "x"}));
  for (const SheetEntry& entry : std::vector<SheetEntry>{{{0}, {1}, false, longest},
                                                         {{0}, {1}, false, "", true},
                                                         {{0}, {1}, false, "", false, true}}) {
    EXPECT_TRUE(decodes(Members(4), entry));
    EXPECT_FALSE(decodes(OlderRoster(), entry));
  }
  std::vector<Query> queries(3);
  queries[0].wait_for_all = true;
  queries[1].offer.tools = {{"pay", "", "", true}};
  queries[2].offer.tools = {{"pay", "", "", false, {"memo"}}};
  for (const Query& query : queries) {
    EXPECT_TRUE(FitsRoster(query, Members(4)));
    EXPECT_FALSE(FitsRoster(query, OlderRoster()));
  }
}

}  // namespace
}  // namespace decentd::selection
