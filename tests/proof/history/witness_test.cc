// Node 0 witnesses the log of node 1, and forwards bulletins.
#include "node/proof/history/witness.h"

#include <gtest/gtest.h>

#include "node/proof/history/bulletin_relay.h"
#include "storage/mem_store.h"
#include "tests/proof/history/samples.h"

namespace decentd::history {
namespace {

// A checkpoint of node 1, as in "a5". The logs a and b share only their first two leaves. A capital
// letter has a later origin.
struct Shown {
  explicit Shown(std::string_view name) {
    const char log = static_cast<char>(name[0] | 0x20);
    for (int i = 0; i < name[1] - '0'; ++i) tree.Append(i < 2 ? Concat(i) : Concat(i) + log);
    checkpoint = {{KeyOf(1), name[0] == log ? 1u : 2u}, tree.frontier.size, tree.frontier.Root()};
  }
  TreeInMemory tree;
  Checkpoint checkpoint;
};

struct Showing {
  const char* name;
  int author = 1, signer = 1;
  bool proofs = true;
};

absl::Status ShowTo(Witness& witness, const Showing& showing) {
  const Shown shown(showing.name);
  Bulletin bulletin{.notes = {Note::Sign(shown.checkpoint, IdentityOf(showing.signer))}};
  for (uint64_t from = 0; showing.proofs && from < shown.checkpoint.size; ++from) {
    bulletin.proofs[from] = ConsistencyProof(shown.tree.subtrees(), from, shown.checkpoint.size);
  }
  BulletinRelay relay;
  relay.Publish(bulletin, RosterOfFour(), IdentityOf(showing.author), 1000);
  return witness.Observe(relay, RosterOfFour(), 1000);
}

// The cosigned checkpoint, then the last one of an earlier log, and those that conflict.
std::string HeldBy(const Witness& witness) {
  if (!witness.held().contains(KeyOf(1))) return "";
  const auto name = [](const Note& note) {
    EXPECT_TRUE(Book().Add(note));
    for (const char* log : {"a", "b", "A", "B"}) {
      std::string candidate = Concat(log, note.checkpoint.size);
      if (Shown(candidate).checkpoint == note.checkpoint) return candidate;
    }
    return std::string("unknown");
  };
  const Witness::Held& held = witness.held().at(KeyOf(1));
  EXPECT_TRUE(held.newest.cosignatures.contains(KeyOf(0)));
  std::string text = name(held.newest);
  for (const Note& note : held.earlier) text += " after " + name(note);
  for (const Note& note : held.conflict) text += " !" + name(note);
  return text;
}

TEST(HistoryWitness, CosignsOnlyWhatExtendsItsLastCheckpoint) {
  const std::pair<std::vector<Showing>, const char*> cases[] = {
      {{{"a3"}}, "a3"},
      {{{"a0"}, {"a3"}, {"a7"}}, "a7"},
      {{{"a2"}, {"b5"}}, "b5"},
      {{{"a3"}, {"b5"}}, "a3"},
      {{{"a5"}, {"a3"}}, "a5"},
      {{{"a3"}, {.name = "a5", .proofs = false}}, "a3"},
      {{{.name = "a3", .signer = 2}}, ""},
      {{{"a3"}, {.name = "a5", .signer = 2}}, "a3"},
      {{{.name = "a3", .author = 2}}, ""},
      {{{"a3"}, {"b3"}}, "a3 !a3 !b3"},
      {{{"a3"}, {.name = "b3", .author = 2}}, "a3 !a3 !b3"},
      {{{"a3"}, {.name = "b3", .author = 2, .signer = 2}}, "a3"},
      {{{"a3"}, {"b3"}, {"a5"}, {"b5"}}, "a5 !a3 !b3"},
      {{{"a5"}, {"B3"}}, "B3 after a5"},
      {{{"a3"}, {"b3"}, {"B4"}}, "B4 after a3 !a3 !b3"},
      {{{"a3"}, {"b3"}, {"B4"}, {"A4"}}, "B4 after a3 !B4 !A4"},
      {{{"a5"}, {"B3"}, {"a7"}, {"B4"}}, "B4 after a5"},
      {{{"a5"}, {.name = "B3", .signer = 2}}, "a5"},
  };
  for (const auto& [showings, expected] : cases) {
    for (const bool restarts : {false, true}) {
      MemStore store;
      Witness witness = Witness::Open(store, IdentityOf(0)).value();
      for (const Showing& showing : showings) {
        ASSERT_TRUE(ShowTo(witness, showing).ok());
        if (restarts) witness = Witness::Open(store, IdentityOf(0)).value();
      }
      EXPECT_EQ(HeldBy(witness), expected) << "after " << showings.back().name;
    }
  }
}

TEST(HistoryWitness, CosignsOnlyAfterADurableWrite) {
  MemStore store;
  Witness witness = Witness::Open(store, IdentityOf(0)).value();
  store.FailNextWrites(absl::ResourceExhaustedError("full"));
  EXPECT_TRUE(absl::IsResourceExhausted(ShowTo(witness, {"a3"})));
  EXPECT_EQ(HeldBy(witness), "");
  ASSERT_TRUE(ShowTo(witness, {"a3"}).ok());
  ASSERT_TRUE(ShowTo(witness, {"a3"}).ok());
  EXPECT_EQ(HeldBy(witness), "a3");
  EXPECT_EQ(store.writes(), 1u);
}

class HistoryRelay : public ::testing::Test {
 protected:
  static Bulletin Of(int author, int64_t unix_ms, const std::vector<int>& linked,
                     size_t hashes = 0) {
    BulletinRelay own;
    own.Publish({.linked = NodesOf(linked), .proofs = {{1, Hashes(hashes)}}}, RosterOfFour(),
                IdentityOf(author), unix_ms);
    return own.kept().at(IndexOf(author)).bulletin;
  }
  // "1>3" if the bulletin of node 1 is sent to node 3.
  std::string Flushed(int64_t pause_ms = 10'000, int full_link = -1) {
    std::vector<std::string> sent;
    relay.Flush(IndexOf(0), NodesOf({1, 2, 3}), now_ms += pause_ms,
                [&](NodeIndex peer, const std::string& bytes) {
                  if (peer.value == full_link) return false;
                  const NodeIndex author = Bulletin::Read(bytes, RosterOfFour()).value().author;
                  sent.push_back(Concat(author.value, ">", peer.value));
                  return true;
                });
    return Join(sent, " ");
  }

  BulletinRelay relay;
  int64_t now_ms = 0;
};

TEST_F(HistoryRelay, SendsEachChangeOnceOnEachLink) {
  const Bulletin own{.linked = NodesOf({1, 2, 3})};
  relay.Publish(own, RosterOfFour(), IdentityOf(0), 1000);
  EXPECT_EQ(Flushed(10'000, /*full_link=*/2), "0>1 0>3");
  EXPECT_EQ(Flushed(), "0>2");
  relay.Publish(own, RosterOfFour(), IdentityOf(0), 2000);
  EXPECT_EQ(Flushed(), "");
  relay.OnLink(IndexOf(3));
  EXPECT_EQ(Flushed(), "0>3");
}

TEST_F(HistoryRelay, SendsANewProofButNotTheRemovalOfOne) {
  const auto after = [&](const Bulletin& own) {
    relay.Publish(own, RosterOfFour(), IdentityOf(0), now_ms);
    return Flushed();
  };
  EXPECT_NE(after({.proofs = {{1, Hashes(1)}}}), "");
  EXPECT_EQ(after({}), "");
  EXPECT_NE(after({.proofs = {{1, Hashes(2)}}}), "");
  EXPECT_NE(after({.proofs = {{2, Hashes(2)}}}), "");
  EXPECT_NE(after({.linked = NodesOf({1})}), "");
}

TEST_F(HistoryRelay, ForwardsOnlyToPeersThatTheAuthorDoesNotReach) {
  EXPECT_TRUE(relay.Offer(Of(1, 1000, {0, 2, 3})));
  EXPECT_EQ(Flushed(), "");
  EXPECT_TRUE(relay.Offer(Of(1, 2000, {0, 2})));
  EXPECT_EQ(Flushed(), "1>3");
  EXPECT_FALSE(relay.Offer(Of(1, 2000, {0, 2})));
  EXPECT_FALSE(relay.Offer(Of(1, 1500, {0})));
  EXPECT_EQ(Flushed(), "");
}

TEST_F(HistoryRelay, WaitsForABulletinWithMoreLinksButNotIndefinitely) {
  const auto after = [&](const std::vector<int>& linked) {
    relay.Offer(Of(1, now_ms += 1000, linked));
    relay.DelayForwarding(IndexOf(0), NodesOf({1, 2, 3}), now_ms, 2000);
    return Flushed(0);
  };
  EXPECT_EQ(after({0}), "");
  EXPECT_EQ(after({0, 2, 3}), "");
  EXPECT_EQ(after({0}), "");
  EXPECT_EQ(after({0}), "");
  EXPECT_EQ(after({0, 2}), "1>3");
}

TEST_F(HistoryRelay, ContinuesItsSequenceAfterARestartWithAnEarlierClock) {
  const Bulletin before = Of(0, 9000, {1});
  relay.Offer(before);
  relay.Publish({.linked = NodesOf({2})}, RosterOfFour(), IdentityOf(0), 1000);
  EXPECT_TRUE(relay.kept().at(IndexOf(0)).bulletin.Replaces(before));
}

TEST_F(HistoryRelay, DelaysTheNextBulletinAfterALargeOne) {
  relay.Offer(Of(1, 1000, {0, 2}, 1000));
  EXPECT_EQ(Flushed(), "1>3");
  relay.Offer(Of(1, 2000, {0, 2}));
  relay.Offer(Of(2, 2000, {0, 1}));
  EXPECT_EQ(Flushed(1), "2>3");
  EXPECT_EQ(Flushed(), "1>3");
}

}  // namespace
}  // namespace decentd::history
