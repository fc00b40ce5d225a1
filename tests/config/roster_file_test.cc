#include "node/config/roster_file.h"

#include "crypto/ed25519_signer.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::StartsWith;

const std::string kKeyA = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";
const std::string kKeyB = "3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c";

std::string Valid() {
  return Concat(R"(version: 1
epoch: 3
nodes:
  - name: alice
    key: )",
                kKeyA, R"(
    addresses: [alice.example.org:7400, "10.0.0.1:7400"]
    roles: [worker, evaluator]
    owner: Acme Ltd
    family: qwen
  - name: bob
    key: )",
                kKeyB, R"(
    addresses: [bob.example.org:7400]
    roles: [evaluator]
parameters:
  rule: coordinate_median
  criteria: [truth, style]
  answer: {soft: 20s, hard: 1m, min_soft: 500ms, min_hard: 2s}
  sheet: {soft: 10s, hard: 2m, min_soft: 1s, min_hard: 2s}
  absent_after: 3s
  hint_base: 50ms
  longest_lifetime: 1h
  rounds_per_sponsor: 16
  faulty_workers: 0
  drop_same_owner: true
)");
}

std::string Replaced(const std::string& from, const std::string& to) {
  std::string text = Valid();
  const size_t at = text.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return text.replace(at, from.size(), to);
}

std::string FileError(const std::string& text) {
  return MessageOf(ParseRoster(text, "roster.yaml").status());
}

TEST(RosterFile, ParsesAllFields) {
  const absl::StatusOr<Roster> roster = ParseRoster(Valid(), "roster.yaml");
  ASSERT_TRUE(roster.ok()) << roster.status();
  EXPECT_EQ(roster->epoch(), 3u);
  ASSERT_EQ(roster->n(), 2);
  const RosterNode& alice = roster->nodes()[0];
  EXPECT_EQ(alice.name, "alice");
  EXPECT_EQ(alice.key.Hex(), kKeyA);
  EXPECT_EQ(alice.addresses.size(), 2u);
  EXPECT_EQ(alice.owner, "Acme Ltd");
  EXPECT_EQ(alice.model_family, "qwen");
  EXPECT_FALSE(roster->nodes()[1].worker);
  EXPECT_TRUE(roster->nodes()[1].evaluator);
  const RosterParameters& p = roster->parameters();
  EXPECT_EQ(p.rule, Rule::kCoordinateMedian);
  EXPECT_EQ(p.criteria, (std::vector<std::string>{"truth", "style"}));
  EXPECT_EQ(p.answer.soft_ms, 20'000u);
  EXPECT_EQ(p.answer.min_soft_ms, 500u);
  EXPECT_EQ(p.sheet.hard_ms, 120'000u);
  EXPECT_EQ(p.absent_after_ms, 3'000u);
  EXPECT_EQ(p.hint_base_ms, 50u);
  EXPECT_EQ(p.rounds_per_sponsor, 16u);
  EXPECT_EQ(p.faulty_workers, 0);
  EXPECT_EQ(p.faulty_evaluators, -1);
  EXPECT_TRUE(p.drop_same_owner);
  EXPECT_FALSE(p.drop_same_family);
}

TEST(RosterFile, ParsesWhatItRenders) {
  const absl::StatusOr<Roster> roster = ParseRoster(Valid(), "roster.yaml");
  ASSERT_TRUE(roster.ok());
  const absl::StatusOr<Roster> again = ParseRoster(RenderRoster(*roster), "again.yaml");
  ASSERT_TRUE(again.ok()) << again.status();
  EXPECT_EQ(again->cluster_id(), roster->cluster_id());
  EXPECT_EQ(again->CanonicalBytes(), roster->CanonicalBytes());
  EXPECT_EQ(again->nodes()[0].addresses, roster->nodes()[0].addresses);
}

TEST(RosterFile, EveryRuleHasAName) {
  for (Rule rule : {Rule::kGeometricMedian, Rule::kCentredGeometricMedian, Rule::kDuels,
                    Rule::kCoordinateMedian, Rule::kTrimmedMean, Rule::kMedianOfTotals, Rule::kKrum,
                    Rule::kUnsafeMean}) {
    const auto roster = ParseRoster(Replaced("coordinate_median", RuleName(rule)), "r");
    ASSERT_TRUE(roster.ok()) << roster.status();
    EXPECT_EQ(roster->parameters().rule, rule);
  }
}

TEST(RosterFile, NamesTheUnknownKeyAndTheNearestOne) {
  EXPECT_THAT(FileError(Replaced("absent_after", "absent_aftr")),
              AllOf(StartsWith("roster.yaml:15:3: "), HasSubstr("\nroster.yaml:19:3: "),
                    HasSubstr("'parameters.absent_aftr'"), HasSubstr("'absent_after'")));
  EXPECT_THAT(FileError(Replaced("owner: Acme Ltd", "colour: red")),
              AllOf(StartsWith("roster.yaml:8:5: "), HasSubstr("'nodes[0].colour'"),
                    HasSubstr("name, key, addresses, roles, owner, family")));
}

TEST(RosterFile, NamesTheMissingKey) {
  EXPECT_THAT(FileError(Replaced("epoch: 3\n", "")), HasSubstr("'epoch'"));
  EXPECT_THAT(FileError(Replaced("    roles: [evaluator]\n", "")),
              AllOf(StartsWith("roster.yaml:10:5: "), HasSubstr("'nodes[1].roles'")));
  EXPECT_THAT(FileError("version: 1\nepoch: 1\n"),
              AllOf(HasSubstr("'nodes'"), HasSubstr("'parameters'")));
}

TEST(RosterFile, ADurationNeedsItsUnit) {
  EXPECT_THAT(FileError(Replaced("absent_after: 3s", "absent_after: 3")),
              AllOf(StartsWith("roster.yaml:19:17: parameters.absent_after: "), HasSubstr("30s")));
  EXPECT_THAT(FileError(Replaced("soft: 20s", "soft: 20w")), HasSubstr("'w'"));
  EXPECT_THAT(FileError(Replaced("soft: 20s", "soft: [1]")), HasSubstr("parameters.answer.soft"));
}

TEST(RosterFile, ErrorsHaveTheValueAndItsLimits) {
  EXPECT_THAT(FileError(Replaced("epoch: 3", "epoch: three")),
              AllOf(StartsWith("roster.yaml:2:8: epoch: "), HasSubstr("4294967295"),
                    HasSubstr("'three'")));
  EXPECT_THAT(FileError(Replaced("epoch: 3", "epoch: -1")), HasSubstr("'-1'"));
  EXPECT_THAT(FileError(Replaced("epoch: 3", "epoch:")), HasSubstr("epoch"));
  EXPECT_THAT(FileError(Replaced("drop_same_owner: true", "drop_same_owner: maybe")),
              AllOf(HasSubstr("true"), HasSubstr("'maybe'")));
  EXPECT_THAT(FileError(Replaced("criteria: [truth, style]", "criteria: truth")),
              HasSubstr("parameters.criteria"));
  EXPECT_THAT(FileError(Replaced("answer: {soft: 20s, hard: 1m, min_soft: 500ms, min_hard: 2s}",
                                 "answer: 20s")),
              HasSubstr("parameters.answer"));
  EXPECT_THAT(FileError(Replaced("version: 1", "version: 9")), HasSubstr("version"));
}

TEST(RosterFile, SuggestsTheNearestRule) {
  EXPECT_THAT(
      FileError(Replaced("coordinate_median", "coordinate_medan")),
      AllOf(StartsWith("roster.yaml:15:9: "), HasSubstr("'coordinate_median'")));
}

TEST(RosterFile, ErrorsHaveBothLinesOfADuplicate) {
  EXPECT_THAT(FileError(Replaced("name: bob", "name: alice")),
              AllOf(StartsWith("roster.yaml:10:11: "), HasSubstr("alice"), HasSubstr("line 4")));
  EXPECT_THAT(FileError(Replaced(kKeyB, kKeyA)),
              AllOf(StartsWith("roster.yaml:11:10: "), HasSubstr(kKeyA), HasSubstr("line 5")));
  EXPECT_THAT(FileError(Replaced("bob.example.org:7400", "10.0.0.1:7400")),
              AllOf(StartsWith("roster.yaml:12:17: "), HasSubstr("10.0.0.1:7400"),
                    HasSubstr("line 6")));
  EXPECT_THAT(FileError(Replaced("epoch: 3", "epoch: 3\nepoch: 4")),
              AllOf(StartsWith("roster.yaml:3:1: "), HasSubstr("'epoch'"), HasSubstr("line 2")));
}

TEST(RosterFile, ErrorsHaveTheFieldAndItsPosition) {
  EXPECT_THAT(FileError(Replaced(kKeyA, "abc")), HasSubstr("64 hexadecimal digits"));
  EXPECT_THAT(FileError(Replaced("name: bob", "name: Bob!")), HasSubstr("a-z, 0-9"));
  EXPECT_THAT(
      FileError(Replaced("[bob.example.org:7400]", "[bob.example.org]")),
      StartsWith("roster.yaml:12:17: nodes[1].addresses: "));
  EXPECT_THAT(FileError(Replaced("roles: [evaluator]", "roles: [judge]")),
              AllOf(HasSubstr("evaluator"), HasSubstr("'judge'")));
  EXPECT_THAT(FileError(Replaced("roles: [evaluator]", "roles: []")),
              HasSubstr("roles"));
  EXPECT_THAT(FileError(Replaced("roles: [evaluator]", "roles: [evaluator, evaluator]")),
              HasSubstr("evaluator"));
}

TEST(RosterFile, RejectsParametersThatBreakTheProtocol) {
  EXPECT_THAT(FileError(Replaced("soft: 20s, hard: 1m", "soft: 20s, hard: 20s")),
              AllOf(StartsWith("roster.yaml:17:"), HasSubstr("20s")));
  EXPECT_THAT(FileError(Replaced("soft: 20s", "soft: 100ms")), HasSubstr("500ms"));
  EXPECT_THAT(FileError(Replaced("faulty_workers: 0", "faulty_workers: 1")),
              AllOf(StartsWith("roster.yaml:15:3: "), HasSubstr("faulty_workers")));
  EXPECT_THAT(FileError(Replaced("[truth, style]", "[truth, truth]")), HasSubstr("truth"));
  EXPECT_THAT(FileError(Replaced("roles: [worker, evaluator]", "roles: [evaluator]")),
              HasSubstr("worker"));
}

TEST(RosterFile, ReportsAllProblemsInOrder) {
  std::string text = Replaced("rounds_per_sponsor: 16", "rounds_per_sponsor: none");
  text.replace(text.find("epoch: 3"), 8, "epoch: x");
  EXPECT_EQ(Split(FileError(text), '\n').size(), 2u);
  EXPECT_THAT(FileError(text), AllOf(StartsWith("roster.yaml:2:"), HasSubstr("\nroster.yaml:22:")));
}

}  // namespace
}  // namespace decentd
