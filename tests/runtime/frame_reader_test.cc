// The reader accepts and verifies only requested records (SPEC.md, section 10).
#include "node/runtime/frame_reader.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <atomic>
#include <string>
#include <utility>

#include "node/runtime/gossip/exchange.h"
#include "storage/mem_store.h"
#include "tests/proof/bundle_maker.h"
#include "tests/proof/local_bundle.h"

namespace decentd::testing {
namespace {

using ::testing::IsEmpty;
using ::testing::SizeIs;

class CountingScheme final : public SignatureScheme {
 public:
  bool Verify(const PublicKey& key, std::string_view kind, const Digest& cluster_id,
              std::string_view body, std::string_view signature) const override {
    ++count;
    return Ed25519Scheme().Verify(key, kind, cluster_id, body, signature);
  }
  mutable std::atomic<int> count = 0;
};

class FrameReaderTest : public ::testing::Test {
 protected:
  static constexpr NodeIndex kPeer{1}, kOther{2};
  const TestCluster cluster_{4};
  const CountingScheme scheme_;
  const Verifier verifier_{cluster_.roster(), scheme_};
  MemStore store_;
  FrameReader reader_{verifier_, store_};
  // The record has two parts.
  const BundleMaker maker_{cluster_, LongOnes()};
  const RoundId round_ = maker_.round();
  const std::string record_ = EncodeBundle(maker_.Make());

  static BundleOptions LongOnes() {
    BundleOptions options;
    options.answer_bytes = 250 * 1024;
    options.question.assign(300 * 1024, '?');
    return options;
  }
  peer::v1::Frame Part(uint64_t from) const { return PartOf(round_, record_, from); }
  static peer::v1::Frame PartOf(const RoundId& round, const std::string& record, uint64_t from) {
    return *exchange::RecordPart(exchange::WantRecord(round, from)->want(), record);
  }
  std::vector<Input> Read(peer::v1::Frame frame, NodeIndex peer = kPeer) {
    return reader_.Read(peer, std::move(frame)).inputs;
  }
  static bool IsFault(const std::vector<Input>& inputs) {
    if (inputs.size() != 1) return false;
    const auto* fault = std::get_if<input::Fault>(&inputs[0]);
    return fault != nullptr && fault->kind == FaultKind::kInvalidRecord;
  }
  template <class T>
  static bool Is(const std::vector<Input>& inputs) {
    return inputs.size() == 1 && std::holds_alternative<T>(inputs[0]);
  }
};

TEST_F(FrameReaderTest, ARecordComesPartForPartAsItIsAskedFor) {
  ASSERT_GT(record_.size(), limits::kRecordPartBytes);
  ASSERT_LT(record_.size(), 2 * limits::kRecordPartBytes);
  EXPECT_EQ(reader_.ExpectRecord(kPeer, round_), 0u);
  EXPECT_TRUE(Is<input::RecordPart>(Read(Part(0))));
  EXPECT_EQ(scheme_.count, 0);
  const uint64_t rest = reader_.ExpectRecord(kPeer, round_);
  EXPECT_EQ(rest, limits::kRecordPartBytes);
  const auto inputs = Read(Part(rest));
  ASSERT_TRUE(Is<input::Record>(inputs));
  EXPECT_EQ(std::get<input::Record>(inputs[0]).bundle->round, round_);
}

TEST(LocalRecordTest, APeersLocalProofIsAFault) {
  const TestCluster cluster{
      2, 1, [](std::vector<RosterNode>&, RosterParameters& p) { p = NewRosterParameters(); }};
  const Envelope query = SignQuery(cluster.client(), cluster.roster().cluster_id(),
                                   AsLocal(cluster.MakeQuery(), "node-1"));
  const std::string record =
      EncodeBundle(MakeLocalBundle(cluster.roster(), query, cluster.signer(1)));
  ASSERT_TRUE(VerifyBundleOrLocal(record, &cluster.roster()).ok());
  const RoundId round{Sha256(query.body)};
  const Verifier verifier(cluster.roster(), Ed25519Scheme());
  MemStore store;
  FrameReader reader(verifier, store);
  reader.ExpectRecord(NodeIndex{1}, round);
  const auto part = exchange::RecordPart(exchange::WantRecord(round, 0)->want(), record);
  const std::vector<Input> inputs = reader.Read(NodeIndex{1}, *part).inputs;
  ASSERT_THAT(inputs, SizeIs(1));
  EXPECT_EQ(std::get<input::Fault>(inputs[0]).kind, FaultKind::kInvalidRecord);
}

TEST_F(FrameReaderTest, WhatNobodyAskedForIsNeitherKeptNorVerified) {
  EXPECT_THAT(Read(Part(0)), IsEmpty()) << "no fault: it may be a late reply";
  EXPECT_THAT(Read(Part(limits::kRecordPartBytes)), IsEmpty());
  EXPECT_EQ(scheme_.count, 0);
  reader_.ExpectRecord(kOther, round_);
  EXPECT_THAT(Read(Part(0)), IsEmpty()) << "another peer was asked";
  EXPECT_EQ(reader_.ExpectRecord(kPeer, round_), 0u) << "nothing was kept";
}

TEST_F(FrameReaderTest, AnAskedRecordIsTakenOnceHoweverOftenItComes) {
  reader_.ExpectRecord(kPeer, round_);
  EXPECT_THAT(Read(Part(0)), SizeIs(1));
  EXPECT_THAT(Read(Part(0)), IsEmpty());
  EXPECT_THAT(Read(Part(limits::kRecordPartBytes)), IsEmpty()) << "this part was not asked for yet";
  reader_.ExpectRecord(kPeer, round_);
  EXPECT_THAT(Read(Part(0)), IsEmpty()) << "an old part again";
  EXPECT_TRUE(Is<input::Record>(Read(Part(limits::kRecordPartBytes))));
  const int verified = scheme_.count;
  EXPECT_THAT(Read(Part(0)), IsEmpty());
  EXPECT_THAT(Read(Part(limits::kRecordPartBytes)), IsEmpty());
  EXPECT_EQ(scheme_.count, verified);
}

// Otherwise a record could have millions of small parts, each with a frame and a batch.
TEST_F(FrameReaderTest, APeerThatTricklesIsAtFaultAndNotExpectedFrom) {
  reader_.ExpectRecord(kPeer, round_);
  peer::v1::Frame frame = Part(0);
  frame.mutable_record()->set_part(record_.substr(0, limits::kRecordPartBytes - 1));
  EXPECT_TRUE(IsFault(Read(frame)));
  EXPECT_THAT(Read(Part(0)), IsEmpty());
}

TEST_F(FrameReaderTest, ALengthThatNoRecordHasIsAFault) {
  for (uint64_t total : {uint64_t{0}, uint64_t{limits::MaxBundleBytes(4) + 1}, ~uint64_t{0}}) {
    reader_.ExpectRecord(kPeer, round_);
    peer::v1::Frame frame = Part(0);
    frame.mutable_record()->set_total(total);
    EXPECT_TRUE(IsFault(Read(frame))) << total;
  }
  reader_.ExpectRecord(kPeer, round_);
  Read(Part(0));
  reader_.ExpectRecord(kPeer, round_);
  peer::v1::Frame other = Part(limits::kRecordPartBytes);
  other.mutable_record()->set_total(record_.size() + 1);
  EXPECT_TRUE(IsFault(Read(other))) << "the total changed";
}

TEST_F(FrameReaderTest, PartsOfAnotherRecordAreNotMixedIn) {
  const RoundId other = TestRound("other");
  reader_.ExpectRecord(kPeer, round_);
  EXPECT_THAT(Read(PartOf(other, record_, 0)), IsEmpty());
  EXPECT_TRUE(Is<input::RecordPart>(Read(Part(0))));
  EXPECT_EQ(reader_.ExpectRecord(kPeer, other), 0u) << "it replaces the other record";
  EXPECT_THAT(Read(Part(limits::kRecordPartBytes)), IsEmpty());
}

TEST_F(FrameReaderTest, ARecordUnderTheNameOfAnotherRoundIsAFault) {
  const RoundId other = TestRound("other");
  reader_.ExpectRecord(kPeer, other);
  Read(PartOf(other, record_, 0));
  reader_.ExpectRecord(kPeer, other);
  EXPECT_TRUE(IsFault(Read(PartOf(other, record_, limits::kRecordPartBytes))));
}

TEST_F(FrameReaderTest, WhatIsWantedNoMoreIsDropped) {
  for (NodeIndex peer : {kPeer, kOther}) {
    reader_.ExpectRecord(peer, round_);
    Read(Part(0), peer);
    reader_.ExpectRecord(peer, round_);
  }
  reader_.DropRecord(round_);
  for (NodeIndex peer : {kPeer, kOther}) {
    EXPECT_THAT(Read(Part(limits::kRecordPartBytes), peer), IsEmpty());
  }
  EXPECT_EQ(scheme_.count, 0);
  reader_.ExpectRecord(kPeer, round_);
  Read(Part(0));
  reader_.Forget(kPeer);
  EXPECT_EQ(reader_.ExpectRecord(kPeer, round_), 0u) << "the link is down";
}

TEST_F(FrameReaderTest, APartOfNoRoundIsAFault) {
  peer::v1::Frame frame = Part(0);
  frame.mutable_record()->set_round_id("short");
  const auto inputs = Read(frame);
  ASSERT_TRUE(Is<input::Fault>(inputs));
  EXPECT_EQ(std::get<input::Fault>(inputs[0]).kind, FaultKind::kUndecodable);
}

}  // namespace
}  // namespace decentd::testing
