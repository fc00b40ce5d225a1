#include "node/config/card.h"

#include "absl/strings/str_replace.h"
#include "crypto/ed25519_signer.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/base/text/text.h"
#include "node/config/pasted_line.h"

namespace decentd {
namespace {

using ::testing::HasSubstr;

RosterNode Alice() {
  RosterNode node;
  node.name = "alice";
  node.addresses = {"alice.example.org:7400", "[2001:db8::1]:7400"};
  node.owner = "Acme / Ltd: 100% = all";
  node.model_family = "qwen2.5";
  return node;
}

class CardTest : public ::testing::Test {
 protected:
  std::string Encode(const RosterNode& node) { return *EncodeCard(node, *identity_); }
  static std::string ErrorOf(std::string_view card) { return MessageOf(ParseCard(card).status()); }
  // `card` with the correct checksum, so that only the signature is wrong.
  static std::string WithFreshSum(const std::string& card) {
    const std::string before = card.substr(0, card.rfind('/') + 1);
    return before + Sha256(before).Hex().substr(0, 8);
  }

  std::unique_ptr<Ed25519Identity> identity_ = NewEd25519Signer();
};

TEST_F(CardTest, RepairsACapitalOnlyAtItsStart) {
  RosterNode node = Alice();
  node.addresses = {"Decentd-hub.example.org:7400"};
  const absl::StatusOr<RosterNode> read =
      ParseCard(WithoutFormatting("D" + Encode(node).substr(1)));
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(read->addresses, node.addresses);
}

TEST_F(CardTest, ParsesWhatItEncodes) {
  for (const auto& [worker, evaluator] : {std::pair(true, true), {true, false}, {false, true}}) {
    RosterNode node = Alice();
    node.worker = worker;
    node.evaluator = evaluator;
    const std::string card = Encode(node);
    EXPECT_EQ(card.find_first_of(" \t\n"), std::string::npos) << card;
    const absl::StatusOr<RosterNode> read = ParseCard(card);
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(read->name, "alice");
    EXPECT_EQ(read->key, identity_->public_key());
    EXPECT_EQ(read->addresses, node.addresses);
    EXPECT_EQ(read->worker, worker);
    EXPECT_EQ(read->evaluator, evaluator);
    EXPECT_EQ(read->owner, node.owner);
    EXPECT_EQ(read->model_family, node.model_family);
    EXPECT_EQ(Encode(*read), card);
  }
}

TEST_F(CardTest, IgnoresWhiteSpace) {
  std::string card = Encode(Alice());
  card.insert(70, "\r\n  ");
  EXPECT_TRUE(ParseCard("  " + card + "\n").ok());
}

TEST_F(CardTest, EveryChangedCharacterIsAnError) {
  const std::string card = Encode(Alice());
  for (size_t i = 0; i < card.size(); ++i) {
    for (char replacement : {'a', 'A', '0', '/', '-', '%', '~'}) {
      std::string changed = card;
      changed[i] = replacement;
      if (changed != card) {
        EXPECT_FALSE(ParseCard(changed).ok()) << i << " " << changed;
      }
    }
    std::string upper = card;
    upper[i] = static_cast<char>(toupper(upper[i]));
    if (upper != card) {
      EXPECT_FALSE(ParseCard(upper).ok()) << i;
    }
  }
}

TEST_F(CardTest, EveryTruncationIsAnError) {
  const std::string card = Encode(Alice());
  for (size_t size = 0; size < card.size(); ++size) {
    EXPECT_FALSE(ParseCard(card.substr(0, size)).ok()) << size;
  }
}

TEST_F(CardTest, RejectsTheKeyOfAnotherNode) {
  const std::string card = Encode(Alice());
  const std::string own = identity_->public_key().Hex();
  std::string stolen = card;
  stolen.replace(stolen.find(own), own.size(), NewEd25519Signer()->public_key().Hex());
  EXPECT_THAT(ErrorOf(WithFreshSum(stolen)), HasSubstr("signature"));
}

TEST_F(CardTest, RejectsAChangedField) {
  std::string moved = Encode(Alice());
  moved.replace(moved.find("alice.example"), 5, "mally");
  EXPECT_THAT(ErrorOf(WithFreshSum(moved)), HasSubstr("signature"));
}

TEST_F(CardTest, RejectsAnotherEncodingOfTheSameCard) {
  std::string upper = Encode(Alice());
  const std::string own = identity_->public_key().Hex();
  std::string loud = own;
  for (char& c : loud) c = static_cast<char>(toupper(c));
  upper.replace(upper.find(own), own.size(), loud);
  EXPECT_THAT(ErrorOf(WithFreshSum(upper)), HasSubstr("encoding"));
}

TEST_F(CardTest, NamesTheCommandThatPrintsACard) {
  EXPECT_THAT(ErrorOf("hello"), HasSubstr("decentctl card"));
  EXPECT_THAT(ErrorOf(""), HasSubstr("decentctl card"));
  EXPECT_THAT(ErrorOf("decentd-card/2/alice"), HasSubstr("'2'"));
  EXPECT_THAT(ErrorOf(std::string(10'000, 'x')), HasSubstr("8192"));
}

TEST_F(CardTest, RejectsInvalidFields) {
  const auto error = [&](auto change) {
    RosterNode node = Alice();
    change(node);
    return MessageOf(EncodeCard(node, *identity_).status());
  };
  EXPECT_THAT(error([](auto& n) { n.name = "Alice"; }), HasSubstr("a-z"));
  EXPECT_THAT(error([](auto& n) { n.name = ""; }), HasSubstr("64"));
  EXPECT_THAT(error([](auto& n) { n.addresses.resize(9); }), HasSubstr("8 addresses"));
  EXPECT_THAT(error([](auto& n) { n.addresses = {"a:1", "a:1"}; }), HasSubstr("a:1"));
  EXPECT_THAT(error([](auto& n) { n.addresses = {"nowhere"}; }), HasSubstr("host:port"));
  EXPECT_THAT(error([](auto& n) { n.addresses = {"0.0.0.0:7400"}; }), HasSubstr("0.0.0.0:7400"));
  EXPECT_THAT(error([](auto& n) { n.owner = "a\nb"; }), HasSubstr("owner"));
}

TEST_F(CardTest, FindsCardsInPastedText) {
  const std::string card = Encode(Alice());
  std::string quoted = card, wide = "\xFF\xFE";
  quoted.insert(70, "\n> ");
  for (const char c : card) wide += {c, '\0'};
  for (const std::string& text :
       {"\xEF\xBB\xBF" + card, wide, "Hi, here is my card:\n\n" + card + "\n\nBest, Alice",
        "> " + quoted, "- " + card, "[10:32] alice: " + card, "```\n" + card + "\n```",
        "`" + card + "`", "<" + card + ">", "\u201C" + card + "\u201D", card + ".",
        card + "\u200B", card + "\u00A0"}) {
    const auto nodes = ParseCards(text);
    ASSERT_TRUE(nodes.ok()) << nodes.status() << "\n" << text;
    EXPECT_EQ(nodes->size(), 1u) << text;
  }
  EXPECT_EQ(ParseCards(card + ", " + card)->size(), 2u);
}

TEST_F(CardTest, ANodeNeedsNoAddress) {
  RosterNode node = Alice();
  node.addresses.clear();
  EXPECT_THAT(ParseCard(Encode(node))->addresses, ::testing::IsEmpty());
}

TEST_F(CardTest, RevertsTheFormattingOfChats) {
  RosterNode node = Alice();
  node.name = "a_b--c";
  node.owner = "3D";
  const std::string card = Encode(node);
  const std::vector<std::pair<std::string, std::string>> changes = {
      {"_", "\\_"},         {"--", "\u2014"},     {"-", "\u2011"}, {"decentd", "Decentd"},
      {"/", "\\/"},         {"/", "&#x2F;"},      {"/", "/<wbr>"}, {"-", "-\r\n&gt; "},
      {"-", "-\u00AD\n| "}, {"decentd", "**decentd"}, {"=", "==\r\n3D"},
      {"alice.example.org:7400", "<http://alice.example.org:7400|alice.example.org:7400>"},
      {"alice.example.org", "[alice.example.org](https://alice.example.org)"}};
  for (const auto& [from, to] : changes) {
    const std::string changed = absl::StrReplaceAll(card, {{from, to}});
    const auto nodes = ParseCards(changed + " and mine: " + changed);
    ASSERT_TRUE(nodes.ok()) << nodes.status() << "\n" << changed;
    ASSERT_EQ(nodes->size(), 2u) << changed;
    EXPECT_EQ(Encode(nodes->back()), card);
  }
}

TEST_F(CardTest, NoDamageHidesACardAmongOthers) {
  const std::string card = Encode(Alice()), other = *EncodeCard(Alice(), *NewEd25519Signer());
  for (size_t i = 0; i < card.size(); ++i) {
    const std::string damaged = std::string(other).erase(i, 1);
    const auto among = ParseCards(card + "\n" + damaged + " x\n" + card);
    // A checksum that ends with "d" restores the first letter of the next card.
    ASSERT_EQ(among.ok(), i == 0 && card.back() == 'd') << i << " " << card;
    if (among.ok()) {
      EXPECT_EQ(among->front().key, ParseCard(other)->key);
    }
    EXPECT_FALSE(ParseCards(damaged + " x\n" + card).ok()) << i;
    const auto wrapped = ParseCards(card + "\n" + std::string(card).insert(i, "\n"));
    EXPECT_EQ(wrapped.value_or(std::vector<RosterNode>()).size(), 2u) << i;
  }
}

TEST_F(CardTest, IgnoresAQuotationOnlyIfItsCardIsThere) {
  RosterNode bob = Alice();
  bob.name = "bob";
  const std::string card = Encode(Alice()), other = *EncodeCard(bob, *NewEd25519Signer());
  // The next message can complete a checksum by chance.
  for (size_t kept = kCardStart.size(); kept < card.size() - 4; ++kept) {
    for (const char* end : {"\u2026", "...", " [...]", "\n12/26/26, 9:01 - bob: ok", "\"}"}) {
      const std::string quotation = Concat("> ", card.substr(0, kept), end, "\n");
      for (const std::string& text : {Concat(card, "\n", quotation, other),
                                      Concat(quotation, other, "\n", card)}) {
        const auto nodes = ParseCards(text);
        ASSERT_TRUE(nodes.ok()) << nodes.status() << "\n" << text;
        ASSERT_EQ(nodes->size(), 2u) << text;
      }
      // From the first letter of the name.
      if (kept > kCardStart.size() + 2) {
        ASSERT_FALSE(ParseCards(quotation + other).ok()) << quotation;
      }
    }
  }
}

TEST_F(CardTest, IgnoresTheEndAndAChangedCopyOfACardThatIsThere) {
  const std::string card = Encode(Alice()), other = *EncodeCard(Alice(), *NewEd25519Signer());
  for (const std::string& copy :
       {"..." + card.substr(40), card.substr(0, 30) + "\u2026" + card.substr(100),
        absl::StrReplaceAll(card, {{"+", " "}})}) {
    EXPECT_EQ(ParseCards(copy + "\nAgain: " + card).value_or(std::vector<RosterNode>()).size(), 1u)
        << copy;
    EXPECT_FALSE(ParseCards(copy + "\n" + other).ok()) << copy;
  }
}

TEST_F(CardTest, AcceptsCommentsAndBrokenLinesInAFile) {
  RosterNode bob = Alice();
  bob.name = "bob";
  std::string second = *EncodeCard(bob, *NewEd25519Signer());
  second.insert(100, "\n");
  const std::string file = "# from mail\n" + Encode(Alice()) + "\n\n  # bob\n" + second + "\n";
  const absl::StatusOr<std::vector<RosterNode>> nodes = ParseCards(file);
  ASSERT_TRUE(nodes.ok()) << nodes.status();
  ASSERT_EQ(nodes->size(), 2u);
  EXPECT_EQ((*nodes)[0].name, "alice");
  EXPECT_EQ((*nodes)[1].name, "bob");
  EXPECT_TRUE(ParseCards("# none\n")->empty());
  EXPECT_THAT(MessageOf(ParseCards(file + "decentd-card/1/x").status()), HasSubstr(" 3"));
}

}  // namespace
}  // namespace decentd
