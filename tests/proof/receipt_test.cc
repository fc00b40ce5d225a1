#include "node/proof/receipt.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <string>
#include <vector>

#include "node/core/bytes.h"
#include "node/proof/delivery.h"
#include "tests/proof/bundle_maker.h"

namespace decentd {
namespace {

class ReceiptTest : public ::testing::Test {
 protected:
  static CheckedBundle Round(const testing::TestCluster& of, testing::BundleOptions options = {}) {
    return VerifyBundle(EncodeBundle(testing::BundleMaker(of, options).Make()), nullptr).value();
  }

  // The name of the check that fails, or empty.
  std::string Failure(const Receipt& receipt) const {
    const std::string message(VerifyReceipt(receipt, &cluster_.roster()).status().message());
    return message.substr(0, message.find(':'));
  }

  // Builds the signed bodies as SPEC.md describes them, without protobuf.
  Receipt SignedBy(const std::vector<int>& nodes, char answers = 0, char sheets = 0) const {
    std::string body = "\x0a\x20" + std::string(round_.round.digest.View()) + "\x12\x8b\x01" +
                       round_.verdict.Encode();
    if (answers != 0) body += {'\x18', answers};
    if (sheets != 0) body += {'\x20', sheets};
    ByteWriter out;
    out.Raw(receipt_.bytes.substr(0, 219));
    out.U8(nodes.size());
    for (const int node : nodes) {
      out.U16(node);
      out.U8(answers);
      out.U8(sheets);
      out.Raw(cluster_.SignBody(node % 7, Kind::kDecision, body).signature);
    }
    return {out.bytes()};
  }

  const testing::TestCluster cluster_{7};
  const CheckedBundle round_ = Round(cluster_);
  const Receipt receipt_ = MakeReceipt(round_);
};

TEST_F(ReceiptTest, ShowsTheSameAsTheBundleOfARandomRound) {
  std::mt19937 random(1);
  int decided = 0, failed = 0;
  for (int i = 0; i < 60; ++i) {
    const int n = 1 + random() % 10;
    const testing::TestCluster cluster(n);
    testing::BundleOptions options;
    options.question = std::string(1 + random() % 20'000, 'q');
    options.answer_bytes = i == 0 ? 100'000 : random() % 300;
    options.committee = random() % 2 * 4;
    for (int node = 0; node < n; ++node) {
      if (random() % 4 == 0) options.abstaining_workers.insert(node);
      if (random() % 4 == 0) options.abstaining_evaluators.insert(node);
    }
    const CheckedBundle bundle = Round(cluster, options);
    const Receipt receipt = MakeReceipt(bundle);
    EXPECT_EQ(std::ssize(receipt.bytes), 220 + 68 * (cluster.roster().f() + 1));
    const auto checked = VerifyReceipt(receipt, &cluster.roster());
    ASSERT_TRUE(checked.ok()) << checked.status();
    EXPECT_EQ(checked->verdict, bundle.verdict);
    EXPECT_EQ(checked->query.value().messages.back().content, options.question);
    ASSERT_EQ(checked->winner.has_value(), bundle.aggregate.has_value());
    ++(checked->winner ? decided : failed);
    if (checked->winner) {
      EXPECT_EQ(checked->winner->text, AnswerAt(bundle, bundle.aggregate->ranking.front()).text);
    }
  }
  EXPECT_GE(std::min(decided, failed), 10);
}

TEST_F(ReceiptTest, RejectsEachChangedByteAndEachOtherLength) {
  std::mt19937 random(2);
  for (const auto part : {&Receipt::bytes, &Receipt::roster, &Receipt::query, &Receipt::winner}) {
    const std::string& right = receipt_.*part;
    ASSERT_FALSE(right.empty());
    for (size_t i = 0; i < right.size(); ++i) {
      Receipt changed = part == &Receipt::bytes ? Receipt{right} : receipt_;
      (changed.*part)[i] ^= 1 << random() % 8;
      EXPECT_NE(Failure(changed), "") << i;
      changed.*part = i == 0 ? right + '\0' : right.substr(0, i);
      EXPECT_NE(Failure(changed), "") << i;
    }
  }
}

TEST_F(ReceiptTest, NeedsMoreSignersThanCanBeFaulty) {
  for (int set = 0; set < 1 << 7; ++set) {
    std::vector<int> nodes;
    for (int node = 0; node < 7; ++node) {
      if (set >> node & 1) nodes.push_back(node);
    }
    EXPECT_EQ(Failure(SignedBy(nodes, set % 4, set / 4 % 4)), nodes.size() > 2 ? "" : "decisions");
  }
  EXPECT_EQ(Failure(SignedBy({0, 1, 1})), "encoding");
  EXPECT_EQ(Failure(SignedBy({1, 0, 1})), "encoding");
  EXPECT_EQ(Failure(SignedBy({0, 1, 2}, 4)), "encoding");
  EXPECT_EQ(Failure(SignedBy({0, 1, 7})), "decisions");
}

TEST_F(ReceiptTest, RejectsAnotherAnswerOfTheSameRound) {
  Receipt changed = receipt_;
  changed.winner = EncodeBody(round_.answers[round_.aggregate->ranking.back()].second);
  EXPECT_EQ(Failure(changed), "winner");
}

TEST_F(ReceiptTest, AnAttachedRosterAuthenticatesNothing) {
  const Receipt foreign = MakeReceipt(Round(testing::TestCluster(4, 2)));
  EXPECT_EQ(Failure(foreign), "roster");
  EXPECT_FALSE(VerifyReceipt(foreign, nullptr).value().authenticated);
  EXPECT_FALSE(VerifyReceipt({foreign.bytes}, nullptr).ok());
}

}  // namespace
}  // namespace decentd
