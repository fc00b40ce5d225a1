// The bytes of leaves, notes, bulletins and pages.
#include <gtest/gtest.h>

#include <limits>

#include "node/proof/history/bulletin_relay.h"
#include "node/proof/history/page.h"
#include "tests/proof/history/samples.h"

namespace decentd::history {
namespace {

Note RandomNote(int owner, const std::vector<int>& witnesses, std::mt19937_64& random) {
  const auto number = [&] { return random() % 4 == 0 ? 0 - random() % 2 : random(); };
  const Origin origin{KeyOf(owner), number(), static_cast<uint32_t>(number())};
  Note note = Note::Sign({origin, number(), Sha256(Concat(random()))}, IdentityOf(owner));
  for (const int witness : witnesses) {
    note.cosignatures.merge(note.CosignedBy(IdentityOf(witness), 5000).cosignatures);
  }
  return note;
}

TEST(HistoryLeaf, HasOneEncoding) {
  std::mt19937_64 random(2);
  for (int i = 0; i < 1000; ++i) {
    const Leaf leaf{i % 2 == 0 ? Leaf::Type::kRound : Leaf::Type::kRoster,
                    Sha256(Concat(random())),
                    {Sha256(Concat(random()))},
                    static_cast<int64_t>(random()),
                    static_cast<int64_t>(random()),
                    std::string(random() % 4, 'v')};
    ASSERT_EQ(Leaf::Decode(leaf.Encode()).value().Encode(), leaf.Encode());
    const std::string changed = ChangedBytes(leaf.Encode(), random);
    const std::optional<Leaf> other = Leaf::Decode(changed);
    ASSERT_TRUE(!other || other->Encode() == changed) << i;
  }
  EXPECT_FALSE(Leaf::Decode(Leaf{.type = Leaf::Type{3}}.Encode()));
}

// The key id of c2sp.org/signed-note, checked with the example in its section "Verifier keys".
TEST(HistoryNote, HasTheLinesOfC2sp) {
  const auto key_id = [](const std::string& name, std::string_view type_and_key) {
    return std::string(Sha256(Concat(name, "\n", type_and_key)).View().substr(0, 4));
  };
  const std::string key = FromBase64("AekyeRrm56hApGFkyQR4ZCbV54Id2LKaANYcrnKv3U2k").value();
  const std::string example = FromBase64(
                                  "Uw2QOkn8srV1yJGh2VYRlL1Tnagv1YEq6TfXppzi2ONncAlTgK7Ztg1ERY"
                                  "NZXsYjOBH3mFXmRKuwHjG1Yu72IneyaQM=")
                                  .value();
  ASSERT_EQ(key_id("example.com/foo", key), example.substr(0, 4));
  ASSERT_TRUE(Ed25519VerifyRaw(PublicKey::FromBytes(key.substr(1)).value(),
                               "This is an example message.\n", example.substr(4)));

  const std::string log = "decentd/log/" + KeyOf(0).Hex() + "/17/9";
  const std::string witness = "decentd/witness/" + KeyOf(1).Hex();
  const std::string text = log + "\n0\n47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=\n";
  const std::string signature =
      key_id(log, Concat("\x01", KeyOf(0).View())) + IdentityOf(0).key().SignRaw(text);
  const std::string cosignature = key_id(witness, Concat("\x04", KeyOf(1).View())) +
                                  std::string(7, '\0') + "A" +
                                  IdentityOf(1).key().SignRaw("cosignature/v1\ntime 65\n" + text);
  const Note note = Note::Sign({{KeyOf(0), 17, 9}, 0, Sha256("")}, IdentityOf(0));
  EXPECT_EQ(note.CosignedBy(IdentityOf(1), 65'999).Text(),
            Concat(text, "\n— ", log, " ", ToBase64(signature), "\n— ", witness, " ",
                   ToBase64(cosignature), "\n\n"));

  // A foreign signature, and the line ends of Windows.
  std::string edited;
  const std::string with_example = note.Text() + "— example.com/foo " + ToBase64(example);
  for (const std::string_view line : Split(with_example, '\n')) Append(edited, line, "\r\n");
  EXPECT_EQ(ParseNotes(edited).value().at(0).Text(), note.Text());
}

TEST(HistoryNote, ChangedTextAddsNoSignature) {
  std::mt19937_64 random(3);
  for (int i = 0; i < 30; ++i) {
    Book original;
    ASSERT_TRUE(original.Add(RandomNote(0, {1}, random)) &&
                original.Add(RandomNote(1, {}, random)));
    const std::string text = original.Text();
    const std::vector<Note> parsed = ParseNotes(text).value();
    ASSERT_EQ(parsed.at(0).Text() + parsed.at(1).Text(), text);
    for (int change = 0; change < 30; ++change) {
      const std::string changed = ChangedBytes(text, random);
      Book book;
      for (const Note& note : ParseNotes(changed).value_or(std::vector<Note>{})) book.Add(note);
      const std::string accepted = book.Text();
      for (const std::string_view line : Split(accepted, '\n')) {
        ASSERT_NE(text.find(Concat(line, "\n")), std::string::npos) << changed;
      }
    }
  }
}

TEST(HistoryNote, IsWitnessedByAQuorumOfMembers) {
  std::mt19937_64 random(4);
  const struct {
    int owner;
    std::vector<int> witnesses;
    bool witnessed;
  } cases[] = {{0, {1, 2}, true},  {0, {1}, false},    {0, {0, 1}, false},
               {0, {1, 9}, false}, {9, {1, 2}, false}, {9, {1, 2, 3}, true}};
  for (const auto& one : cases) {
    const Note note = RandomNote(one.owner, {}, random);
    Book book;
    for (const int witness : one.witnesses) book.Add(note.CosignedBy(IdentityOf(witness), 1000));
    // The cosignature of another checkpoint does not count.
    EXPECT_EQ(book.Add({note.checkpoint, note.signature, RandomNote(0, {3}, random).cosignatures}),
              one.witnesses.back() == 3);
    EXPECT_EQ(book.Witnessed(note.checkpoint.origin, RosterOfFour()) != nullptr, one.witnessed)
        << &one - cases;
  }
}

std::string PublishedBytes(const Bulletin& bulletin, int author) {
  BulletinRelay relay;
  relay.Publish(bulletin, RosterOfFour(), IdentityOf(author), 7000);
  return relay.kept().at(IndexOf(author)).bulletin.bytes;
}

TEST(HistoryBulletin, NeedsTheSignatureOfAMember) {
  std::mt19937_64 random(5);
  const Roster& roster = RosterOfFour();
  for (int i = 0; i < 20; ++i) {
    const int author = i % 4, peer = (i + 1) % 4;
    const Bulletin own{
        .linked = NodesOf({peer}),
        .proofs = {{0, {}}, {random(), Hashes(random() % 66, Sha256("hash"))}},
        .notes = {RandomNote(author, {}, random), RandomNote(peer, {author}, random)}};
    const std::string bytes = PublishedBytes(own, author);
    const Bulletin read = Bulletin::Read(bytes, roster).value();
    EXPECT_EQ(read.author, IndexOf(author));
    EXPECT_EQ(read.sequence, 7000u);
    EXPECT_EQ(read.linked, own.linked);
    EXPECT_EQ(read.proofs, own.proofs);
    EXPECT_EQ(read.Payload(roster), own.Payload(roster));
    EXPECT_FALSE(Bulletin::Read(bytes, testing::TestCluster(5).roster()));
    const std::string payload = own.Payload(roster), head = bytes.substr(0, bytes.find(payload));
    for (int change = 0; change < 20; ++change) {
      ASSERT_FALSE(Bulletin::Read(ChangedBytes(bytes, random), roster));
      // A link that forwards a faulty author's bulletin is not at fault.
      const std::string body = head + ChangedBytes(payload, random);
      const std::string signature = IdentityOf(author).Sign("notice", roster.cluster_id(), body);
      ASSERT_LE(Bulletin::Read(body + signature, roster).value().notes.size(), 2u);
    }
  }
}

TEST(HistoryBulletin, IsEmptyWithNotesThatAnHonestAuthorLacks) {
  std::mt19937_64 random(6);
  const std::vector<Note> cases[] = {{RandomNote(1, {0}, random), RandomNote(1, {0}, random)},
                                     {RandomNote(9, {0}, random)},
                                     {RandomNote(1, {0, 2}, random)}};
  for (const std::vector<Note>& notes : cases) {
    const std::string bytes = PublishedBytes({.notes = notes}, 0);
    EXPECT_TRUE(Bulletin::Read(bytes, RosterOfFour()).value().notes.empty()) << &notes - cases;
  }
}

Page PageOfTree(const TreeInMemory& tree, uint64_t begin, uint64_t end, uint64_t size) {
  Page page{FrontierOf(tree.subtrees(), begin), {}, ConsistencyProof(tree.subtrees(), end, size)};
  for (uint64_t i = begin; i < end; ++i) page.entries.push_back({Concat("leaf ", i)});
  return page;
}

TEST(HistoryPage, ShowsOnlyLeavesOfTheCheckpoint) {
  std::mt19937_64 random(7);
  TreeInMemory tree;
  for (uint64_t size = 0; size < 40; tree.Append(Concat("leaf ", size++))) {
    const Checkpoint head{{}, size, tree.frontier.Root()};
    Page page = PageOfTree(tree, size - std::min(size, random() % 4), size, size);
    for (Page::Entry& entry : page.entries) entry.finished_unix_ms = static_cast<int64_t>(random());
    const std::string bytes = page.Encode();
    ASSERT_EQ(Page::Verify(bytes, head).value().Encode(), bytes);
    for (int change = 0; change < 50; ++change) {
      const std::string changed = ChangedBytes(bytes, random);
      std::optional<Page> read = Page::Verify(changed, head);
      if (!read) continue;
      // The times are the node's word.
      ASSERT_EQ(read->Encode(), changed);
      for (size_t i = 0; i < read->entries.size(); ++i) {
        read->entries[i].finished_unix_ms = page.entries.at(i).finished_unix_ms;
      }
      ASSERT_EQ(read->Encode(), bytes);
    }
  }
}

TEST(HistoryPage, IsFullOrReachesTheEnd) {
  constexpr uint64_t kFull = Page::kMaxLeaves, kSize = kFull + 5;
  TreeInMemory tree;
  for (uint64_t i = 0; i < kSize; ++i) tree.Append(Concat("leaf ", i));
  const Checkpoint head{{}, kSize, tree.frontier.Root()};
  const struct {
    uint64_t begin, end;
    bool valid;
  } cases[] = {{1, kFull + 1, true}, {1, kFull, false},    {4, kSize, false},
               {3, 3, false},        {kFull, kSize, true}, {kSize, kSize, true}};
  for (const auto& one : cases) {
    const std::string bytes = PageOfTree(tree, one.begin, one.end, kSize).Encode();
    EXPECT_EQ(Page::Verify(bytes, head).has_value(), one.valid) << one.begin << " " << one.end;
  }
  // A further leaf would make the size 0.
  const Page last{{std::numeric_limits<uint64_t>::max(), Hashes(64)}, {{"leaf"}}, {}};
  EXPECT_FALSE(Page::Verify(last.Encode(), {{}, 0, Sha256("")}));
  EXPECT_FALSE(Page::Verify(last.Encode(), {{}, last.before.size, last.before.Root()}));
}

}  // namespace
}  // namespace decentd::history
