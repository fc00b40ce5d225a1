// Which members a repeated job asks, by what it has stored and by how a run finds its council.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <sstream>
#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "tools/decentctl/asking/receivers.h"

namespace decentd {
namespace {

// `names`: a letter for each member, which also names its model. The nodes' keys begin with the
// byte `first_key`.
Roster RosterOfLetters(const std::string& names, uint8_t first_key, uint32_t epoch = 1) {
  std::vector<RosterNode> nodes;
  for (const char name : names) {
    RosterNode& node = nodes.emplace_back();
    node.name = name;
    node.model_family = "model-" + node.name;
    node.key.bytes[0] = first_key++;
  }
  return {epoch, nodes, NewRosterParameters()};
}

enum class StoredBy : uint8_t { kPresent, kRelease08, kRelease07 };

// A script that repeats a job. Its state passes through the stored form.
struct ScriptedJob {
  Json state{};

  // Returns the letters of the members that receive the text. A refused run has none.
  std::string Run(const Roster& roster, const CouncilPlace& place) {
    std::stringstream text;
    const Context context{text, text, text, {}};
    NewQuery query;
    const auto admitted =
        AdmitReceivers(context, roster, {"this table", AudienceOfJson(state), place}, query);
    if (!admitted.ok()) return "";
    state = AudienceAsJson(admitted->lasting);
    std::string letters;
    for (const WantedMember& member : AudienceOf(roster, query).members) letters += member.name;
    return letters;
  }

  void RewriteAs(StoredBy release) {
    if (release == StoredBy::kPresent) return;
    state.erase("keys");
    state.erase("has_all_keys");
    if (release == StoredBy::kRelease07) state.erase("folders");
  }
};

TEST(JobReceivers, OnlyAChosenCouncilThatIsCertainlyNewAddsMembers) {
  const Roster first = RosterOfLetters("a", 1), added = RosterOfLetters("ab", 1, 2),
               replaced = RosterOfLetters("b", 1, 2), new_keys = RosterOfLetters("ab", 10, 2),
               other = RosterOfLetters("c", 20), other_changed = RosterOfLetters("cd", 20, 2),
               other_with_a = RosterOfLetters("ac", 20);
  const struct {
    const char* name;
    const Roster& roster;
    CouncilPlace place;
    std::string present, of_08, of_07;  // the receivers, by the release that has stored the state
  } cases[] = {
      {"the same folder", added, {"home", true, {first}}, "a", "a", "a"},
      {"a moved folder", added, {"moved", true, {first}}, "a", "a", "a"},
      {"a second client", added, {"client", true}, "a", "a", "a"},
      {"no client.yaml", added, {}, "a", "a", "a"},
      {"a moved folder with other models", replaced, {"moved", true, {first}}, "", "", ""},
      {"a second client with other models", replaced, {"client", true}, "", "", ""},
      {"new keys in the same folder", new_keys, {"home", true}, "a", "a", "a"},
      {"new keys in a moved folder", new_keys, {"moved", true, {first}}, "a", "a", "a"},
      {"a new council in the same folder", other, {"home", true}, "", "", ""},
      {"a second council", other, {"second", true}, "c", "c", ""},
      {"a second council in a hook", other, {"second", false}, "", "", ""},
      {"a second council with a change", other_changed, {"second", true, {other}}, "cd", "cd", ""},
      {"a second council with an unknown past", other_changed, {"second", true}, "cd", "", ""},
      {"a second council with a known member", other_with_a, {"second", true}, "ac", "a", "a"},
  };
  for (const auto& one : cases) {
    for (const auto& [release, expected] :
         {std::pair(StoredBy::kPresent, one.present), std::pair(StoredBy::kRelease08, one.of_08),
          std::pair(StoredBy::kRelease07, one.of_07)}) {
      SCOPED_TRACE(Concat(one.name, ", state ", static_cast<int>(release)));
      ScriptedJob job;
      ASSERT_EQ(job.Run(first, {"home"}), "a");
      job.RewriteAs(release);
      EXPECT_EQ(job.Run(one.roster, one.place), expected);
      EXPECT_EQ(job.Run(one.roster, one.place), expected) << "in the next run";
    }
  }
}

TEST(JobReceivers, ASecondCouncilKeepsItsMembersInAnotherFolder) {
  ScriptedJob job;
  job.Run(RosterOfLetters("a", 1), {"home"});
  ASSERT_EQ(job.Run(RosterOfLetters("c", 20), {"second", true}), "c");
  EXPECT_EQ(job.Run(RosterOfLetters("cd", 20, 2), {"moved", true}), "c");
  EXPECT_EQ(job.Run(RosterOfLetters("cd", 20, 2), {"moved", false}), "");
}

TEST(JobReceivers, ACouncilIsKnownAfterARunWithoutClientSettings) {
  ScriptedJob job;
  job.Run(RosterOfLetters("a", 1), {"home"});
  ASSERT_EQ(job.Run(RosterOfLetters("a", 20), {}), "a");
  EXPECT_EQ(job.Run(RosterOfLetters("ab", 20, 2), {"second", true}), "a");
}

TEST(JobReceivers, ADamagedKeyMakesNoCouncilNew) {
  for (const Json& damaged : {Json(), Json("x"), Json::array({"x"}), Json::array({7})}) {
    ScriptedJob job;
    job.Run(RosterOfLetters("a", 1), {"home"});
    job.state["keys"]["home"] = damaged;
    EXPECT_EQ(job.Run(RosterOfLetters("ab", 1, 2), {"client", true}), "a") << damaged;
  }
}

// Two councils change their models and their folders, and older releases rewrite the state.
TEST(JobReceivers, NoModelThatJoinsAnAskedCouncilReceivesTheText) {
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    std::vector<Roster> rosters[] = {{RosterOfLetters("a", 1)}, {RosterOfLetters("a", 20)}};
    bool was_asked[] = {true, false};
    std::string forbidden;
    ScriptedJob job;
    job.Run(rosters[0].back(), {"0"});
    for (char model = 'b'; model < 'n'; ++model) {
      const size_t which = random() % 2;
      std::vector<Roster>& own = rosters[which];
      if (random() % 2 == 0) {
        const std::string kept = random() % 3 == 0 ? "" : own.back().nodes()[0].name;
        own.push_back(RosterOfLetters(kept + model, which == 0 ? 1 : 20, own.back().epoch() + 1));
        if (was_asked[which]) forbidden += model;
      }
      if (random() % 8 == 0) job.RewriteAs(StoredBy::kRelease08);
      CouncilPlace place{Concat(random() % 6), random() % 4 != 0};
      if (random() % 2 == 0) place.earlier.assign(own.begin(), own.end() - 1);
      const std::string receivers = job.Run(own.back(), place);
      ASSERT_EQ(receivers.find_first_of(forbidden), receivers.npos) << "seed " << seed;
      was_asked[which] |= !receivers.empty();
    }
  }
}

}  // namespace
}  // namespace decentd
