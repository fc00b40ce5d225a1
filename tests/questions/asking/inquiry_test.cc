// Inquiries as a table of real proofs, without a network.
#include "node/questions/asking/inquiry.h"

#include <gtest/gtest.h>

#include <cctype>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "node/core/candidates.h"
#include "node/core/conclusion.h"
#include "node/core/nonce_marks.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/old_roster.h"
#include "node/questions/asking/signed_query.h"
#include "tests/proof/bundle_maker.h"

namespace decentd {
namespace {

// The outcome of a step.
enum class Fate : uint8_t { kGood, kPoor, kNoSheets, kUnseen, kNoProof, kUnsent };
using enum Fate;

constexpr uint64_t kCallTokens = 10;

testing::BundleOptions OptionsFor(Fate fate) {
  testing::BundleOptions options;
  options.lowest_score = fate == kGood ? 18'000 : 5'000;
  for (int i = 0; i < 4; ++i) options.usage[i] = options.sheet_usage[i] = {kCallTokens, 0, 1, 1};
  if (fate == kNoSheets) options.abstaining_evaluators = {0, 1, 2, 3};
  if (fate == kUnseen) options.abstaining_workers = {0, 1, 2, 3};
  options.detail = kPictureUnseen;
  return options;
}

class InquiryTest : public ::testing::Test {
 protected:
  InquiryRequest RequestFor(const std::string& model) const {
    InquiryRequest request;
    request.SetText(Transcript::OfRequest({{"user", "Why?"}}));
    EXPECT_TRUE(SelectModel(roster(), model, request));
    return request;
  }
  Envelope Signed(const NewQuery& query, const NodeSet& unreachable = {}) const {
    return SignNewQuery(query, cluster_.client(), roster().cluster_id(), std::chrono::minutes(1),
                        &roster(), unreachable)
        .value();
  }
  SharedProof ProofOf(const Step& step, Fate fate) const {
    const testing::BundleMaker maker(cluster_, testing::Share(Signed(step.query)),
                                     OptionsFor(fate));
    return std::make_shared<CheckedBundle>(
        VerifyBundle(EncodeBundle(maker.Make()), &roster()).value());
  }
  const Roster& roster() const { return cluster_.roster(); }

  const testing::TestCluster cluster_{4};
};

void AddPicture(InquiryRequest& request) {
  request.EditText()[0].images.push_back({"image/png", "x"});
}
void AskAboutPicture(InquiryRequest& request) {
  AddPicture(request);
  request.asks_about_picture = true;
}
void MakeGate(InquiryRequest& request) { request.min_score = 15; }

struct Row {
  std::string model;
  std::vector<Fate> fates;
  // Each step: its committee, "?" if judges are optional, and "+" if it has the picture.
  std::string steps;
  int delivered;  // -1: no result
  uint64_t calls;
  std::function<void(InquiryRequest&)> change = [](InquiryRequest&) {};
};

TEST_F(InquiryTest, ARowOfATableKeepsItsMarkAndItsMinimum) {
  for (const auto minimum : {std::optional<ConfidenceLevel>(), {ConfidenceLevel::kHigh}}) {
    NewQuery row = RequestFor("decent");
    row.nonce = NonceOfTableRow(minimum);
    const Query sent = DecodeQuery(Signed(row).body).value();
    EXPECT_TRUE(IsTableRow(sent));
    EXPECT_EQ(MinConfidenceOf(sent), minimum);
  }
}

TEST_F(InquiryTest, StepsResultAndBillFollowFromTheProofs) {
  const std::vector<Row> rows = {
      {"decent", {kPoor}, "0 ", 0, 8},
      {"decent", {kNoSheets}, "0 ", 0, 4},
      {"decent", {kNoProof}, "0 ", -1, 0},
      {"decent-2", {kPoor}, "2 ", 0, 4},
      {"decent-auto", {kGood}, "3? ", 0, 6},
      {"decent-auto", {kPoor, kPoor}, "3? 0 ", 1, 14},
      {"decent-auto", {kNoSheets, kGood}, "3? 0? ", 1, 11},
      {"decent-auto", {kPoor, kNoSheets}, "3? 0 ", 0, 10},
      {"decent-auto", {kPoor, kNoProof}, "3? 0 ", 0, 6},
      {"decent-auto", {kPoor, kUnsent}, "3? 0 ", 0, 6},
      {"decent-auto", {kNoSheets, kNoSheets}, "3? 0? ", 1, 7},
      {"decent-auto", {kNoSheets, kNoProof}, "3? 0? ", -1, 0},
      {"decent-auto", {kPoor}, "0? ", 0, 8, MakeGate},
      {"decent", {kUnseen, kGood}, "0+ 0 ", 1, 8, AddPicture},
      {"decent", {kUnseen, kUnseen}, "0+ 0 ", 1, 0, AddPicture},
      {"decent", {kUnseen}, "0+ ", 0, 0, AskAboutPicture},
      {"decent", {kNoSheets}, "0+ ", 0, 4, AddPicture},
      {"decent-auto", {kPoor, kUnseen}, "3?+ 0+ ", 0, 6, AddPicture},
      {"decent-auto", {kUnseen, kUnseen, kPoor, kGood}, "3?+ 0?+ 3? 0 ", 3, 14, AddPicture}};
  for (const Row& row : rows) {
    SCOPED_TRACE(&row - rows.data());
    InquiryRequest request = RequestFor(row.model);
    row.change(request);
    Inquiry inquiry(request, &roster());
    std::optional<Step> step = inquiry.First();
    std::string steps;
    std::vector<RoundId> sent;
    for (const Fate fate : row.fates) {
      ASSERT_TRUE(step);
      const Query& query = step->query;
      EXPECT_EQ(ModelNameOf(query, roster()), row.model);
      EXPECT_EQ(step->reason.empty(), steps.empty());
      steps += std::to_string(query.committee) + (query.judges_optional ? "?" : "") +
               (query.messages.at(0).images.empty() ? " " : "+ ");
      const SharedProof proof = ProofOf(*std::exchange(step, std::nullopt), fate);
      if (fate != kUnsent) inquiry.Sent(sent.emplace_back(proof->round));
      if (fate != kUnsent && fate != kNoProof) step = inquiry.Next(proof);
    }
    EXPECT_FALSE(step);
    EXPECT_EQ(steps, row.steps);
    const std::optional<InquiryResult> result = inquiry.Result();
    ASSERT_EQ(result.has_value(), row.delivered >= 0);
    if (!result) continue;
    const auto at = [&](int i) {
      return i >= 0 && i < std::ssize(sent) ? std::optional(sent[i]) : std::nullopt;
    };
    EXPECT_EQ(result->proof->round, at(row.delivered));
    EXPECT_EQ(result->earlier_round, at(row.delivered - 1));
    EXPECT_EQ(result->later_round, at(row.delivered + 1));
    EXPECT_EQ(result->bill.total_tokens(), row.calls * kCallTokens);
    if (row.fates.back() == kNoProof) {
      EXPECT_FALSE(result->bill.tokens_known);
    }
  }
}

// A round of four members that call a tool.
struct Calls {
  std::string tools;  // one letter for each member; a capital adds an argument of its own
  std::vector<uint32_t> points;  // of each judge, for all answers; empty: the round fails
  bool partial = false;
};

// The aggregation is real. The signatures belong to another round, because inquiries read none.
SharedProof WithCalls(CheckedBundle proof, const Roster& roster, const Calls& calls) {
  proof.roster = roster;
  proof.answers.clear();
  Sheet entries;
  for (uint16_t i = 0; i < static_cast<uint16_t>(calls.tools.size()); ++i) {
    const char name = static_cast<char>(std::tolower(calls.tools[i]));
    const std::string arguments =
        name == calls.tools[i] ? "{}" : "{\"n\":" + std::to_string(i) + "}";
    const Answer answer{"", "", "stop", {}, {{"", std::string(1, name), arguments}}};
    proof.answers.emplace_back(NodeIndex{i}, Propose{proof.round, Phase::kAnswer, answer});
    entries.entries.push_back({.author = NodeIndex{i}, .scores = {}, .partial = calls.partial});
  }
  AgreedSets sets{proof.round};
  for (const auto& [author, propose] : proof.answers) {
    sets.answers.push_back({author, Digest{}, &std::get<Answer>(propose.payload)});
  }
  std::vector<Sheet> sheets(calls.points.size(), entries);
  for (uint16_t i = 0; i < static_cast<uint16_t>(sheets.size()); ++i) {
    for (SheetEntry& entry : sheets[i].entries) entry.scores.assign(5, 1'000 * calls.points[i]);
    sets.sheets.push_back({NodeIndex{i}, Digest{}, &sheets[i]});
  }
  Conclusion conclusion = Conclude(roster, proof.query, sets);
  proof.verdict = conclusion.verdict;
  proof.input = std::move(conclusion.input);
  proof.aggregate = std::move(conclusion.aggregate);
  proof.reply = std::move(conclusion.reply);
  return std::make_shared<CheckedBundle>(std::move(proof));
}

TEST_F(InquiryTest, ARejectedCallIsAskedOnceMore) {
  const Calls accepted{"aaaa", {17, 17, 17, 0}}, rejected{"aaaa", {17, 17, 0, 0}},
      failed{"aaaa", {}};
  struct CallRow {
    std::string name;
    std::vector<Calls> rounds;
    size_t delivered = 0;
    std::function<void(InquiryRequest&)> change = [](InquiryRequest&) {};
    std::string model = "decent";
  };
  const auto guard = [](InquiryRequest& r) { r.offer.tools[1].guard = Guard::kAllJudges; };
  const auto keep = [](InquiryRequest&) {};
  const std::vector<CallRow> rows = {
      {"accepted", {accepted}},
      {"rejected once", {rejected, accepted}, 1},
      {"rejected twice", {rejected, rejected}, 1},
      {"the repetition fails", {rejected, failed}, 0},
      {"a lone call lacks an approval", {{"AA", {17, 17, 0}}, accepted}, 1},
      {"a lone call is too long", {{"AAAA", {17, 17, 17, 17}, true}}},
      {"no agreement",
       {{"AAAA", {17, 17, 17, 17}}},
       0,
       [](InquiryRequest& r) { r.offer.tools[0].require_agreed = true; }},
      {"a guarded call", {{"bbbb", {17, 17, 0, 0}}}, 0, guard},
      {"a guarded call that lost", {{"aaab", {17, 17, 0, 0}}}, 0, guard},
      {"a guarded tool without a call", {rejected, accepted}, 1, guard},
      {"harm", {rejected}, 0, [](InquiryRequest& r) { r.judge_harm = true; }},
      {"one round", {rejected}, 0, [](InquiryRequest& r) { r.one_round = true; }},
      {"a committee", {rejected, accepted}, 1, keep, "decent-3"},
      {"a policy has asked again", {{"aabb", {17, 17, 0, 0}}, rejected}, 1, keep, "decent-auto"},
      {"equal answers cannot bypass the judges",
       {{"aabb", {17, 17, 0, 0}}, rejected},
       1,
       [](InquiryRequest& r) { r.judges_optional = true; }}};
  for (const CallRow& row : rows) {
    SCOPED_TRACE(row.name);
    InquiryRequest request = RequestFor(row.model);
    request.offer.tools = {{"a", "", ""}, {"b", "", ""}};
    request.cost_limits.max_total_tokens = 1'000;
    row.change(request);
    Inquiry inquiry(request, &roster());
    std::optional<Step> step = inquiry.First();
    std::vector<SharedProof> proofs;
    for (const Calls& calls : row.rounds) {
      ASSERT_TRUE(step);
      EXPECT_EQ(step->query.text().at(0).content, "Why?");
      if (!proofs.empty()) {
        EXPECT_TRUE(step->fixed_committee);
        EXPECT_EQ(step->query.committee, row.model == "decent-3" ? 3U : 0U);
        EXPECT_LT(step->limits.max_total_tokens, 1'000);
        EXPECT_EQ(inquiry.Result().value().proof, proofs[0]) << "if the step cannot be sent";
      }
      CheckedBundle proof = *ProofOf({RequestFor("decent")}, kGood);
      proof.query = step->query;
      proofs.push_back(WithCalls(std::move(proof), roster(), calls));
      step = inquiry.Next(proofs.back());
    }
    EXPECT_FALSE(step);
    EXPECT_EQ(inquiry.Result().value().proof, proofs[row.delivered]);
  }
}

TEST_F(InquiryTest, LaterRoundsStayWithinTheRestOfTheLimits) {
  const std::vector<CostEstimate> estimates = {{0, {80, {}}}, {3, {60, {}}}, {2, {40, {}}}};
  for (const double limit : {140.0, 139.0}) {
    InquiryRequest request = RequestFor("decent-auto");
    request.cost_limits.max_total_tokens = limit;
    Inquiry inquiry(request, &roster());
    Step first = inquiry.First();
    EXPECT_FALSE(first.Afford(estimates, &roster()));
    Step second = inquiry.Next(ProofOf(first, kPoor)).value();
    EXPECT_EQ(second.limits.max_total_tokens, limit - 60);
    EXPECT_EQ(second.Afford(estimates, &roster()).has_value(), limit < 140);
  }
}

TEST_F(InquiryTest, ALimitReducesTheCommitteeUnlessTheClientActsOnTheResult) {
  const std::vector<CostEstimate> estimates = {{0, {80, {}}}, {3, {60, {}}}};
  InquiryRequest request = RequestFor("decent");
  request.cost_limits.max_total_tokens = 70;
  Step step = Inquiry(request, &roster()).First();
  EXPECT_FALSE(step.Afford(estimates, &roster()));
  EXPECT_EQ(step.query.committee, 3U);
  request.offer.tools = {{"pay", "", ""}};
  step = Inquiry(request, &roster()).First();
  EXPECT_EQ(step.Afford(estimates, &roster()).value().limit, "max_total_tokens");
}

TEST_F(InquiryTest, ACommitteeHasNoUnreachableMember) {
  NodeSet down;
  down.Add({3});
  const InquiryRequest request = RequestFor("decent-3");
  for (int i = 0; i < 50; ++i) {
    const RoundId round{Sha256(Signed(request, down).body)};
    EXPECT_FALSE(RosterOf(roster(), round, request).panel(Phase::kAnswer).Has({3}));
  }
}

TEST_F(InquiryTest, AnOlderRosterGetsNoSignedQuestion) {
  for (const int version : {1, 3, 4, 5, 6, 7}) {
    const Roster old(1, roster().nodes(), {.version = version});
    const auto envelope = SignNewQuery(RequestFor("decent"), cluster_.client(), old.cluster_id(),
                                       std::chrono::minutes(1), &old);
    EXPECT_TRUE(IsRosterTooOld(envelope.status())) << version;
  }
}

TEST_F(InquiryTest, InstructionsDoNotHideWhetherTheClientTakesEachWinner) {
  using Minimum = std::optional<ConfidenceLevel>;
  InquiryRequest request = RequestFor("decent");
  request.instruction_bytes = 70'000;
  for (const Minimum minimum : {Minimum(), Minimum(ConfidenceLevel::kRejected)}) {
    request.nonce = NonceWithMinimum(minimum);
    const Query query = DecodeQuery(Signed(request).body).value();
    EXPECT_EQ(DemandOf(query), minimum);
    EXPECT_EQ(InstructionBytes(query), request.instruction_bytes);
  }
}

// Rosters before version 4 lack the field, so their stored queries have the length in the nonce.
TEST(StoredQuery, ItsNonceHasTheLengthOfTheInstructions) {
  Query query;
  for (const std::string_view mark : {kInstructionsMark, kInstructionsAndVetoMark}) {
    query.nonce = std::string(mark) + std::string("\0\0\1\2", 4) + "random..";
    EXPECT_EQ(InstructionBytes(query), 258U);
  }
}

}  // namespace
}  // namespace decentd
