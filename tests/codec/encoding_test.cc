// The only valid encoding of a signed body (SPEC.md, section 2). The expected bytes are
// written by hand, so the tests fail if a protobuf library encodes differently.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "node/codec/peer_codec.h"
#include "tests/codec/test_cluster.h"

namespace decentd {
namespace {

using testing::TestCluster;
using testing::TestRound;

std::string Varint(uint64_t value) {
  std::string out;
  for (; value > 0x7F; value >>= 7) out.push_back(static_cast<char>(value | 0x80));
  out.push_back(static_cast<char>(value));
  return out;
}
std::string Number(int field, uint64_t value) {
  return Varint(static_cast<uint64_t>(field) << 3) + Varint(value);
}
std::string Block(int field, std::string_view data) {
  return Varint(static_cast<uint64_t>(field) << 3 | 2) + Varint(data.size()) + std::string(data);
}
std::string Bytes(std::initializer_list<int> bytes) { return {bytes.begin(), bytes.end()}; }

class Encoding : public ::testing::Test {
 protected:
  const TestCluster cluster_{4};
  const Roster& roster_ = cluster_.roster();
  const std::string digest_{TestRound("r").digest.View()};
  const std::string round_ = Block(1, digest_);
  const std::string enter_ = Number(1, 1);

  std::string SheetOf(const std::string& entry) const {
    return round_ + Number(2, 1) + Block(4, Block(1, digest_) + Block(2, entry));
  }
  bool IsVotes(const std::string& body) const { return DecodeVotes(roster_, body).has_value(); }
  bool IsPropose(const std::string& body) const { return DecodePropose(roster_, body).has_value(); }
};

TEST_F(Encoding, BodiesAreThese) {
  Query query = cluster_.MakeQuery("What?");
  query.sampling.seed = -2;
  query.sampling.stop = {"x"};
  query.committee = 3;
  std::string messages;
  for (const ChatMessage& message : query.messages) {
    messages += Block(2, Block(1, message.role) + Block(2, message.content));
  }
  EXPECT_EQ(EncodeBody(query),
            Block(1, query.client_key.View()) + messages +
                Block(3, Number(4, ~uint64_t{1}) + Block(5, "x")) + Block(8, query.nonce) +
                Number(9, static_cast<uint64_t>(query.expiry_unix_ms)) + Number(10, 3));
  const Slot slot{Phase::kSheet, NodeIndex{2}};
  EXPECT_EQ(EncodeBody(Votes{TestRound("r"), 300, {vote::Echo{slot, TestRound("r").digest}}}),
            round_ + Number(2, 300) +
                Block(3, Number(1, 2) + Number(2, 1) + Number(3, 2) + Block(6, digest_)));
  Usage usage;
  usage.completion_tokens = 0;
  const Sheet sheet{TestRound("r").digest,
                    {{NodeIndex{0}, {1, 300, 0, 0, 0}}, {NodeIndex{1}, {0, 0, 0, 0, 0}, true}},
                    "judge",
                    usage};
  EXPECT_EQ(EncodeBody(Propose{TestRound("r"), Phase::kSheet, sheet}),
            round_ + Number(2, 1) +
                Block(4, Block(1, digest_) + Block(2, Block(2, Bytes({1, 0xAC, 2, 0, 0, 0}))) +
                             Block(2, Number(1, 1) + Block(2, Bytes({0, 0, 0, 0, 0})) +
                                          Number(3, 1)) +
                             Block(3, "judge") + Block(4, Number(2, 0))));
}

TEST_F(Encoding, FieldsWithPresenceMayHoldTheDefault) {
  const std::string answer = Block(1, "Lima.");
  EXPECT_TRUE(IsPropose(round_ + Block(3, answer + Block(4, ""))));
  EXPECT_TRUE(IsPropose(round_ + Block(3, answer + Block(4, Number(1, 0)))));
}

TEST_F(Encoding, OtherEncodingsOfTheSameVotesAreRejected) {
  const std::string seq = Number(2, 5), vote = Block(3, enter_);
  ASSERT_TRUE(IsVotes(round_ + seq + vote + vote));
  const std::vector<std::pair<const char*, std::string>> bad = {
      {"fields out of order", seq + round_ + vote},
      {"a field between the elements of another", round_ + vote + seq + vote},
      {"a field twice", round_ + seq + seq + vote},
      {"a long number", round_ + Bytes({0x10, 0x85, 0}) + vote},
      {"a long field number", round_ + Bytes({0x90, 0, 5}) + vote},
      {"a long length", round_ + seq + Bytes({0x1A, 0x82, 0}) + enter_},
      {"a number that its field cuts off",
       round_ + seq + Block(3, Number(1, (uint64_t{1} << 32) + 1))},
      {"a default value", round_ + Number(2, 0) + vote},
      {"a default value inside", round_ + seq + Block(3, enter_ + Number(2, 0))},
      {"an empty digest", round_ + seq + Block(3, enter_ + Block(6, ""))},
      {"an unknown field", round_ + seq + vote + Number(4, 1)},
      {"a group", round_ + seq + vote + Bytes({0x23, 0x24})},
      {"a wrong type of field", round_ + Block(2, Bytes({5})) + vote},
      {"bytes that are cut off", round_ + seq + vote + Bytes({0x1A, 3, 8})},
  };
  for (const auto& [name, body] : bad) EXPECT_FALSE(IsVotes(body)) << name;
}

TEST_F(Encoding, OtherEncodingsOfTheSamePayloadAreRejected) {
  const std::string scores = Bytes({0, 0, 0, 0, 0});
  ASSERT_TRUE(IsPropose(SheetOf(Block(2, scores) + Number(3, 1))));
  const std::vector<std::pair<const char*, std::string>> bad = {
      {"scores that are not packed",
       SheetOf(Number(2, 0) + Number(2, 0) + Number(2, 0) + Number(2, 0) + Number(2, 0))},
      {"scores in two parts", SheetOf(Block(2, Bytes({0, 0})) + Block(2, Bytes({0, 0, 0})))},
      {"a long score", SheetOf(Block(2, Bytes({0, 0, 0, 0, 0x80, 0})))},
      {"not declined, written out", SheetOf(Block(2, scores) + Number(3, 0))},
      {"declined 2", SheetOf(Block(2, scores) + Number(3, 2))},
      {"two payloads", round_ + Block(3, Block(1, "Lima.")) + Block(5, Number(1, 1))},
      {"a payload in two parts", round_ + Block(3, Block(1, "Lima.")) + Block(3, Block(2, "m"))},
  };
  for (const auto& [name, body] : bad) EXPECT_FALSE(IsPropose(body)) << name;
}

}  // namespace
}  // namespace decentd
