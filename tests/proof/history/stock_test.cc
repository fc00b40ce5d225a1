#include "node/proof/history/stock.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "tests/proof/history/audited_council.h"

namespace decentd::history {
namespace {

class SavedStock : public ::testing::Test, public AuditedCouncil {
 protected:
  void State(const StatedRetention& retention) {
    kept = retention;
    for (int node = 0; node < 4; ++node) Restart(node, retention.leaves);
  }
  std::string Audited() { return Describe(RunAudit()); }
};

TEST_F(SavedStock, OnlyTheSavedRetentionExplainsALoss) {
  State({.rounds = 2, .leaves = 5}), Save();
  RetainAfter(5000);
  EXPECT_EQ(Audited(), "rounds=3 discarded=1 saved=4");
  State({.rounds = 1}), RetainAfter(0);
  EXPECT_EQ(Audited(), "rounds=3 discarded=1 missing=2:0123 saved=4");
  State({.leaves = 1});
  EXPECT_EQ(Audited(), "rounds=1 pruned=0123 lost_leaves=0123 saved=4");
}

TEST_F(SavedStock, ALossBeforeTheSaveNeedsNoExplanation) {
  State({.rounds = 1, .leaves = 2}), RetainAfter(5000), Settle();
  State({}), Save();
  EXPECT_EQ(Audited(), "rounds=2 pruned=0123 discarded=1 saved=4");
}

TEST_F(SavedStock, AgeCountsByTheAuditorsClock) {
  State({.age_ms = 600'000}), Save(), DeleteProof(1);
  EXPECT_EQ(Audited(), "rounds=3 missing=1:0123 saved=4");
  RetainAfter(601'000);
  EXPECT_EQ(Audited(), "rounds=3 discarded=3 saved=4");
}

TEST_F(SavedStock, ADistantLimitOfBytesExplainsNoLoss) {
  options.all_proofs = true;
  State({.bytes = 1u << 30}), Save(), DeleteProof(1);
  EXPECT_EQ(Audited(), "rounds=3 missing=1:0123 saved=4");
}

TEST_F(SavedStock, AProvedRoundCannotBecomeAbandonedOrUnconfirmed) {
  Decide({.number = 4, .nodes = {0}, .earlier_roster = true}), Save(), DeleteProof(1);
  Change([&](Archive& archive, WriteBatch& out) { archive.AddTombstone(RoundNumber(1), 0, &out); });
  Change(
      [&](Archive&, WriteBatch& out) { out.Delete(keys::OfRound(keys::kBundle, RoundNumber(4))); },
      {0}, true);
  Decide({.number = 5, .nodes = {3}, .record = false});  // invented
  EXPECT_EQ(Audited(), "rounds=4 missing=1:0123,4:0 unconfirmed=5:3 saved=4");
}

TEST_F(SavedStock, ANodeThatHidesItsRetentionStaysBound) {
  Save();
  for (int node = 0; node < 4; ++node) {
    Intercept(node, "retention", [](const std::string&) { return absl::NotFoundError(""); });
  }
  Save(), DeleteProof(1);
  EXPECT_EQ(Audited(), "rounds=3 missing=1:0123 saved=4");
}

TEST_F(SavedStock, RetentionContinuesDuringTheAudit) {
  State({.rounds = 3, .leaves = 5}), Save();
  Intercept(0, "leaves", [&](const std::string& path) {
    Decide({4}), Settle(), RetainAfter(5000);
    return Get(0, path);
  });
  EXPECT_EQ(Audited(), "rounds=3 pruned=0123 discarded=1 saved=4");
}

TEST(SavedStockAfterAbsence, NewerProofsWithPrunedLeavesDisplaceRecoveredRounds) {
  constexpr int64_t kDayMs = 86'400'000;
  AuditedCouncil c;
  c.kept = {.rounds = 2, .leaves = 3};
  for (int node = 0; node < 4; ++node) c.Restart(node, c.kept.leaves);
  c.Save();
  for (const int missed : {4, 5, 6}) c.Decide({missed, {0, 1, 2}}), c.RetainAfter(kDayMs);
  c.Decide({7}), c.Decide({.number = 8, .lifetime_ms = 3'600'000}), c.Settle();
  for (const int missed : {4, 5, 6}) {
    c.Decide({.number = missed, .nodes = {3}, .missed_ms = (7 - missed) * kDayMs});
  }
  c.RetainAfter(5000), c.Settle();
  const AuditReport report = c.RunAudit();
  EXPECT_TRUE(report.missing.empty() && !report.lost_since_saved) << c.Describe(report);
  c.DeleteProof(7), c.DeleteProof(8);
  EXPECT_EQ(c.RunAudit().missing.size(), 2u);
}

TEST_F(SavedStock, AnAcceptedResetExcusesNoRewrittenLog) {
  Save(), RestoreBackup(3);
  options.accepted_resets = NodesOf({3});
  EXPECT_TRUE(RunAudit().Tampered());
  AcceptLostDatabase(3);
  EXPECT_EQ(Audited(), "rounds=3 reset=3 saved=3");
}

TEST_F(SavedStock, EachChangedDigitIsNoticed) {
  const AuditReport report = RunAudit();
  const std::string text = SavedText(report.to_save, report.stocks_to_save);
  EXPECT_EQ(ParseNotes(text).value().size(), report.to_save.notes().size());
  ASSERT_NE(text.find("stock "), text.npos);
  for (size_t at = text.find("stock ") + 6; text[at] != '\n'; ++at) {
    std::string changed = text;
    changed[at] = text[at] == 'A' ? 'B' : 'A';
    EXPECT_FALSE(AppendStocks(changed, options.stocks)) << at;
  }
}

// Rounds have different lifetimes and rosters, and nodes restart or miss rounds.
TEST(SavedStockProperty, RetentionPassesAndADeletionFails) {
  for (unsigned seed = 0; seed < 20; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    const auto below = [&](unsigned limit) { return static_cast<unsigned>(random() % limit); };
    AuditedCouncil c;
    c.options.all_proofs = true;
    c.kept = {below(5), below(2) * 200'000, below(4) == 0 ? 30'000u : 0, below(2) * (2 + below(8))};
    for (int node = 0; node < 4; ++node) c.Restart(node, c.kept.leaves);
    c.Save();
    for (int number = 4; number < 12; ++number) {
      RoundSpec spec{.number = number,
                     .lifetime_ms = 1000 + below(2) * 300'000,
                     .earlier_roster = below(5) == 0};
      if (below(3) == 0) spec.nodes.erase(spec.nodes.begin() + below(4));
      c.Decide(spec);
      c.RetainAfter(below(100'000), spec.nodes);
      c.Restart(static_cast<int>(below(4)), c.kept.leaves);
      if (below(3) != 0) continue;
      const AuditReport report = c.RunAudit();
      ASSERT_TRUE(report.missing.empty() && !report.lost_since_saved) << c.Describe(report);
      if (below(2) == 0) c.Save(report);
    }
    if (c.kept.bytes != 0) continue;  // one proof can exceed so small a limit
    c.RetainAfter(400'000);
    c.Decide({.number = 12, .lifetime_ms = 3'600'000}), c.RetainAfter(0), c.Save();
    for (int number = static_cast<int>(1 + below(12)); number <= 12; ++number)
      c.DeleteProof(number);
    EXPECT_EQ(std::ranges::count(c.RunAudit().missing, c.RoundNumber(12), &AuditedRound::round), 1);
  }
}

}  // namespace
}  // namespace decentd::history
