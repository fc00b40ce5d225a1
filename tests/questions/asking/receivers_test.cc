// Transcripts, the gate, and the receivers after a turn. A letter names a member and its model.
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <random>
#include <string>
#include <type_traits>

#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/after_turn.h"
#include "node/questions/asking/policies/guarded.h"
#include "node/questions/asking/signed_query.h"

namespace decentd {
namespace {

template <class T>
constexpr bool kWritesMembers = requires(T query) { query.members.clear(); };
template <class T>
constexpr bool kWritesMessages = requires(T query) { query.messages.clear(); };
static_assert(kWritesMembers<Query> && !kWritesMembers<NewQuery>);
static_assert(kWritesMessages<Query> && !kWritesMessages<NewQuery>);
static_assert(!std::is_convertible_v<Query, NewQuery>, "a plain query cannot be signed");
static_assert(!std::is_default_constructible_v<Transcript>);
static_assert(!std::is_default_constructible_v<Choice>);

MemberList MembersOfLetters(const std::string& letters) {
  MemberList members;
  for (const char letter : letters)
    members.push_back({{letter}, Concat("model-", std::string{letter})});
  return members;
}

std::string LettersOf(const MemberList& members) { return Join(NamesIn(members), ""); }

Roster CouncilOfLetters(const std::string& letters,
                        RosterParameters rules = NewRosterParameters()) {
  std::vector<RosterNode> nodes;
  for (const WantedMember& member : MembersOfLetters(letters)) {
    RosterNode& node = nodes.emplace_back();
    node.name = member.name;
    node.model_family = *member.model;
    node.key.bytes[0] = member.name[0];
  }
  return {1, nodes, rules};
}

Transcript StoredFor(const std::string& letters, bool chosen = true) {
  return Transcript::Stored({{"user", letters}}, {MembersOfLetters(letters), chosen});
}

// The members that the query reaches, or the code of the refusal.
std::string Reached(const Roster& roster, NewQuery query) {
  const absl::Status status = query.Address(&roster);
  if (IsOutsideLimit(status)) return "limit";
  if (!status.ok()) return absl::StatusCodeToString(status.code());
  return LettersOf(AudienceOf(roster, query).members);
}

TEST(AfterTurn, GivesTheReceiversOfTheSharedCases) {
  using enum SentTurn::Kind;
  const auto cases = nlohmann::json::parse(std::ifstream(AFTER_TURN_FILE));
  ASSERT_FALSE(cases.empty());
  for (const nlohmann::json& one : cases) {
    SCOPED_TRACE(one["about"].get<std::string>());
    std::optional<Audience> after;
    for (const nlohmann::json& turn : one["turns"]) {
      const std::string mark = turn.value("mark", ""), council = turn["council"];
      SentTurn sent{kAnswered,
                    {MembersOfLetters(turn.value("members", council)), turn.contains("members")},
                    mark};
      if (turn["kind"] == "stopped") sent.kind = kStopped;
      if (turn["kind"] == "check") sent.kind = kCheck;
      after = AudienceAfter(after, sent);
    }
    EXPECT_EQ(LettersOf(after->members), one["members"].get<std::string>());
    EXPECT_EQ(after->chosen, one["chosen"].get<bool>());
    EXPECT_EQ(LettersOf(after->checkers), one.value("checkers", ""));
  }
}

TEST(Gate, RefusesAQueryWithoutATranscript) {
  NewQuery query;
  query.EditText() = {{"user", "Why?"}};
  EXPECT_EQ(Reached(CouncilOfLetters("ab"), query), "FAILED_PRECONDITION");
}

TEST(Gate, AConsentEndsWithItsText) {
  const Roster roster = CouncilOfLetters("abc");
  NewQuery query({}, StoredFor("a"));
  query.ChooseAll();
  EXPECT_EQ(Reached(roster, query), "FAILED_PRECONDITION");
  query.Consent(query.choice());
  EXPECT_EQ(Reached(roster, query), "abc");
  Transcript longer = query.TakeText();
  longer.Insert(0, StoredFor("ab"));
  query.SetText(longer);
  EXPECT_EQ(Reached(roster, query), "FAILED_PRECONDITION");
}

TEST(Gate, TheMembersOfACheckReceiveOnlyChecks) {
  const Roster roster = CouncilOfLetters("abc");
  NewQuery query({}, Transcript::Stored({}, {MembersOfLetters("a"), true, MembersOfLetters("b")}));
  EXPECT_EQ(Reached(roster, query), "a");
  query.policy = kCheckModelName;
  ASSERT_TRUE(query.Address(&roster).ok());
  EXPECT_EQ(Join(query.asked(), ""), "ab");
  EXPECT_EQ(query.nonce, kMarkOfOtherMembers);
}

TEST(Gate, AListOfAllMembersMeetsAGuard) {
  const Roster roster = CouncilOfLetters("ab");
  NewQuery query({}, StoredFor("ab"));
  query.policy = kGuardedModelName;
  ASSERT_TRUE(query.Address(&roster).ok());
  EXPECT_TRUE(query.asked().empty());
}

TEST(Gate, ALaterRoundStaysWithTheReceiversOfTheFirst) {
  NewQuery query;
  query.Repeat(CouncilOfLetters("ab"), Query());
  EXPECT_EQ(Reached(CouncilOfLetters("abc"), query), "ab");
  query.Limit(MembersOfLetters("b"));
  query.Become(CouncilOfLetters("ab"), Query());
  EXPECT_EQ(Reached(CouncilOfLetters("ab"), query), "b");
}

TEST(Gate, WithoutARosterOnlyTextForAllPasses) {
  NewQuery query({}, StoredFor("ab", /*chosen=*/false));
  EXPECT_FALSE(query.Address(nullptr).ok());
  query.Consent(Choice::All());
  EXPECT_TRUE(query.Address(nullptr).ok());
  query.Limit(MembersOfLetters("ab"));
  EXPECT_FALSE(query.Address(nullptr).ok());
}

// Sets of members are bit masks here, so this rule shares no code with the gate.
TEST(Gate, ReachesExactlyTheAllowedMembersOfRandomQueries) {
  const auto letters = [](unsigned set) {
    std::string text;
    for (const char letter : {'a', 'b', 'c', 'd'}) {
      if ((set >> (letter - 'a') & 1) != 0) text += letter;
    }
    return text;
  };
  std::mt19937 random(126);
  const auto some = [&] { return static_cast<unsigned>(random() % 15 + 1); };
  int refused = 0;
  for (int i = 0; i < 2'000; ++i) {
    const unsigned council = some();
    const Roster roster = CouncilOfLetters(letters(council));
    unsigned receivers = 15, limit = 15;
    Transcript text = Transcript::OfRequest({{"user", "Why?"}});
    for (unsigned stored = random() % 3; stored > 0; --stored) {
      const unsigned members = some();
      receivers &= members;
      text.Insert(0, StoredFor(letters(members), random() % 2 == 0));
    }
    NewQuery query({}, text);
    const unsigned chosen = random() % 2 == 0 ? some() & council : 0;
    if (chosen != 0) {
      ASSERT_TRUE(query.Choose(&roster, Choice::Of(MembersOfLetters(letters(chosen)))).ok());
    }
    if (random() % 2 == 0) {
      query.Consent(query.choice());
      receivers |= chosen;
    }
    if (random() % 3 == 0) query.Limit(MembersOfLetters(letters(limit = some())));
    const unsigned allowed = council & receivers & limit;
    const unsigned expected = chosen == 0 ? allowed : chosen;
    if (expected != 0 && (expected & ~allowed) == 0) {
      ASSERT_EQ(Reached(roster, query), letters(expected)) << i;
    } else {
      ASSERT_FALSE(query.Address(&roster).ok()) << i;
      ++refused;
    }
  }
  EXPECT_GT(refused, 200);
  EXPECT_LT(refused, 1'500);
}

}  // namespace
}  // namespace decentd
