#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/config/roster_plan.h"
#include "tests/config/temporary_folder.h"
#include "tests/decentctl/run_decentctl.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

class RosterCommandTest : public ::testing::Test {
 protected:
  std::string Card(const std::string& name, const std::string& address = "") {
    const CommandResult result =
        RunDecentctl({"init", "--dir", folder_ / (name + std::to_string(count_++)), "--name", name,
                      "--address", address.empty() ? name + ".example.org:7400" : address});
    EXPECT_EQ(result.exit_code, kOk) << result.err;
    return result.out.substr(0, result.out.find('\n'));
  }
  CommandResult Create(const std::vector<std::string>& cards) {
    std::vector<std::string> words = {"roster", "create", "--out", path_};
    words.insert(words.end(), cards.begin(), cards.end());
    return RunDecentctl(words);
  }

  TemporaryFolder folder_;
  std::string path_ = folder_ / "roster.yaml";
  int count_ = 0;
};

TEST_F(RosterCommandTest, TheOrderOfCardsDoesNotChangeTheCluster) {
  const std::string a = Card("alice"), b = Card("bob"), c = Card("carol"), d = Card("dave");
  const CommandResult result = Create({d, b, a, c});
  ASSERT_EQ(result.exit_code, kOk) << result.err;
  EXPECT_THAT(result.out, HasSubstr("4 nodes"));
  const Digest id = LoadRoster(path_)->cluster_id();
  ASSERT_TRUE(CreateFile(folder_ / "cards", "# all\n" + a + "\n" + b + "\n" + c + "\n" + d).ok());
  ASSERT_EQ(RunDecentctl(
                {"roster", "create", "--out", folder_ / "again.yaml", "--cards", folder_ / "cards"})
                .exit_code,
            kOk);
  EXPECT_EQ(LoadRoster(folder_ / "again.yaml")->cluster_id(), id);
}

TEST_F(RosterCommandTest, AcceptsCardsAsFilesAndLines) {
  const std::string alice = Card("alice"), bob = Card("bob"), carol = Card("carol");
  Card("dave");
  const std::string file = folder_ / "dave3/node.card";
  const CommandResult result = Create({alice + "\n" + bob, file, carol});
  ASSERT_EQ(result.exit_code, kOk) << result.err;
  EXPECT_EQ(LoadRoster(path_)->n(), 4);
}

TEST_F(RosterCommandTest, NamesAnInvalidArgument) {
  const std::string empty = folder_ / "empty.card";
  ASSERT_TRUE(CreateFile(empty, "# no card\n").ok());
  for (const std::string& bad : {std::string(folder_ / "missing.card"), empty, std::string(folder_ / "."),
                                 std::string(10'000, 'x')}) {
    const CommandResult result = Create({Card("alice"), bad});
    EXPECT_EQ(result.exit_code, kConfiguration);
    EXPECT_THAT(result.err, AllOf(HasSubstr("argument 2: "), HasSubstr(bad.substr(0, 80))));
    EXPECT_FALSE(LoadRoster(path_).ok());
  }
}

// The file as an earlier release has written it.
void SetVersion(const std::string& file, int version, Rule rule) {
  const Roster roster = LoadRoster(file).value();
  RosterParameters parameters = roster.parameters();
  parameters.version = version;
  parameters.rule = rule;
  parameters.majority = false;
  ASSERT_TRUE(ReplaceFile(file, RenderRoster({1, roster.nodes(), parameters})).ok());
}

TEST_F(RosterCommandTest, ANewRosterUsesMembersFirstByDefault) {
  const std::string card = Card("alice");
  ASSERT_EQ(Create({card, "--roster-version", "8"}).exit_code, kOk);
  EXPECT_EQ(LoadRoster(path_)->parameters().rule, Rule::kMembersFirst);
  EXPECT_EQ(LoadRoster(path_)->parameters().version, 8);
  path_ = folder_ / "older.yaml";
  for (const char* version : {"1", "7", "9", "x"}) {
    EXPECT_EQ(Create({card, "--roster-version", version}).exit_code, kUsage);
  }
  path_ = folder_ / "paper.yaml";
  ASSERT_EQ(Create({card, "--rule", "geometric_median"}).exit_code, kOk);
  EXPECT_EQ(LoadRoster(path_)->parameters().rule, Rule::kGeometricMedian);
  EXPECT_EQ(LoadRoster(path_)->parameters().version, 8);
  EXPECT_EQ(Create({card, "--rule", "best"}).exit_code, kUsage);
}

TEST_F(RosterCommandTest, AnUpgradeReplacesOnlyTheDefaultRuleOfAnOlderVersion) {
  const std::string card = Card("alice");
  for (const auto& [version, rule, expected] :
       {std::tuple("1", "duels", Rule::kMembersFirst),
        {"3", "guarded_duels", Rule::kMembersFirst},
        {"1", "geometric_median", Rule::kGeometricMedian},
        {"3", "duels", Rule::kDuels},
        {"7", "guarded_duels", Rule::kGuardedDuels}}) {
    path_ = folder_ / (std::string(version) + rule);
    ASSERT_EQ(Create({card}).exit_code, kOk);
    SetVersion(path_, std::stoi(version), RuleFromName(rule).value());
    const CommandResult upgraded = RunDecentctl({"roster", "upgrade", "--roster", path_});
    EXPECT_EQ(LoadRoster(path_)->parameters().rule, expected);
    EXPECT_EQ(LoadRoster(path_)->parameters().version, 8);
    EXPECT_EQ(upgraded.err.find("--rule members_first") == std::string::npos,
              expected == Rule::kMembersFirst);
  }
}

TEST_F(RosterCommandTest, CreateGivesTheRosterOfJoin) {
  std::vector<std::string> cards;
  for (const char* name : {"alice", "bob", "carol", "dave", "erin"}) {
    cards.push_back(Card(name));
    path_ = folder_ / (std::string(name) + ".yaml");
    ASSERT_EQ(Create(cards).exit_code, kOk);
    const Roster roster = *LoadRoster(path_);
    EXPECT_EQ(roster.parameters().majority, cards.size() >= 3);
    EXPECT_EQ(roster.cluster_id(), FoundRoster(roster.nodes())->cluster_id());
  }
}

TEST_F(RosterCommandTest, MajorityFollowsTheMembersUnlessItWasChosen) {
  const auto majority_after = [&](std::vector<std::string> words) {
    words.insert(words.begin(), "roster");
    words.insert(words.end(), {"--roster", path_});
    const CommandResult result = RunDecentctl(words);
    EXPECT_EQ(result.exit_code, kOk) << result.err;
    return LoadRoster(path_)->parameters().majority;
  };
  const std::string a = Card("alice"), b = Card("bob"), c = Card("carol"), d = Card("dave");
  ASSERT_EQ(Create({a, b}).exit_code, kOk);
  EXPECT_TRUE(majority_after({"add", c}));
  EXPECT_FALSE(majority_after({"remove", "carol"}));

  path_ = folder_ / "chosen.yaml";
  ASSERT_EQ(Create({a, b, c}).exit_code, kOk);
  SetVersion(path_, 7, Rule::kMembersFirst);
  EXPECT_FALSE(majority_after({"add", d}));
  EXPECT_FALSE(majority_after({"upgrade", "--no-majority"}));
  EXPECT_TRUE(majority_after({"upgrade"}));
  EXPECT_EQ(RunDecentctl({"roster", "upgrade", "--roster", path_}).exit_code, kConfiguration);

  path_ = folder_ / "first_version.yaml";
  ASSERT_EQ(Create({a, b, c}).exit_code, kOk);
  SetVersion(path_, 1, Rule::kDuels);
  EXPECT_FALSE(majority_after({"add", d}));
  EXPECT_TRUE(majority_after({"upgrade"}));
}

TEST_F(RosterCommandTest, CreateDoesNotOverwriteAFile) {
  const std::string card = Card("alice");
  ASSERT_EQ(Create({card}).exit_code, kOk);
  const std::string before = *ReadTextFile(path_);
  const CommandResult again = Create({card});
  EXPECT_EQ(again.exit_code, kError);
  EXPECT_THAT(again.err, HasSubstr("decentctl roster add"));
  EXPECT_EQ(*ReadTextFile(path_), before);
}

TEST_F(RosterCommandTest, PrintsThePositionOfADamagedCard) {
  const std::string card = Card("alice");
  const CommandResult cut = Create({card, card.substr(0, card.size() - 20)});
  EXPECT_EQ(cut.exit_code, kConfiguration);
  EXPECT_THAT(cut.err, HasSubstr("argument 2: card: "));
  EXPECT_FALSE(LoadRoster(path_).ok());
  EXPECT_THAT(Create({}).err, HasSubstr("node.card"));
}

TEST_F(RosterCommandTest, NamesKeysAndAddressesAreUnique) {
  const std::string alice = Card("alice");
  for (const std::string& other : {Card("alice"), alice, Card("bob", "alice.example.org:7400")}) {
    const CommandResult result = Create({alice, other});
    EXPECT_EQ(result.exit_code, kConfiguration);
    EXPECT_THAT(result.err, HasSubstr("alice"));
  }
}

TEST_F(RosterCommandTest, AddAndRemoveRaiseTheEpochAndKeepTheParameters) {
  ASSERT_EQ(Create({Card("alice"), Card("bob")}).exit_code, kOk);
  std::string text = *ReadTextFile(path_);
  const std::string from = "absent_after: 2s";
  text.replace(text.find(from), from.size(), "absent_after: 7s");
  ASSERT_TRUE(ReplaceFile(path_, text).ok());
  ASSERT_EQ(RunDecentctl({"roster", "add", "--roster", path_, Card("carol")}).exit_code, kOk);
  EXPECT_EQ(LoadRoster(path_)->epoch(), 2u);
  EXPECT_EQ(LoadRoster(path_)->n(), 3);
  const CommandResult removed =
      RunDecentctl({"roster", "remove", "--roster", path_, "alice", "carol"});
  ASSERT_EQ(removed.exit_code, kOk) << removed.err;
  EXPECT_THAT(removed.out, HasSubstr("warning: "));
  const absl::StatusOr<Roster> roster = LoadRoster(path_);
  EXPECT_EQ(roster->epoch(), 3u);
  ASSERT_EQ(roster->n(), 1);
  EXPECT_EQ(roster->nodes()[0].name, "bob");
  EXPECT_EQ(roster->parameters().absent_after_ms, 7'000u);
}

TEST_F(RosterCommandTest, AnInvalidChangeDoesNotTouchTheFile) {
  ASSERT_EQ(Create({Card("alice")}).exit_code, kOk);
  const std::string before = *ReadTextFile(path_);
  const CommandResult unknown = RunDecentctl({"roster", "remove", "--roster", path_, "bob"});
  EXPECT_EQ(unknown.exit_code, kConfiguration);
  EXPECT_THAT(unknown.err, AllOf(HasSubstr("'bob'"), HasSubstr("alice")));
  const CommandResult last = RunDecentctl({"roster", "remove", "--roster", path_, "alice"});
  EXPECT_EQ(last.exit_code, kConfiguration);
  EXPECT_EQ(*ReadTextFile(path_), before);
  EXPECT_EQ(RunDecentctl({"roster", "remove", "--roster", path_}).exit_code, kUsage);
}

TEST_F(RosterCommandTest, ShowPrintsTextOrJson) {
  ASSERT_EQ(Create({Card("alice")}).exit_code, kOk);
  EXPECT_THAT(RunDecentctl({"roster", "show", "--roster", path_}).out, HasSubstr("alice"));
  const CommandResult json = RunDecentctl({"roster", "show", "--roster", path_, "--json"});
  EXPECT_EQ(nlohmann::json::parse(json.out)["cluster_id"], LoadRoster(path_)->cluster_id().Hex());
  ASSERT_TRUE(ReplaceFile(path_, "version: 1\nepoc: 2\n").ok());
  const CommandResult broken = RunDecentctl({"roster", "show", "--roster", path_});
  EXPECT_EQ(broken.exit_code, kConfiguration);
  EXPECT_THAT(broken.err, AllOf(HasSubstr(path_ + ":2:1: "), HasSubstr("'epoch'")));
}

}  // namespace
}  // namespace decentd
