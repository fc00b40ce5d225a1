// One peer or sponsor cannot make a node use unlimited memory, disk space or time.
#include <gtest/gtest.h>

#include <atomic>
#include <string>
#include <vector>

#include "node/codec/peer_codec.h"
#include "node/runtime/driver.h"
#include "node/runtime/gossip/exchange.h"
#include "tests/runtime/lone_replica.h"

namespace decentd::testing {
namespace {

constexpr size_t kMebibyte = 1U << 20U;
constexpr size_t kLargeBytes = 500'000;

class PeerLimits : public LoneReplica {
 protected:
  Verified<Query> Large(int number, int64_t lifetime_ms = 600'000) const {
    return signed_.MakeQuery(number, Time().unix_ms + lifetime_ms, kLargeBytes);
  }
  // Its parts are new to the disk.
  Verified<Query> Unique(int number) const {
    const std::string mark = std::to_string(number) + std::string(100, ' ');
    std::string text;
    while (text.size() < kLargeBytes) text += std::to_string(text.size()) + ":" + mark;
    Query query = signed_.cluster.MakeQuery(text);
    query.expiry_unix_ms = Time().unix_ms + 600'000;
    const Envelope envelope =
        SignQuery(signed_.cluster.client(), signed_.roster().cluster_id(), query);
    return std::get<Verified<Query>>(std::get<AnyVerified>(signed_.verifier.Verify(envelope)));
  }
  RoundId SponsorLarge(int number, int sponsor) { return SponsorQuery(Large(number), sponsor); }
  RoundId SponsorQuery(const Verified<Query>& query, int sponsor) {
    const RoundId id{query.body_digest()};
    Step({From(sponsor, query), From(sponsor, signed_.Say(sponsor, Sponsor{id}))});
    return id;
  }
  size_t BytesSentTo(int peer, std::vector<Input> inputs) {
    size_t bytes = 0;
    for (const Action& action : replica_->Process(std::move(inputs), Time()).actions) {
      const auto* send = std::get_if<action::Send>(&action);
      if (send != nullptr && send->peer == At(peer)) bytes += send->frame->ByteSizeLong();
    }
    return bytes;
  }
  void EndAllRounds() { Step({input::GiveUp{"the test ends them"}}); }

  static constexpr int kRunning = 41;  // such queries within 20 MiB
};

TEST_F(PeerLimits, TheRoundsOfASponsorWaitForMemory) {
  for (int i = 0; i < kRunning; ++i) ASSERT_TRUE(IsOpen(SponsorLarge(i, 1))) << i;
  const RoundId waiting = SponsorLarge(100, 1), known = SponsorLarge(101, 1);
  EXPECT_FALSE(IsOpen(waiting));
  EXPECT_TRUE(IsOpen(SponsorLarge(102, 2))) << "of another sponsor";
  Step({From(2, signed_.Answered(2, known))});
  EXPECT_TRUE(IsOpen(known)) << "an honest node has joined it";
  EndAllRounds();
  EXPECT_TRUE(IsOpen(waiting));
}

TEST_F(PeerLimits, TinyItemsOfAQuestionCountWithTheirMemory) {
  Query query = signed_.cluster.MakeQuery("?");
  const ChatMessage calls{"assistant", "", std::vector<ToolCall>(128, {"i", "f", "1"})};
  query.messages.insert(query.messages.begin(), 300, calls);
  for (int i = 0; i < 6; ++i) {
    query.expiry_unix_ms = kUnix + 600'000 + i;
    const auto heavy = std::get<Verified<Query>>(signed_.verifier.TrustOwn(
        SignQuery(signed_.cluster.client(), signed_.roster().cluster_id(), query)));
    Step({From(1, heavy), From(1, signed_.Say(1, Sponsor{RoundId{heavy.body_digest()}}))});
  }
  EXPECT_EQ(replica_->open_rounds(), 5U);
}

TEST_F(PeerLimits, AClientsQuestionWaitsUntilItCanBeginOrExpires) {
  for (int i = 0; i < kRunning; ++i) Step({input::Submit{Large(i, 60'000), 1}});
  const Verified<Query> patient = Large(100), hasty = Large(101, 30'000);
  Step({input::Submit{patient, 2}, input::Submit{hasty, 3}, input::Submit{patient, 4}});
  EXPECT_FALSE(submitted_);
  EXPECT_TRUE(Submit(102).ok()) << "a small one";
  now_ms_ += 30'000;
  Step({});
  ASSERT_TRUE(submitted_);
  EXPECT_TRUE(absl::IsResourceExhausted(submitted_->status()));
  now_ms_ += 30'000;  // rounds that no peer has joined in time must not block this node
  std::vector<uint64_t> accepted;
  for (const Action& action : replica_->Process({}, Time()).actions) {
    const auto* done = std::get_if<action::Submitted>(&action);
    if (done != nullptr && done->result.ok()) accepted.push_back(done->ticket);
  }
  EXPECT_EQ(accepted, (std::vector<uint64_t>{2, 4}));
  EXPECT_TRUE(IsOpen(RoundId{patient.body_digest()}));
  EXPECT_FALSE(IsOpen(RoundId{hasty.body_digest()}));
}

TEST_F(PeerLimits, AnExpiredRoundThatPeersRunKeepsItsRoom) {
  for (int i = 0; i < kRunning; ++i) {
    const Verified<Query> query = Large(i, 60'000);
    const RoundId id{query.body_digest()};
    const vote::Echo echo{{Phase::kAnswer, At(1)}, Sha256("an answer")};
    Step({input::Submit{query, 1}, From(1, signed_.Voted(1, id, 0, {echo}))});
  }
  now_ms_ += 60'000;
  Step({input::Submit{Large(100), 2}});
  EXPECT_FALSE(submitted_);
}

TEST_F(PeerLimits, AWaitingQuestionIsRejectedIfTheNodeLeavesItsRoster) {
  for (int i = 0; i <= kRunning; ++i) Step({input::Submit{Large(i), 1}});
  EndAllRounds();
  ASSERT_TRUE(submitted_);
  EXPECT_TRUE(absl::IsUnavailable(submitted_->status()));
  EXPECT_EQ(replica_->open_rounds(), 0U);
}

TEST_F(PeerLimits, TheQuestionsOfASponsorFillTheDiskAtALimitedRate) {
  constexpr int kAtOnce = 256 * kMebibyte / kLargeBytes;
  int count = 0;
  RoundId waiting;
  while (IsOpen(waiting = SponsorQuery(Unique(count), 1))) {
    ASSERT_LE(count++, kAtOnce);
    EndAllRounds();
  }
  EXPECT_GT(count, kAtOnce * 9 / 10);
  EXPECT_TRUE(IsOpen(Sponsored(600, 1))) << "a small one";
  EXPECT_TRUE(IsOpen(SponsorQuery(Unique(601), 2))) << "of another sponsor";
  for (int waited_ms = 0; !IsOpen(waiting); waited_ms += 100) {
    ASSERT_LT(waited_ms, 2'000);
    now_ms_ += 100;
    Step({});
  }
  EXPECT_FALSE(IsOpen(SponsorQuery(Unique(602), 1)));
}

TEST_F(PeerLimits, RepliesAboutOpenRoundsHaveAnAllowance) {
  const RoundId round = Sponsored(1, 1);
  const auto answer = signed_.Answered(3, round, std::string(250'000, 'a'));
  Step({From(3, answer)});
  peer::v1::Want want;
  want.set_round_id(std::string(round.digest.View()));
  peer::v1::SlotWanted& slot = *want.add_slots();
  slot.set_author(3);
  slot.set_digest(std::string(answer.body_digest().View()));
  slot.set_payload(true);
  const size_t sent = BytesSentTo(1, std::vector<Input>(100, input::Want{At(1), want}));
  EXPECT_NEAR(static_cast<double>(sent), 16 * kMebibyte, kMebibyte);
  EXPECT_EQ(BytesSentTo(1, {input::Want{At(1), want}}), 0U);
  EXPECT_GT(BytesSentTo(2, {input::Want{At(2), want}}), 0U);
  now_ms_ += 100;
  EXPECT_GT(BytesSentTo(1, {input::Want{At(1), want}}), 0U);
}

TEST_F(PeerLimits, RequestsForNamedRoundsHaveAnAllowance) {
  peer::v1::HaveBatch batch;
  batch.add_open()->set_round_id(std::string(id_.digest.View()));
  batch.mutable_open(0)->set_query(true);
  const size_t one = BytesSentTo(1, {input::Have{At(1), batch}});
  for (int i = 0; i < 50'000; ++i) *batch.add_open() = batch.open(0);
  EXPECT_LT(BytesSentTo(1, {input::Have{At(1), batch}}), one * 16 * kMebibyte / 512);
}

TEST_F(PeerLimits, ARequestForARecordWaitsForTheAllowance) {
  store::v1::RoundSummary summary;
  summary.set_expiry_unix_ms(kUnix + 600'000);
  WriteBatch writes;
  Archive::Open(store_)->AddRecord(id_, summary, kUnix, std::string(2 * kMebibyte, 'b'), &writes);
  ASSERT_TRUE(store_.WriteSynced(writes).ok());
  Start();
  const auto want = [&](uint64_t from) {
    return input::Want{At(1), exchange::WantRecord(id_, from)->want()};
  };
  for (int i = 0; i < 8; ++i) Step({want(3 * kMebibyte)});  // reads the record, and sends nothing
  Step({want(0)});
  EXPECT_TRUE(served_.empty());
  now_ms_ += 1'000;
  Step({});
  EXPECT_EQ(served_.size(), 1U);
}

// Counts how often one key is read.
struct CountingStore final : Store {
  absl::Status WriteSynced(const WriteBatch& batch) override { return inner.WriteSynced(batch); }
  absl::StatusOr<std::string> Get(std::string_view key) const override {
    if (key.ends_with(counted)) ++reads;
    return inner.Get(key);
  }
  absl::Status Scan(
      std::string_view begin, std::string_view end, bool reverse,
      const std::function<bool(std::string_view, std::string_view)>& visit) const override {
    return inner.Scan(begin, end, reverse, visit);
  }
  uint64_t ApproximateBytes() const override { return 0; }

  MemStore inner;
  std::string counted = "nothing";
  mutable std::atomic<int> reads = 0;
};

struct Nobody final : Links, Models {
  void Send(NodeIndex /*to*/, FramePtr /*frame*/) override {}
  void Broadcast(FramePtr /*frame*/) override {}
  std::vector<PeerState> States() const override { return {}; }
  void CountFault(NodeIndex /*peer*/) override {}
  void Answer(AnswerRequest /*request*/, AnswerDone /*done*/) override {}
  void Judge(JudgeRequest /*request*/, JudgeDone /*done*/) override {}
  void PrepareJudge(JudgeRequest /*request*/) override {}
  void Cancel(const RoundId& /*round*/) override {}
};

TEST(Assembly, RepeatedOffersOfAStoredQuestionHaveAnAllowance) {
  const SignedCluster cluster(4);
  const int64_t expiry = Driver::Clock().unix_ms + 600'000;
  const Verified<Query> query = cluster.MakeQuery(0, expiry, 15 * kMebibyte);
  const RoundId id{query.body_digest()};
  CountingStore store;
  WriteBatch writes;
  const Digest root = PartStore::Open(store)->Add(id, query.envelope()->body, &writes).root;
  ASSERT_TRUE(store.WriteSynced(writes).ok());
  store.counted = root.View();
  peer::v1::Frame offer;
  offer.mutable_query_offer()->set_round_id(std::string(id.digest.View()));
  offer.mutable_query_offer()->set_root(store.counted);
  offer.mutable_query_offer()->set_signature(query.envelope()->signature);
  offer.mutable_query_offer()->add_parts("any");

  Nobody nobody;
  Driver driver(cluster.verifier, store, nobody, "test", [](const auto&... /*line*/) {});
  const auto assembles = [&](int peer) {
    const int before = store.reads;
    driver.OnFrame(At(peer), offer);
    return store.reads > before;
  };
  int assembled = 0;
  while (assembled < 200 && assembles(1)) ++assembled;
  EXPECT_GE(assembled, 16);
  EXPECT_LT(assembled, 200);
  EXPECT_TRUE(assembles(2));
}

}  // namespace
}  // namespace decentd::testing
