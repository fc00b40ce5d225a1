// The members' record: the tally of one round, the sums, and the stored tallies.
#include <gtest/gtest.h>

#include <random>

#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/daemon/members_record.h"
#include "node/proof/delivery.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "storage/keyspace.h"
#include "storage/mem_store.h"
#include "tests/proof/members_rounds.h"

namespace decentd::members {
namespace {

using testing::PlannedRound;
using testing::RoundPlan;
using testing::TestCluster;

constexpr int64_t kDay = 86'400'000, kNow = 20'000 * kDay;

TestCluster CouncilOf(int n, Rule rule = Rule::kMembersFirst, int version = 4) {
  return TestCluster(n, 1, [&](auto&, RosterParameters& p) {
    p = NewRosterParameters(rule);
    if (rule == Rule::kMembersFirst) return;
    p.version = version;
    RaiseVersion({}, p);
  });
}

// Three models and a witness, as `decentctl up` creates them.
TestCluster ThreeModels() {
  return TestCluster(4, 1, [](std::vector<RosterNode>& nodes, RosterParameters& p) {
    nodes[3].worker = nodes[3].evaluator = false;
    p = NewRosterParameters();
    p.majority = true;
  });
}

// One letter for each member's answer, '-' for none. Capital letters are calls of the tool "run".
// All judges give the same points.
RoundPlan Plan(const TestCluster& cluster, std::string_view answers,
               const std::vector<uint32_t>& points, int number = 0) {
  RoundPlan plan{cluster.MakeQuery(Concat("Question ", number))};
  plan.has_claims = cluster.roster().Allows(Feature::kClaims);
  for (int node = 0; node < std::ssize(answers); ++node) {
    const std::string letter(answers.substr(node, 1));
    if (letter == "-") continue;
    plan.points[node] = points;
    Answer& answer = plan.answers[node] = {letter, Concat("model-", node), "stop", {}};
    if (letter >= "a") continue;
    answer.tool_calls = {{"", "run", Concat(R"({"what":")", letter, R"("})")}};
    plan.query.offer.tools = {{"run", "", ""}};
  }
  return plan;
}

struct Counted {
  Counted(const TestCluster& cluster, const RoundPlan& plan)
      : proof(VerifyBundle(PlannedRound(cluster, plan).Bytes(), nullptr).value()),
        tally(TallyOf(proof)) {}
  Counted(const Counted&) = delete;

  // One digit for each node, '-' if it has no entry.
  std::string operator[](Count count) const {
    std::string digits(proof.roster.nodes().size(), '-');
    for (const MemberTally& one : tally.members) {
      digits[proof.roster.FindName(one.name)->value] =
          static_cast<char>('0' + Together(one.answer.counts, one.sheet.counts)[count]);
    }
    return digits;
  }

  const CheckedBundle proof;
  const Tally tally;
};

TEST(MembersTally, EqualAnswersAllWinUnderEachRuleAndLot) {
  for (const std::string_view name : RuleNames()) {
    for (const int version : {1, 3, 4}) {
      SCOPED_TRACE(Concat(name, " ", version));
      const TestCluster cluster = CouncilOf(4, *RuleFromName(name), version);
      const Counted round(cluster, Plan(cluster, "aaab", {18, 18, 18, 2}, version));
      EXPECT_EQ(round[kWon], "1110");
      EXPECT_EQ(round[kAlone], "0001");
      EXPECT_EQ(round[kChanged], "0000");
      EXPECT_EQ(round[kObjected], "0000");
      EXPECT_EQ(round[kMissing], "0000");
    }
  }
}

TEST(MembersTally, TheOnlyAuthorOfTheWinnerChangesTheResult) {
  const TestCluster cluster = CouncilOf(4);
  const Counted round(cluster, Plan(cluster, "abbc", {19, 3, 3, 3}));
  EXPECT_EQ(round[kWon], "1000");
  EXPECT_EQ(round[kWonAlone], "1000");
  EXPECT_EQ(round[kChanged], "1000");
}

TEST(MembersTally, AnAnswerWithAVetoIsNoWinWhoeverHasAsked) {
  const TestCluster cluster = ThreeModels();
  RoundPlan plan = Plan(cluster, "aab", {12, 12, 19});
  for (const char* mark : {"", "veto"}) {
    plan.query.nonce.replace(0, std::string_view(mark).size(), mark);
    const Counted round(cluster, plan);
    EXPECT_EQ(round.tally.disposition, Disposition::kOutnumbered);
    EXPECT_EQ(round[kWon], "000-");
    EXPECT_EQ(round[kOutvoted], "001-");
    EXPECT_EQ(round[kCompared], "111-");
    EXPECT_EQ(DeliveryOf(round.proof).refused.has_value(), *mark != '\0');
  }
}

TEST(MembersTally, EachAuthorOfAFinalResultChangesIt) {
  const TestCluster cluster = CouncilOf(4);
  const Counted round(cluster, Plan(cluster, "abbb", {19, 3, 3, 3}));
  EXPECT_EQ(round.tally.disposition, Disposition::kObjection);
  EXPECT_EQ(round[kChanged], "0111");
}

TEST(MembersTally, ASheetAloneCanChangeTheResult) {
  const TestCluster cluster = CouncilOf(4, Rule::kKrum);
  RoundPlan plan = Plan(cluster, "aabb", {});
  // Krum follows one of the two closest sheets: 2 and 3, or else 0 and 1.
  plan.points = {
      {0, {20, 20, 0, 0}}, {1, {19, 19, 0, 0}}, {2, {0, 0, 20, 20}}, {3, {0, 0, 20, 20}}};
  const Counted round(cluster, plan);
  EXPECT_EQ(round[kWon], "0011");
  EXPECT_EQ(round[kObjected], "1100");
  EXPECT_EQ(round[kChanged], "0011");
}

TEST(MembersTally, AWitnessAndAJudgeThatWasNotNeededAreNotMissing) {
  const TestCluster cluster = ThreeModels();
  RoundPlan plan = Plan(cluster, "aaa", {18, 18, 18});
  plan.points.erase(2);
  EXPECT_EQ(Counted(cluster, plan)[kMissing], "001-") << "the level high needs each judge";
  plan.answers[1].model = "model-0";
  EXPECT_EQ(Counted(cluster, plan)[kMissing], "001-") << "a free text needs each judge";
  plan.query.sampling.response_format = R"({"type":"json_object"})";
  const Counted round(cluster, plan);
  EXPECT_EQ(round[kMissing], "000-");
  EXPECT_EQ(round[kNotNeeded], "001-");
  EXPECT_EQ(round[kChanged], "000-");
  plan.query.wait_for_all = true;
  EXPECT_EQ(Counted(cluster, plan)[kMissing], "001-");
}

TEST(MembersTally, TheJudgeOfASilentMemberIsMissingAlthoughTheWinnerIsCertain) {
  const TestCluster cluster = ThreeModels();
  const Counted round(cluster, Plan(cluster, "aa-", {18, 18, 18}));
  EXPECT_EQ(round[kSheets], "110-");
  EXPECT_EQ(round[kNotNeeded], "000-");
  EXPECT_EQ(round.tally.members[2].sheet.counts[kMissing], 1u);
}

TEST(MembersTally, AnAbsentJudgeThatCouldDecideIsMissing) {
  const TestCluster cluster = ThreeModels();
  RoundPlan plan = Plan(cluster, "abc", {});
  plan.points = {{0, {18, 17, 5}}, {1, {16, 18, 5}}};
  EXPECT_EQ(Counted(cluster, plan)[kMissing], "001-");
}

TEST(MembersTally, SilentAndFailingMembersAreMissingAlsoInFailedRounds) {
  const TestCluster cluster = CouncilOf(4);
  EXPECT_EQ(Counted(cluster, Plan(cluster, "aaa-", {18, 18, 18}))[kMissing], "0001");
  RoundPlan plan = Plan(cluster, "aaa-", {});
  plan.failing = {1, 2};
  const Counted round(cluster, plan);
  EXPECT_EQ(round.tally.ending, Tally::Ending::kFailed);
  EXPECT_EQ(round[kMissing], "0111");
  EXPECT_EQ(round[kAnswers], "0000");
  EXPECT_EQ(round[kDecided], "0000");
}

TEST(MembersTally, OnlyTheCommitteeTakesPartAndEqualAnswersNeedNoJudges) {
  const TestCluster cluster = CouncilOf(4);
  RoundPlan plan = Plan(cluster, "aaaa", {});
  plan.query.committee = 3;
  plan.query.judges_optional = true;
  const Counted round(cluster, plan);
  ASSERT_TRUE(round.proof.verdict.unjudged());
  EXPECT_EQ(std::ranges::count(round[kWon], '1'), 3);
  for (const Count count : {kMissing, kSheets, kChanged}) {
    EXPECT_EQ(std::ranges::count(round[count], '0'), 3);
  }
}

TEST(MembersTally, TheOnlyObjectionToAGuardedCallChangesTheDelivery) {
  const TestCluster cluster = CouncilOf(4);
  RoundPlan plan = Plan(cluster, "AAAA", {18, 18, 18, 18});
  plan.query.offer.tools[0].guard = Guard::kAllJudges;
  EXPECT_EQ(Counted(cluster, plan)[kChanged], "0000");
  EXPECT_EQ(Counted(cluster, plan)[kWon], "1111");
  plan.points[2] = {18, 0, 18, 18};  // the objection needs the judge and the answer
  EXPECT_EQ(Counted(cluster, plan)[kChanged], "0110");
  plan.points[2] = {0, 0, 0, 0};
  const Counted held(cluster, plan);
  EXPECT_EQ(held[kObjected], "0010");
  EXPECT_EQ(held[kChanged], "0010");
  EXPECT_EQ(held[kWon], "0000");
  plan.points.erase(2);
  EXPECT_EQ(Counted(cluster, plan)[kMissing], "0010");
  EXPECT_EQ(Counted(cluster, plan)[kChanged], "0010");
  plan.query.offer.tools[0].guard = Guard::kNone;
  plan.points[2] = {0, 0, 0, 0};
  EXPECT_EQ(Counted(cluster, plan)[kObjected], "0010");
  EXPECT_EQ(Counted(cluster, plan)[kChanged], "0000");
}

TEST(MembersTally, AJudgementHasOnlySheets) {
  const TestCluster cluster = CouncilOf(4);
  RoundPlan plan = Plan(cluster, "aaaa", {18});
  plan.query.candidates = {{"given", "", "", {}}};
  plan.points[1] = {2};
  const Counted round(cluster, plan);
  EXPECT_EQ(round[kAnswers], "0000");
  EXPECT_EQ(round[kMissing], "0000");
  EXPECT_EQ(round[kObjected], "0100");
  EXPECT_EQ(round[kChanged], "0000");
  plan.query.judge_harm = true;
  EXPECT_EQ(Counted(cluster, plan)[kChanged], "0100");
}

TEST(MembersTally, ASecondPassCountsOnlyIfTheReplyWouldDiffer) {
  const TestCluster cluster = CouncilOf(4);
  RoundPlan plan = Plan(cluster, "abcd", {19, 9, 8, 7, 19});
  plan.query.messages.push_back({"user", "The drafts."});
  plan.query.parent = Parent{testing::TestRound("first"), "the first winner"};
  const Counted stays(cluster, plan);
  EXPECT_EQ(stays[kRounds], "1111");
  EXPECT_EQ(stays[kAnswers], "0000");
  EXPECT_EQ(stays[kChanged], "0000");
  for (auto& [judge, points] : plan.points) points.back() = 10;
  EXPECT_EQ(Counted(cluster, plan)[kChanged], "1000");
}

TEST(MembersTally, TheAnswersOfACheckHaveTheirOwnCounts) {
  const TestCluster cluster = CouncilOf(4);
  RoundPlan plan = Plan(cluster, "aab-", {18, 18, 2, 0, 2});
  EXPECT_EQ(Counted(cluster, plan)[kCheckAnswers], "0000");
  plan.query.messages.push_back({"user", std::string(kLastMessageOfCheck)});
  plan.query.parent = Parent{.round = {}, .winner = "b", .shared = true};
  plan.query.policy = kCheckModelName;
  const Counted check(cluster, plan);
  EXPECT_EQ(check[kCheckAnswers], "1110");
  EXPECT_EQ(check[kCheckWon], "1100");
  EXPECT_EQ(check[kCheckAlone], "0010");
  for (const Count count : {kAnswers, kWon, kAlone, kSheets}) EXPECT_EQ(check[count], "0000");
  EXPECT_EQ(DecodeTally(EncodeTally(check.tally)), check.tally);
}

TEST(MembersTally, RandomRoundsKeepTheInvariants) {
  std::set<std::string> seen;
  for (uint32_t seed = 0; seed < 300; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    const auto below = [&](size_t end) { return static_cast<uint32_t>(random() % end); };
    const int n = 1 + static_cast<int>(below(7));
    const Rule rule = *RuleFromName(RuleNames()[below(RuleNames().size())]);
    const TestCluster cluster = CouncilOf(n, rule, std::array{1, 3, 4}[below(3)]);
    const std::string_view letters = below(2) == 0 ? "aaaabbc-" : "AAAABBa-";
    std::string answers;
    for (int i = 0; i < n; ++i) answers += letters[below(letters.size())];
    RoundPlan plan = Plan(cluster, answers, std::vector<uint32_t>(n));
    bool has_objection = false;  // one judge can then decide about the veto
    for (auto& [judge, points] : plan.points) {
      for (uint32_t& one : points) one = below(8) == 0 ? below(10) : 15 + below(6);
      has_objection |= std::ranges::min(points) < 10;
    }
    if (below(4) == 0) plan.failing = {static_cast<int>(below(n))};
    if (below(4) == 0) plan.query.committee = 3;
    plan.query.judges_optional = cluster.roster().Allows(Feature::kJudgesOptional) && below(3) == 0;
    for (Tool& tool : plan.query.offer.tools) {
      if (cluster.roster().Allows(Feature::kGuard)) tool.guard = static_cast<Guard>(below(3));
    }

    const Counted round(cluster, plan);
    const std::string bytes = EncodeTally(round.tally);
    EXPECT_EQ(DecodeTally(bytes), round.tally);
    EXPECT_FALSE(DecodeTally(bytes.substr(0, below(bytes.size()))));
    if (!round.proof.aggregate) continue;
    const bool withheld = DeliveryOf(round.proof).ending == Delivery::Ending::kWithheld ||
                          VetoOf(round.proof) != Veto::kNone;
    EXPECT_EQ(IsWithheld(round.tally.disposition), withheld);
    const char winner =
        answers[round.proof.input->answers[round.proof.aggregate->ranking[0]].author.value];
    const bool calls = answers.find_first_of("AB") != std::string::npos;
    std::string usable;
    for (int i = 0; i < n; ++i) usable += round[kAnswers][i] == '1' ? answers[i] : '-';
    const bool unanimous = usable.find_first_not_of({winner, '-'}) == std::string::npos;
    for (int i = 0; i < n; ++i) {
      const auto is = [&](Count count) { return round[count][i] == '1'; };
      const auto authors = std::ranges::count(usable, answers[i]);
      EXPECT_EQ(is(kWon), usable[i] == winner && !withheld);
      EXPECT_EQ(is(kAlone), is(kAnswers) && authors == 1 && !unanimous);
      if (usable[i] == winner && authors == 1) {
        EXPECT_TRUE(is(kChanged));
      } else if (!calls &&
                 (!(is(kAnswers) || is(kSheets)) ||
                  (unanimous && !has_objection && round.proof.verdict.sheet_count != 1))) {
        EXPECT_FALSE(is(kChanged));
      }
      seen.insert(Concat(+is(kWon), +is(kChanged)));
    }
  }
  EXPECT_EQ(seen.size(), 4u);
}

class MembersSums : public ::testing::Test {
 protected:
  // Only node 0 differs between the rounds. An empty model: the part is missing.
  void AddRound(std::string_view answers, std::string_view judges, uint64_t cost = 1,
                int64_t unix_ms = kNow) {
    const auto part = [](std::string_view model, uint64_t micro_usd) {
      Part out{model};
      out.counts[kRounds] = 1;
      out.counts[model.empty() ? kMissing : kPricedCalls] = 1;
      out.counts[kCostMicroUsd] = model.empty() ? 0 : micro_usd;
      return out;
    };
    table_.AddRound(unix_ms, {},
                    {Tally::Ending::kDecided,
                     {{"node-0", part(answers, cost), part(judges, cost)},
                      {"node-1", part("steady", 1), part("steady", 1)}}});
  }
  Json Reply() const { return table_.ToJson(CouncilOf(4).roster()); }
  // "model rounds missing current" of each row.
  std::vector<std::string> Rows() const {
    std::vector<std::string> rows;
    const Json reply = Reply();
    for (const Json& row : reply["data"]) {
      rows.push_back(Concat(Dump(row["model"]), " ", Dump(row["rounds"]), " ", Dump(row["missing"]),
                            row["current"] == true ? " current" : ""));
    }
    return rows;
  }

  Table table_{kNow};
};

TEST_F(MembersSums, EachModelHasARowWithItsMissingRounds) {
  for (const char* model : {"", "old", "", "new", ""}) AddRound(model, model);
  EXPECT_EQ(Rows(), (std::vector<std::string>{R"("new" 2 1 current)", R"("steady" 5 0 current)",
                                              R"("old" 3 2)"}));
}

TEST_F(MembersSums, ASeparateJudgeModelHasItsOwnRow) {
  AddRound("large", "small");
  AddRound("large", "");
  EXPECT_EQ(Rows(), (std::vector<std::string>{R"("large" 2 0 current)", R"("small" 2 1 current)",
                                              R"("steady" 2 0 current)"}));
}

TEST_F(MembersSums, AFaultyMemberAffectsOnlyItsOwnRows) {
  for (int i = 0; i < 10'000; ++i) AddRound(Concat("m", i), Concat("m", i), kMaxCount);
  const Json rows = Reply()["data"];
  ASSERT_EQ(rows.size(), kMaxModels + 2);
  EXPECT_EQ(rows[0]["model"], "m9999");
  EXPECT_EQ(rows.back()["other_models"], true);
  EXPECT_EQ(rows.back()["rounds"], 10'000 - kMaxModels);
  EXPECT_EQ(rows.back()["cost_usd"], static_cast<double>(kMaxCount) / 1e6);
  EXPECT_EQ(rows[1]["cost_usd"], 0.02);
}

TEST_F(MembersSums, CostsByDayCoverThirtyDays) {
  for (const int64_t age : {kDays, kDays - 1, kDays - 1}) AddRound("m", "m", 5, kNow - age * kDay);
  const Json days = Reply()["days"];
  ASSERT_EQ(days.size(), 2u);
  EXPECT_EQ(days[0]["day_unix_ms"], kNow - (kDays - 1) * kDay);
  EXPECT_EQ(days[0]["cost_usd"], 20e-6);
}

TEST_F(MembersSums, ImplausibleUsageIsUnknown) {
  const TestCluster cluster = ThreeModels();
  RoundPlan plan = Plan(cluster, "aaa", {18, 18, 18});
  plan.answers[0].usage = {100, 20, 3000, 1500};
  plan.answers[1].usage = {~uint64_t{0}, ~uint64_t{0}, ~uint64_t{0}, ~uint64_t{0}};
  plan.sheet_usage = {7, 2, 500, 40};
  table_.AddRound(kNow, {}, Counted(cluster, plan).tally);
  const auto usage = [&](size_t row) {
    std::string text;
    for (const char* field : {"prompt_tokens", "completion_tokens", "cost_usd", "unpriced_calls",
                              "mean_answer_ms", "mean_sheet_ms"}) {
      Append(text, Dump(Reply()["data"][row][field]), " ");
    }
    return text;
  };
  EXPECT_EQ(usage(0), "107 22 0.0035 0 1500 40 ");
  EXPECT_EQ(usage(1), "7 2 0.0005 1 null 40 ");
}

class MembersStore : public ::testing::Test {
 protected:
  RoundId AddRecord(int64_t unix_ms, const std::string& prefix = "") {
    const RoundPlan plan = Plan(cluster_, "aab", {18, 18, 2}, ++rounds_);
    Keyspace keyspace(store_, prefix);
    store::v1::RoundSummary summary;
    summary.set_finished_unix_ms(unix_ms);
    WriteBatch writes;
    Archive::Open(keyspace)->AddRecord(RoundOf(plan), summary, 0,
                                       PlannedRound(cluster_, plan).Bytes(), &writes);
    EXPECT_TRUE(keyspace.WriteSynced(writes).ok());
    return RoundOf(plan);
  }
  void Put(std::string key, std::string value) {
    WriteBatch writes;
    writes.Put(std::move(key), std::move(value));
    ASSERT_TRUE(store_.WriteSynced(writes).ok());
  }
  // "rounds uncounted unreadable". Without patience, only stored tallies count.
  std::string Read(std::chrono::milliseconds patience = {}) {
    Json reply = ReadTable(store_, kNow, patience).value().ToJson(cluster_.roster());
    EXPECT_EQ(reply["complete"], reply["uncounted"] == 0);
    return Concat(Dump(reply["rounds"]), " ", Dump(reply["uncounted"]), " ",
                  Dump(reply["unreadable"]));
  }
  bool StoreAll() {
    Cursors from_the_start;
    return StoreTallies(store_, from_the_start).ok();
  }
  std::vector<std::string> TallyKeys() const {
    std::vector<std::string> found;
    const auto note = [&](std::string_view key, std::string_view) {
      found.emplace_back(key);
      return true;
    };
    EXPECT_TRUE(store_.Scan(keys::kTally, PrefixEnd(keys::kTally), false, note).ok());
    return found;
  }

  const TestCluster cluster_ = ThreeModels();
  MemStore store_;
  int rounds_ = 0;
};

TEST_F(MembersStore, RoundsOfAllRostersCountWithAndWithoutStoredTallies) {
  WriteBatch seat;
  seat_table::Put({cluster_.roster(), seat_table::KeyspaceOf(1)}, &seat);
  ASSERT_TRUE(store_.WriteSynced(seat).ok());
  AddRecord(1);
  AddRecord(2, seat_table::KeyspaceOf(1));
  EXPECT_EQ(Read(), "0 2 0");
  store_.FailNextWrites(absl::ResourceExhaustedError("full"));
  Cursors cursors;
  EXPECT_FALSE(StoreTallies(store_, cursors).ok());
  EXPECT_EQ(Read(std::chrono::hours(1)), "2 0 0");
  EXPECT_TRUE(StoreTallies(store_, cursors).ok());
  EXPECT_EQ(Read(), "2 0 0");
  const uint64_t writes = store_.writes();
  EXPECT_TRUE(StoreAll());
  EXPECT_EQ(store_.writes(), writes);
}

TEST_F(MembersStore, DiscardedRoundsStopCountingImmediately) {
  for (const int64_t unix_ms : {1, 2, 3}) AddRecord(unix_ms);
  EXPECT_TRUE(StoreAll());
  WriteBatch writes;
  Archive::Open(store_)->Retain({.rounds = 1}, 10, &writes);
  ASSERT_TRUE(store_.WriteSynced(writes).ok());
  EXPECT_EQ(Read(), "1 0 0");
  EXPECT_TRUE(StoreAll());
  EXPECT_EQ(TallyKeys().size(), 1u);
}

TEST_F(MembersStore, AnotherVersionIsCountedAgainAndADamagedProofIsReported) {
  AddRecord(1);
  Put(keys::OfRound(keys::kBundle, AddRecord(2)), "damaged");
  EXPECT_TRUE(StoreAll());
  EXPECT_EQ(Read(), "1 0 1");
  std::string tally = store_.Get(TallyKeys().front()).value();
  ++tally.front();
  Put(TallyKeys().front(), tally);
  EXPECT_EQ(Read(), "0 1 1");
  EXPECT_TRUE(StoreAll());
  EXPECT_EQ(Read(), "1 0 1");
}

TEST_F(MembersStore, EachRoundOfSeveralPagesCountsOnce) {
  const RoundId round = AddRecord(1);
  EXPECT_TRUE(StoreAll());
  const std::string tally = store_.Get(TallyKeys().front()).value();
  const std::string origin = store_.Get(keys::ByTime(1, round, keys::kOrigin)).value();
  for (int64_t unix_ms = 2; unix_ms <= 2100; ++unix_ms) {
    const std::string key = keys::ByTime(unix_ms, round);
    if (unix_ms % 100 != 0) Put(key, "");
    Put(keys::ByTime(unix_ms, round, keys::kOrigin), origin);
    if (unix_ms % 100 != 1) Put(Concat(keys::kTally, key.substr(keys::kByTime.size())), tally);
  }
  EXPECT_EQ(Read(), "2059 20 0");
  EXPECT_TRUE(StoreAll());
  EXPECT_EQ(Read(), "2079 0 0");
  EXPECT_EQ(TallyKeys().size(), 2079u);
}

}  // namespace
}  // namespace decentd::members
