#include "node/proof/history/audit.h"

#include <gtest/gtest.h>

#include "tests/proof/history/audited_council.h"

namespace decentd::history {
namespace {

using C = AuditedCouncil;

struct AuditCase {
  const char* name;
  void (*arrange)(C&);
  const char* expected;
};

void CheckAudits(std::initializer_list<AuditCase> cases) {
  for (const AuditCase& one : cases) {
    SCOPED_TRACE(one.name);
    C council;
    one.arrange(council);
    EXPECT_EQ(council.Describe(council.RunAudit()), one.expected);
  }
}

Source Always(const Reply& reply) {
  return [reply](const std::string&) { return reply; };
}
Source Refusal() { return Always(absl::UnavailableError("stopped")); }

// Node 0 changes its pages, and signs them.
void ChangePages(C& c, void (*change)(Page&)) {
  c.Intercept(0, "leaves", [&c, change](const std::string& path) {
    const Note head = ParseNotes(c.Get(0, "/v1/history/checkpoint").value()).value().at(0);
    Page page = Page::Verify(c.Get(0, "/v1/history/leaves").value(), head.checkpoint).value();
    change(page);
    return c.Signed(0, path, page.Encode());
  });
}

TEST(HistoryAudit, NamesWhatItCannotCheck) {
  C council;
  council.Decide({.number = 4, .earlier_roster = true});
  // In place of the round's roster, the auditor trusts one of node 0 alone.
  const std::vector<RosterNode>& nodes = council.options.rosters[0].nodes();
  council.options.rosters[1] = Roster(7, {nodes[0]}, RosterParameters());
  AuditReport report = council.RunAudit();
  EXPECT_EQ(report.of_other_rosters, 1u);
  EXPECT_FALSE(report.HasEnoughLogs());
  EXPECT_EQ(report.thin_epochs, std::set<uint32_t>());
  council.Intercept(0, "", Refusal());
  EXPECT_EQ(council.RunAudit().thin_epochs, std::set<uint32_t>({7}));
  council.Intercept(1, "", Refusal());
  EXPECT_EQ(council.RunAudit().thin_epochs.size(), 2u);
}

TEST(HistoryAudit, TheSavedLogsOfEachRosterMustBeRead) {
  for (const int silent : {0, 1}) {
    C council;
    // The council has grown from node 0 alone.
    council.options.rosters[1] =
        Roster(7, {council.options.rosters[0].nodes()[0]}, RosterParameters());
    council.Save();
    council.Intercept(silent, "", Refusal());
    const AuditReport report = council.RunAudit();
    EXPECT_EQ(report.saved_logs_verified, 3);
    EXPECT_EQ(report.CoversSaved(), silent != 0);
  }
}

TEST(HistoryAudit, AFileNeedsEnoughLogsOfEachRoster) {
  for (const int silent : {0, 1}) {
    C council;
    council.options.rosters[1] =
        Roster(7, {council.options.rosters[0].nodes()[0]}, RosterParameters());
    const Source usual = std::exchange(council.options.sources[silent], Refusal());
    council.options.saved = council.RunAudit().to_save;
    council.options.sources[silent] = usual;
    const AuditReport report = council.RunAudit();
    EXPECT_TRUE(report.CoversSaved());
    EXPECT_EQ(report.saved_too_few, silent == 0);
  }
}

TEST(HistoryAudit, TellsFormerMembersFromStoppedOnes) {
  for (const int staying : {2, 3}) {
    C council;
    council.Save();
    std::vector<RosterNode> nodes = council.options.rosters[0].nodes();
    nodes.resize(staying);
    council.options.rosters = {Roster(7, nodes, RosterParameters())};
    council.Intercept(0, "", Refusal());
    const AuditReport report = council.RunAudit();
    EXPECT_FALSE(report.CoversSaved());
    EXPECT_EQ(report.lost_saved_members, staying == 2);
  }
}

TEST(HistoryAudit, OneLogWithAnUnknownRosterLeavesTheAuditIncomplete) {
  C council;
  council.Decide({.number = 4, .nodes = {2}, .earlier_roster = true});
  EXPECT_TRUE(council.RunAudit().HasEnoughLogs());
  council.options.rosters.pop_back();
  const AuditReport report = council.RunAudit();
  EXPECT_FALSE(report.HasEnoughLogs());
  EXPECT_EQ(report.with_other_rosters.Size(), 1);
  EXPECT_TRUE(report.with_other_rosters.Has({2}));
  EXPECT_FALSE(report.Tampered());
}

TEST(HistoryAudit, ComparesLogsWithCheckpoints) {
  CheckAudits({
      {"honest", [](C&) {}, "rounds=3"},
      {"grown since saving", [](C& c) { c.Save(), c.Decide({4}); }, "rounds=4 saved=4"},
      {"no links", [](C& c) { c.linked = false, c.Decide({4}); }, "rounds=4 unwitnessed=0123"},
      {"pruned", [](C& c) { c.Save(), c.Restart(0, 1); },
       "rounds=3 pruned=0 lost_leaves=0 saved=4"},
      {"a shorter log", [](C& c) { c.RestoreBackup(0); },
       "rounds=3 unread=0 unwitnessed=0 rewritten=0 TAMPERED"},
      {"a fork of equal size",
       [](C& c) {
         c.RestoreBackup(0), c.Decide({4, {0}});
       },
       "rounds=3 unread=0 unwitnessed=0 rewritten=0 TAMPERED"},
      {"a longer fork",
       [](C& c) {
         c.RestoreBackup(0), c.Decide({4, {0}}), c.Decide({5});
       },
       "rounds=4 unread=0 unwitnessed=0 rewritten=0 TAMPERED"},
      {"a fork whose owner is silent",
       [](C& c) {
         c.RestoreBackup(0), c.Decide({4, {0}}), c.Settle(), c.Intercept(0, "", Refusal());
       },
       "rounds=3 unread=0 unwitnessed=0 rewritten=0 0:UNAVAILABLE TAMPERED"},
      {"all operators replace a round",
       [](C& c) {
         c.Save();
         for (int node = 0; node < 4; ++node) c.RestoreBackup(node);
         c.Decide({4}), c.Decide({5});
       },
       "rounds=0 unread=0123 unwitnessed=0123 rewritten=0123 saved=0 TAMPERED UNCOVERED"},
      {"a reset", [](C& c) { c.AcceptLostDatabase(0); }, "rounds=3 reset=0"},
      {"a reset after a fork",
       [](C& c) {
         c.RestoreBackup(0), c.Decide({4, {0}}), c.Settle(), c.AcceptLostDatabase(0);
       },
       "rounds=4 rewritten_before=0 reset=0"},
      {"a reset before saving", [](C& c) { c.AcceptLostDatabase(0), c.Save(); },
       "rounds=3 reset=0 saved=4"},
      {"a reset since saving", [](C& c) { c.Save(), c.AcceptLostDatabase(0); },
       "rounds=3 reset=0 reset_since=0 saved=3 TAMPERED"},
      {"a silent node keeps its saved checkpoint",
       [](C& c) {
         c.Save();
         const Source usual = std::exchange(c.options.sources[0], Refusal());
         c.Save();
         c.options.sources[0] = usual;
       },
       "rounds=3 saved=4"},
      {"too few of the saved logs",
       [](C& c) { c.Save(), c.Intercept(0, "", Refusal()), c.Intercept(1, "leaves", Refusal()); },
       "rounds=3 unread=01 unwitnessed=01 saved=2 0:UNAVAILABLE 1:UNAVAILABLE UNCOVERED"},
  });
}

// Source 0 is faulty. Only its owner's signature can accuse a log.
TEST(HistoryAudit, TrustsNoReply) {
  CheckAudits({
      {"an earlier release",
       [](C& c) { c.Intercept(0, "history", Always(absl::NotFoundError(""))); },
       "rounds=3 unread=0 unwitnessed=0 0:NOT_FOUND"},
      {"no proof of consistency",
       [](C& c) { c.Save(), c.Decide({4}), c.Intercept(0, "consistency", Refusal()); },
       "rounds=4 unread=0 unwitnessed=0 saved=3 0:UNAVAILABLE"},
      {"an unsigned page", [](C& c) { c.Intercept(0, "leaves", Always("page")); },
       "rounds=3 unread=0 unwitnessed=0 0:DATA_LOSS"},
      {"a page of another node",
       [](C& c) {
         c.Intercept(0, "leaves", [&c](const std::string& path) { return c.Get(1, path); });
       },
       "rounds=3 unread=0 unwitnessed=0 0:DATA_LOSS"},
      {"replies of an earlier audit",
       [](C& c) {
         std::vector<Reply> replies;
         c.Intercept(0, "checkpoint?",
                     [&](const std::string& path) { return replies.emplace_back(c.Get(0, path)); });
         c.RunAudit();
         c.Decide({4}), c.Settle();
         c.Intercept(0, "checkpoint?", Always(replies.back()));
         c.Intercept(0, "fresh", Always(replies.front()));
       },
       "rounds=4 unread=0 unwitnessed=0 0:DATA_LOSS"},
      {"a head of node 1 that was fetched before the log grew",
       [](C& c) {
         c.Decide({4});
         c.Intercept(0, "checkpoint?", [&c, early = Reply()](const std::string& path) mutable {
           if (path.find("fresh") == std::string::npos) return early;
           early = c.Get(1, "/v1/history/checkpoint?" + path.substr(path.find("nonce")));
           return c.Get(0, path);
         });
       },
       "rounds=4 unread=0 unwitnessed=0 0:DATA_LOSS"},
      {"it forwards the head of node 1, but no page",
       [](C& c) {
         c.options.sources[0] = c.options.sources[1], c.Intercept(0, "leaves", Refusal());
       },
       "rounds=3 unread=0 unwitnessed=0 0:UNAVAILABLE"},
      {"one log at two addresses counts once",
       [](C& c) {
         c.options.sources[0] = c.options.sources[1];
         c.Decide({.number = 4, .nodes = {1}, .record = false});
       },
       "rounds=3 unread=0 unwitnessed=0 unconfirmed=4:1"},
      {"a stranger",
       [](C& c) {
         c.Intercept(0, "checkpoint?", [](const std::string& path) {
           MemStore store;
           return Historian::Open(store, IdentityOf(9), {}, {})
               .value()
               .Serve("checkpoint", Split(path, '?').at(1), {});
         });
       },
       "rounds=3 unread=0 unwitnessed=0 0:FAILED_PRECONDITION"},
      {"a forged checkpoint of node 1",
       [](C& c) {
         Checkpoint forged = c.RunAudit().logs[1].head;
         forged.root = Sha256("forged");
         c.Intercept(0, "checkpoints", Always(Note::Sign(forged, IdentityOf(0)).Text()));
       },
       "rounds=3"},
      {"a short page", [](C& c) { ChangePages(c, [](Page& page) { page.entries.pop_back(); }); },
       "rounds=3 unread=0 unwitnessed=0 rewritten=0 TAMPERED"},
      {"a replaced leaf",
       [](C& c) {
         ChangePages(c, [](Page& page) { page.entries[3].leaf = SampleLeaf(1).Encode(); });
       },
       "rounds=3 unread=0 unwitnessed=0 rewritten=0 TAMPERED"},
  });
}

TEST(HistoryAudit, ConfirmsRoundsByLeavesOrProofs) {
  CheckAudits({
      {"one leaf with a proof",
       [](C& c) {
         c.Decide({4, {2}});
       },
       "rounds=4"},
      {"an invented leaf", [](C& c) { c.Decide({.number = 4, .nodes = {0}, .record = false}); },
       "rounds=3 unconfirmed=4:0"},
      {"the proof of another round",
       [](C& c) {
         c.Decide({4, {0}}), c.Intercept(0, "bundle", Always(c.ProofOf({1})));
       },
       "rounds=3 unconfirmed=4:0"},
      {"the proof of another verdict",
       [](C& c) {
         c.Decide({4, {0}});
         c.Intercept(0, "bundle", Always(c.ProofOf({.number = 4, .other_verdict = true})));
       },
       "rounds=3 unconfirmed=4:0"},
      {"different verdicts",
       [](C& c) {
         c.Decide({4, {1, 2, 3}});
         c.Decide({.number = 4, .nodes = {0}, .other_verdict = true, .record = false});
       },
       "rounds=4 unconfirmed=4:0 disputed=4:0,4:123 TAMPERED"},
      {"an earlier roster",
       [](C& c) { c.Decide({.number = 4, .nodes = {0}, .earlier_roster = true}); }, "rounds=4"},
      {"an earlier roster that is not trusted",
       [](C& c) {
         c.options.rosters.pop_back();
         c.Decide({.number = 4, .nodes = {0}, .earlier_roster = true});
         c.Decide({.number = 5, .nodes = {0, 1}, .earlier_roster = true});
       },
       "rounds=4 unconfirmed=4:0"},
      {"one query in two rosters", [](C& c) { c.Decide({.number = 3, .earlier_roster = true}); },
       "rounds=4"},
  });
}

TEST(HistoryAudit, TellsMissingProofsFromRetention) {
  CheckAudits({
      {"deleted everywhere", [](C& c) { c.DeleteProof(2); }, "rounds=3 missing=2:0123"},
      {"one node keeps it",
       [](C& c) {
         c.DeleteProof(2, {0, 1, 2});
       },
       "rounds=3"},
      {"retention", [](C& c) { c.Retain(1); }, "rounds=3 discarded=2"},
      {"deleted after retention",
       [](C& c) { c.Decide({4}), c.Settle(), c.Retain(3), c.DeleteProof(3); },
       "rounds=4 discarded=1 missing=3:0123"},
      {"retention skips a round that has not expired",
       [](C& c) {
         c.Decide({.number = 4, .lifetime_ms = 60'000}), c.Decide({5}), c.Decide({6});
         c.Settle(), c.Retain(1);
       },
       "rounds=6 discarded=4"},
      {"deleted behind such a round",
       [](C& c) {
         c.Decide({.number = 4, .lifetime_ms = 60'000}), c.Decide({5}), c.Decide({6});
         c.Settle(), c.Retain(3), c.DeleteProof(6);
       },
       "rounds=6 discarded=3 missing=6:0123"},
      {"retention follows the times of the records, not of the leaves",
       [](C& c) {
         c.Decide({.number = 4, .open_ms = 100}), c.Decide({5});
         c.Settle(), c.Retain(1);
       },
       "rounds=5 discarded=4"},
      {"the watermark hides no record",
       [](C& c) {
         c.Settle(), c.Decide({4}), c.Retain(3), c.DeleteProof(4);
         c.Change([](Archive& archive, WriteBatch& writes) {
           archive.RaiseWatermark(int64_t{1} << 60, &writes);
         });
       },
       "rounds=4 discarded=1 missing=4:0123"},
      {"an abandoned round is older than all records",
       [](C& c) {
         c.Decide({.number = 4, .record = false}), c.Decide({5}), c.Settle(), c.Retain(1);
         c.Change([&](Archive& archive, WriteBatch& writes) {
           archive.AddTombstone(c.RoundNumber(4), 0, &writes);
           archive.RaiseWatermark(1, &writes);
         });
       },
       "rounds=5 discarded=3 uncertified=4:0123"},
      {"each roster has its own retention",
       [](C& c) {
         c.Decide({.number = 4, .earlier_roster = true}), c.Decide({5}), c.Decide({6});
         c.Settle(), c.Retain(1);
       },
       "rounds=6 discarded=4"},
      {"retention runs during the audit",
       [](C& c) {
         c.options.all_proofs = true;
         c.Intercept(3, "leaves", [&c](const std::string& path) {
           Reply page = c.Get(3, path);
           c.Retain(1);
           return page;
         });
       },
       "rounds=3 discarded=2"},
      {"a false claim hides it only without all proofs",
       [](C& c) {
         c.DeleteProof(2);
         ChangePages(c, [](Page& page) { page.entries[3].finished_unix_ms = 1; });
         EXPECT_EQ(c.Describe(c.RunAudit()), "rounds=3");
         c.options.all_proofs = true;
       },
       "rounds=3 missing=2:0123"},
      {"only wrong proofs",
       [](C& c) {
         c.options.all_proofs = true;
         for (int node = 0; node < 4; ++node)
           c.Intercept(node, c.RoundNumber(1).Hex(), Always("x"));
         c.Intercept(0, "bundle", Always("x"));
       },
       "rounds=3 missing=1:0123"},
      {"the only node with a proof stops during the audit",
       [](C& c) {
         c.options.all_proofs = true;
         c.DeleteProof(2, {0, 1, 2}), c.Intercept(3, "bundle", Refusal());
       },
       "rounds=3 unfetched=1 3:UNAVAILABLE"},
      {"an open round",
       [](C& c) {
         c.Decide({.number = 4, .record = false});
         c.Change([&](Archive&, WriteBatch& writes) {
           writes.Put(keys::OfRecord(c.RoundNumber(4), 0), "");
         });
       },
       "rounds=4 uncertified=4:0123"},
      {"an abandoned round",
       [](C& c) {
         c.Decide({.number = 4, .nodes = {0, 1}, .record = false});
         c.Change([&](Archive& archive, WriteBatch& writes) {
           archive.AddTombstone(c.RoundNumber(4), 0, &writes);
         });
       },
       "rounds=4 uncertified=4:01"},
  });
}

TEST(HistoryAudit, RetentionOfManyProofsDuringTheAuditAccusesNoNode) {
  C c;
  for (int number = 10; number < 110; ++number) c.Decide({number});
  c.options.all_proofs = true;
  c.Intercept(3, "leaves", [&c](const std::string& path) {
    Reply page = c.Get(3, path);
    c.Retain(1);
    return page;
  });
  const AuditReport report = c.RunAudit();
  EXPECT_EQ(report.missing.size(), 0u);
  EXPECT_GE(report.discarded + report.unfetched, 102u);
}

TEST(HistoryAudit, StopsAskingForProofsOfInventedRounds) {
  C c;
  for (int number = 10; number < 110; ++number) c.Decide({number, {0}});
  int requests = 0;
  c.Intercept(0, "bundle", [&](const std::string&) { return Concat(++requests); });
  EXPECT_EQ(c.RunAudit().unconfirmed.size(), 100u);
  EXPECT_LT(requests, 100);
  c.Intercept(0, "bundle", [&](const std::string& path) { return c.Get(0, path); });
  EXPECT_EQ(c.Describe(c.RunAudit()), "rounds=103");
}

TEST(HistoryAudit, ReadsSeveralPagesAndRejectsARepeatedOne) {
  C c;
  const auto queue = [](Archive&, WriteBatch& writes) {
    for (const Leaf& leaf : SampleLeaves(0, Page::kMaxLeaves)) {
      writes.Put(keys::OfPart(keys::kQueued, leaf.Id()), leaf.Encode());
    }
  };
  c.Change(queue, {0});
  c.Decide({4, {0}});
  const AuditReport report = c.RunAudit();
  EXPECT_EQ(report.rounds, 4u);
  EXPECT_EQ(report.unconfirmed.size(), Page::kMaxLeaves);
  ChangePages(c, [](Page&) {});
  EXPECT_TRUE(c.RunAudit().logs[0].rewritten);
}

TEST(HistoryAudit, SavesOnlyTheCosignaturesOfMembers) {
  C c;
  const Note head = Note::Sign(c.RunAudit().logs[1].head, IdentityOf(1));
  c.Intercept(0, "checkpoints", Always(head.CosignedBy(IdentityOf(9), 1000).Text()));
  const Note saved = c.RunAudit().to_save.notes().at(head.checkpoint);
  EXPECT_TRUE(saved.WitnessedIn(RosterOfFour()));
  EXPECT_FALSE(saved.cosignatures.contains(KeyOf(9)));
}

}  // namespace
}  // namespace decentd::history
