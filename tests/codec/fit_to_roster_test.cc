// Each field that needs a feature survives the codec under its version, and only there.
#include "node/codec/fit_to_roster.h"

#include <gtest/gtest.h>

#include <functional>
#include <utility>
#include <vector>

#include "node/codec/peer_codec.h"
#include "tests/codec/test_cluster.h"

namespace decentd {
namespace {

Roster RosterOfVersion(int version) {
  RosterParameters parameters;
  parameters.criteria = {"right"};
  parameters.version = version;
  return {1, testing::TestCluster(4).roster().nodes(), parameters};
}

Query PlainQuery() {
  Query query;
  query.messages = {{"user", "a"}, {"assistant", "b"}, {"user", "c"}};
  query.offer.tools = {{"pay", "", ""}};
  query.nonce.resize(limits::kNonceBytes);
  query.expiry_unix_ms = 1;
  return query;
}

TEST(Features, FieldsOfQueries) {
  const std::vector<std::pair<Feature, std::function<void(Query&)>>> fields = {
      {Feature::kPictures,
       [](Query& q) {
         q.messages[0].images.push_back({"image/png", "x"});
       }},
      {Feature::kWaitForAll, [](Query& q) { q.wait_for_all = true; }},
      {Feature::kJudgesOptional, [](Query& q) { q.judges_optional = true; }},
      {Feature::kToolPolicy, [](Query& q) { q.offer.tools[0].require_agreed = true; }},
      {Feature::kToolPolicy, [](Query& q) { q.offer.tools[0].prose_arguments = {"memo"}; }},
      {Feature::kToolPolicy, [](Query& q) { q.offer.tools[0].always_judged = true; }},
      {Feature::kOtherTools,
       [](Query& q) {
         q.offer.other_tools.push_back({"ls", "", ""});
       }},
      {Feature::kCacheHints, [](Query& q) { q.messages[0].cache_mark = true; }},
      {Feature::kCacheHints, [](Query& q) { q.sampling.cache_key = "k"; }},
      {Feature::kReasoningEffort, [](Query& q) { q.sampling.reasoning_effort = "low"; }},
      {Feature::kStrictTools, [](Query& q) { q.offer.tools[0].strict = true; }},
      {Feature::kMessagePhases, [](Query& q) { q.messages[1].phase = "commentary"; }},
      {Feature::kQueryOrigin, [](Query& q) { q.policy = "decent-auto"; }},
      {Feature::kQueryOrigin, [](Query& q) { q.instruction_bytes = 1; }}};
  for (const auto& [feature, set] : fields) {
    const FeatureRow& row = RowOf(feature);
    Query sent = PlainQuery();
    set(sent);
    for (const int version : {1, 3, 4}) {
      SCOPED_TRACE(std::string(row.name) + ", version " + std::to_string(version));
      const Roster roster = RosterOfVersion(version);
      const bool allowed = version >= row.since;
      const Query query = DecodeQuery(EncodeBody(sent)).value();
      EXPECT_EQ(FitsRoster(query, roster), allowed);
      EXPECT_EQ(EncodeBody(query), EncodeBody(sent));
    }
  }
}

TEST(Features, FieldsOfProposals) {
  const auto sheet = [](auto change) {
    SheetEntry entry{{0}, {1}};
    change(entry);
    return Sheet{{}, {entry}, "", {}};
  };
  Abstain counted, caused;
  counted.usage.prompt_tokens = 0;
  caused.cause = AbstainCause::kTokenLimit;
  const std::vector<std::pair<Feature, Payload>> payloads = {
      {Feature::kSheetNotes, sheet([](SheetEntry& e) { e.reason = "wrong"; })},
      {Feature::kSheetNotes, sheet([](SheetEntry& e) { e.partial = true; })},
      {Feature::kSheetNotes, sheet([](SheetEntry& e) { e.same_result = true; })},
      {Feature::kClaims, sheet([](SheetEntry& e) { e.claim = "1648"; })},
      {Feature::kClaims, sheet([](SheetEntry& e) { e.overall = 0; })},
      {Feature::kUsageDetails, counted},
      {Feature::kAbstainCause, caused}};
  for (const auto& [feature, payload] : payloads) {
    for (const int version : {1, 3, 4}) {
      SCOPED_TRACE(std::string(RowOf(feature).name) + ", version " + std::to_string(version));
      const Roster roster = RosterOfVersion(version);
      const std::string body = EncodeBody(Propose{{}, Phase::kSheet, payload});
      const std::string fitted =
          EncodeBody(Propose{{}, Phase::kSheet, FittedToRoster(payload, roster)});
      EXPECT_EQ(DecodePropose(roster, body).has_value(), version >= RowOf(feature).since);
      EXPECT_EQ(fitted == body, version >= RowOf(feature).since);
      EXPECT_EQ(EncodeBody(DecodePropose(roster, fitted).value()), fitted);
    }
  }
}

TEST(Features, ValuesOfVersion4AreBounded) {
  const Roster roster = RosterOfVersion(4);
  EXPECT_EQ(Roster::FromCanonicalBytes(roster.CanonicalBytes()).value().parameters().version, 4);
  std::vector<SheetEntry> entries(3, SheetEntry{{0}, {0}});
  entries[0].claim.assign(limits::kMaxClaimBytes + 1, 'x');
  entries[1].overall = limits::kMaxScore + 1;
  entries[2].overall = 1;
  entries[2].declined = true;
  for (const SheetEntry& entry : entries) {
    EXPECT_FALSE(
        DecodePropose(roster, EncodeBody(Propose{{}, Phase::kSheet, Sheet{{}, {entry}, "", {}}})));
  }
  std::vector<Query> queries(3, PlainQuery());
  queries[0].messages[0].phase = "commentary";
  queries[1].messages[1].phase = "analysis";
  queries[2].policy.assign(limits::kMaxModelNameBytes + 1, 'x');
  for (const Query& query : queries) EXPECT_FALSE(DecodeQuery(EncodeBody(query)));
}

}  // namespace
}  // namespace decentd
