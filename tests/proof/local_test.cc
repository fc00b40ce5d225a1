// A local proof has one signer, and never counts as a decision of the council (SPEC.md, section 9).
#include <gtest/gtest.h>

#include <string>
#include <variant>
#include <vector>

#include "node/codec/verifier.h"
#include "node/core/bytes.h"
#include "node/proof/receipt.h"
#include "node/proof/verify.h"
#include "tests/proof/bundle_maker.h"
#include "tests/proof/local_bundle.h"

namespace decentd::testing {
namespace {

class LocalProofTest : public ::testing::TestWithParam<int> {
 protected:
  static constexpr NodeIndex kMember{1}, kOther{0};
  const TestCluster cluster_{GetParam(), 1, [](std::vector<RosterNode>&, RosterParameters& p) {
                               p = NewRosterParameters();
                             }};
  const Roster& roster_ = cluster_.roster();
  const Query query_ = AsLocal(cluster_.MakeQuery(), "node-1");
  Bundle bundle_ = MakeLocalBundle(roster_, Signed(query_), cluster_.signer(kMember.value));

  Envelope Signed(const Query& query) const {
    return SignQuery(cluster_.client(), roster_.cluster_id(), query);
  }
  bool Accepts(const Roster& seat, const Query& query) const {
    return std::holds_alternative<AnyVerified>(
        Verifier(seat, Ed25519Scheme()).Verify(Signed(query)));
  }
  EnvelopePtr SignedAgain(const EnvelopePtr& envelope, NodeIndex author, const Digest& id) const {
    const std::string signature =
        cluster_.signer(author.value).Sign(KindName(envelope->kind), id, envelope->body);
    return Share(Envelope{envelope->kind, author.value, envelope->body, signature});
  }
  std::string FailedCheck(const Bundle& bundle) const {
    const std::string message(
        VerifyBundleOrLocal(EncodeBundle(bundle), &roster_).status().message());
    return message.substr(0, message.find(':'));
  }
};

TEST_P(LocalProofTest, OnlyACallerThatAsksForItAcceptsIt) {
  const std::string bytes = EncodeBundle(bundle_);
  const absl::StatusOr<CheckedBundle> checked = VerifyBundleOrLocal(bytes, &roster_);
  ASSERT_TRUE(checked.ok()) << checked.status();
  EXPECT_TRUE(checked->query.local);
  EXPECT_EQ(checked->roster.only_voter(), kMember);
  const Roster twin = roster_.Twin(kMember);
  for (const Roster* trusted : {&roster_, &twin, static_cast<const Roster*>(nullptr)}) {
    for (const int needed : {0, 1}) EXPECT_FALSE(VerifyBundle(bytes, trusted, needed).ok());
  }
}

TEST_P(LocalProofTest, EachQueryFitsExactlyOneSeat) {
  Query ordinary = query_, several = query_, all = query_;
  ordinary.local = false;
  several.members = {"node-0", "node-1"};
  all.members.clear();
  const auto seats = [&](const Query& query) {
    return std::vector{Accepts(roster_, query), Accepts(roster_.Twin(kMember), query),
                       Accepts(roster_.Twin(kOther), query)};
  };
  EXPECT_EQ(seats(query_), (std::vector{false, true, false}));
  EXPECT_EQ(seats(ordinary), (std::vector{true, false, false}));
  EXPECT_EQ(seats(several), (std::vector{false, false, false}));
  EXPECT_EQ(seats(all), (std::vector{false, false, false}));
}

TEST_P(LocalProofTest, NoOtherNodeMaySign) {
  const Digest id = roster_.Twin(kMember).statement_id();
  Bundle vote = bundle_, decision = bundle_, further = bundle_;
  vote.slots[0].certificate[0] = SignedAgain(vote.slots[0].certificate[0], kOther, id);
  decision.decisions[0] = SignedAgain(decision.decisions[0], kOther, id);
  further.decisions.insert(further.decisions.begin(), decision.decisions[0]);
  EXPECT_EQ(FailedCheck(vote), "certificates");
  EXPECT_EQ(FailedCheck(decision), "decisions");
  EXPECT_EQ(FailedCheck(further), "decisions");
}

TEST_P(LocalProofTest, StatementsOfTheTwoSeatsDoNotMix) {
  const Verifier council(roster_, Ed25519Scheme());
  EXPECT_EQ(std::get<FaultKind>(council.Verify(*bundle_.decisions[0])), FaultKind::kBadSignature);
  bundle_.decisions[0] = SignedAgain(bundle_.decisions[0], kMember, roster_.cluster_id());
  EXPECT_EQ(FailedCheck(bundle_), "decisions");
}

// Up to three nodes, a receipt needs only one signature.
TEST_P(LocalProofTest, ItsDecisionMakesNoReceipt) {
  const auto receipt_of = [&](const Envelope& decision) {
    ByteWriter out;
    out.Raw(kReceiptMark);
    out.U8(1);
    out.Raw(roster_.cluster_id().View());
    out.Raw(Sha256(bundle_.query->body).View());
    out.Raw(DecodeDecision(decision.body)->verdict);
    out.U8(1);
    out.U16(kMember.value);
    out.U8(static_cast<uint8_t>(Closed::kNone));
    out.U8(static_cast<uint8_t>(Closed::kNone));
    out.Raw(decision.signature);
    return Receipt{out.bytes()};
  };
  EXPECT_FALSE(VerifyReceipt(receipt_of(*bundle_.decisions[0]), &roster_).ok());
  Receipt of_council =
      receipt_of(*SignedAgain(bundle_.decisions[0], kMember, roster_.cluster_id()));
  EXPECT_EQ(VerifyReceipt(of_council, &roster_).ok(), roster_.f() == 0);
  of_council.query = bundle_.query->body;
  EXPECT_FALSE(VerifyReceipt(of_council, &roster_).ok());
}

INSTANTIATE_TEST_SUITE_P(Nodes, LocalProofTest, ::testing::Values(2, 4));

}  // namespace
}  // namespace decentd::testing
