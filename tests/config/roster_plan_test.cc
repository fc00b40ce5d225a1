#include "node/config/roster_plan.h"

#include <algorithm>
#include <filesystem>
#include <random>

#include "crypto/ed25519_signer.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/config/earlier_rosters.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "tests/config/temporary_folder.h"

namespace decentd {
namespace {

// Three laptops and a public witness.
std::vector<RosterNode> FoundingCards() {
  std::vector<RosterNode> cards;
  for (const char* name : {"alice", "bob", "carol", "hub"}) {
    cards.emplace_back().name = name;
    cards.back().key = NewEd25519Signer()->public_key();
  }
  cards.back().addresses = {"hub.example.org:7400"};
  cards.back().worker = cards.back().evaluator = false;
  return cards;
}

TEST(FoundRoster, IgnoresOrderAndRepetition) {
  std::vector<RosterNode> cards = FoundingCards();
  const Roster roster = *FoundRoster(cards);
  EXPECT_EQ(roster.panel_faulty(Phase::kSheet), 1);
  std::mt19937 random(1);
  for (int i = 0; i < 20; ++i) {
    cards.push_back(RosterNode(cards[random() % cards.size()]));
    std::ranges::shuffle(cards, random);
    EXPECT_EQ(RenderRoster(*FoundRoster(cards)), RenderRoster(roster));
  }
  EXPECT_EQ(RenderRoster(*ParseRoster(RenderRoster(roster), "")), RenderRoster(roster));
  EXPECT_EQ(RenderRoster(*ParseRosterLine(EncodeRosterLine(roster))), RenderRoster(roster));
}

TEST(FoundRoster, RejectsTwoCardsOfAMemberAndACouncilWithoutAnAddress) {
  const std::vector<void (*)(RosterNode&)> changes = {
      [](RosterNode& card) { card.name = "other"; },
      [](RosterNode& card) { card.key = NewEd25519Signer()->public_key(); },
      [](RosterNode& card) { card.addresses = {"a:1"}; },
      [](RosterNode& card) { card.evaluator = false; },
      [](RosterNode& card) { card.owner = "other"; }};
  for (const auto change : changes) {
    std::vector<RosterNode> cards = FoundingCards();
    cards.push_back(RosterNode(cards[0]));
    change(cards.back());
    EXPECT_TRUE(absl::IsInvalidArgument(FoundRoster(cards).status()));
  }
  std::vector<RosterNode> cards = FoundingCards();
  cards.pop_back();
  EXPECT_TRUE(absl::IsInvalidArgument(FoundRoster(cards).status()));
}

TEST(RosterCode, NeedsAllItsDigits) {
  const Digest id = Sha256("roster");
  EXPECT_TRUE(IsRosterCode(" " + RosterCode(id) + ".", id));
  EXPECT_TRUE(IsRosterCode(id.Hex(), id));
  EXPECT_FALSE(IsRosterCode(id.Hex().substr(0, 31), id));
  EXPECT_FALSE(IsRosterCode(RosterCode(Sha256("other")), id));
}

TEST(RosterDifferences, NameEachRule) {
  const Roster before = *FoundRoster(FoundingCards());
  EXPECT_THAT(RosterDifferences(before, before), ::testing::IsEmpty());
  for (const std::string rule :
       {"rule=duels", "min_call_score=11", "majority=false", "criteria=[a, b, c, d, 'e:']",
        "absent_after=9s", "patience_min=9s", "patience_factor=9", "hint_base=9s",
        "longest_lifetime=9h", "rounds_per_sponsor=9", "faulty_workers=0", "faulty_evaluators=0",
        "drop_same_owner=true", "drop_same_family=true", "answer.soft=9s", "sheet.min_hard=9s"}) {
    const absl::StatusOr<Roster> after = WithRules(before, {rule});
    ASSERT_TRUE(after.ok()) << after.status();
    const auto names_it = ::testing::HasSubstr(rule.substr(0, rule.find_first_of(".=")));
    EXPECT_THAT(RosterDifferences(before, *after), ::testing::ElementsAre(names_it));
    EXPECT_THAT(RosterDifferences(*after, before), ::testing::ElementsAre(names_it));
  }
  for (const char* wrong :
       {"rule", "rul=duels", "rule=", "rule.x=1", "criteria.x=1", "=", "answer=1"}) {
    EXPECT_TRUE(absl::IsInvalidArgument(WithRules(before, {wrong}).status())) << wrong;
  }
}

// Also covers fields that a later version adds to the canonical bytes.
TEST(RosterDifferences, NameEachChangeOfTheCanonicalBytes) {
  std::vector<RosterNode> cards = FoundingCards();
  cards[0].owner = cards[0].model_family = "a";
  const Roster before =
      *WithRules(*FoundRoster(cards), {"faulty_workers=1", "faulty_evaluators=1"});
  int valid = 0;
  for (size_t bit = 0; bit < 8 * before.CanonicalBytes().size(); ++bit) {
    std::string bytes = before.CanonicalBytes();
    bytes[bit / 8] = static_cast<char>(bytes[bit / 8] ^ (1 << bit % 8));
    const std::optional<Roster> after = Roster::FromCanonicalBytes(bytes);
    if (!after || after->epoch() != before.epoch()) continue;
    ++valid;
    EXPECT_FALSE(RosterDifferences(before, *after).empty()) << "byte " << bit / 8;
  }
  EXPECT_GT(valid, 1'000);
}

TEST(RosterDifferences, NameChangesThatKeepAllWords) {
  std::vector<RosterNode> cards = FoundingCards();
  const Roster before = *WithRules(*FoundRoster(cards), {"criteria=['a | b', c]"});
  EXPECT_EQ(RosterDifferences(before, *WithRules(before, {"criteria=[a, 'b | c']"})).size(), 1u);
  std::swap(cards[0], cards[1]);
  EXPECT_EQ(RosterDifferences(before, Roster(2, cards, before.parameters())).size(), 1u);
  std::swap(cards[0].name, cards[1].name);
  EXPECT_THAT(RosterDifferences(before, Roster(2, cards, before.parameters())),
              ::testing::Contains(::testing::StartsWith("changes the key of")).Times(2));
}

TEST(RosterDifferences, NameTheOldAndTheNewModel) {
  std::vector<RosterNode> cards = FoundingCards();
  cards[0].model_family = "ollama/old";
  const Roster before = *FoundRoster(cards);
  cards[0].model_family = "ollama/new";
  EXPECT_THAT(RosterDifferences(before, *FoundRoster(cards, 2)),
              ::testing::ElementsAre(::testing::EndsWith(" from ollama/old to ollama/new")));
}

TEST(EarlierRosters, AFailedWriteKeepsTheFileAndTheNextAttemptCompletesIt) {
  TemporaryFolder folder;
  const std::string file = folder / "roster.yaml";
  const std::vector<RosterNode> cards = FoundingCards();
  const Roster old = *FoundRoster(cards), next = *FoundRoster(cards, 2);
  ASSERT_TRUE(CreateFile(file, RenderRoster(old)).ok());
  ASSERT_TRUE(CreateFile(file + ".earlier", "").ok());
  EXPECT_FALSE(AdvanceRosterFile(file, old, next).ok());
  EXPECT_EQ(LoadRoster(file)->epoch(), 1u);
  std::filesystem::remove(file + ".earlier");
  for (int attempt = 0; attempt < 2; ++attempt) {
    ASSERT_TRUE(AdvanceRosterFile(file, old, next).ok());
    // The rest of an interrupted write.
    ASSERT_TRUE(ReplaceFile(file + ".earlier/1.yaml.Ab12Cd", "ver").ok());
    EXPECT_EQ(LoadRoster(file)->epoch(), 2u);
    ASSERT_EQ(EarlierRosterFiles(file).size(), 1u);
    EXPECT_EQ(LoadRoster(EarlierRosterFiles(file)[0])->cluster_id(), old.cluster_id());
  }
}

TEST(EarlierRosters, TheOperatorsTextsRemain) {
  TemporaryFolder folder;
  const std::string file = folder / "roster.yaml";
  const std::vector<RosterNode> cards = FoundingCards();
  const Roster old = *FoundRoster(cards), next = *FoundRoster(cards, 2);
  ASSERT_TRUE(CreateFile(file, "a draft").ok());
  ASSERT_TRUE(AdvanceRosterFile(file, old, next).ok());
  EXPECT_EQ(*ReadTextFile(file + ".replaced"), "a draft");

  EXPECT_FALSE(WriteAddresses(file, cards[0].key, cards[3].addresses).ok());
  EXPECT_FALSE(WriteAddresses(file, cards[3].key, {}).ok());
  ASSERT_TRUE(ReplaceFile(file, EncodeRosterLine(next)).ok());
  ASSERT_TRUE(WriteAddresses(file, cards[0].key, {"a:1"}).ok());
  EXPECT_THAT(LoadRoster(file)->nodes()[0].addresses, ::testing::ElementsAre("a:1"));
  EXPECT_EQ(*ReadTextFile(file + ".replaced"), EncodeRosterLine(next));
}

}  // namespace
}  // namespace decentd
