// Large frames in pieces (SPEC.md, section 10).
#include "node/transport/pieces.h"

#include <gtest/gtest.h>

#include <random>
#include <string>
#include <utility>
#include <vector>

#include "node/core/limits.h"
#include "node/transport/frame_parser.h"
#include "node/transport/outbox.h"

namespace decentd {
namespace {

using peer::v1::Frame;

Frame Bulk(size_t bytes) {
  Frame frame;
  frame.mutable_record()->set_part(std::string(bytes, static_cast<char>(bytes)));
  return frame;
}

Frame VoteOf(size_t bytes) {
  Frame frame;
  frame.mutable_envelopes()->add_envelopes()->set_body(std::string(bytes, 'v'));
  return frame;
}

Frame Next(Outbox& outbox) {
  size_t frames = 0;
  grpc::ByteBuffer message = outbox.Pop(frames);
  EXPECT_LE(message.Length(), kPieceBytes + 16);
  return ParseFrame(message).value();
}

peer::v1::Piece PieceWith(size_t total, std::string data) {
  peer::v1::Piece piece;
  piece.set_total(static_cast<uint32_t>(total));
  piece.set_data(std::move(data));
  return piece;
}

TEST(Pieces, VotesAndPingsOvertakeALargeFrameWithoutStoppingIt) {
  Outbox outbox(8 << 20);
  ASSERT_TRUE(outbox.Push(EncodeFrame(Bulk(1 << 20))));
  EXPECT_TRUE(Next(outbox).has_piece());
  ASSERT_TRUE(outbox.Push(EncodeFrame(Bulk(1))));
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(outbox.Push(EncodeFrame(VoteOf(10'000))));
  Frame ping;
  ping.mutable_ping()->set_id(1);
  outbox.PushControl(EncodeFrame(ping));
  for (const auto kind : {Frame::kPing, Frame::kEnvelopes, Frame::kPiece, Frame::kEnvelopes,
                          Frame::kPiece, Frame::kEnvelopes, Frame::kPiece, Frame::kPiece}) {
    EXPECT_EQ(Next(outbox).kind_case(), kind);
  }
}

TEST(Pieces, LargeFramesLeaveRoomForVotes) {
  Outbox outbox(1 << 20);
  while (outbox.Push(EncodeFrame(Bulk(kPieceBytes)))) {
  }
  EXPECT_TRUE(outbox.Push(EncodeFrame(VoteOf(16'000))));
  while (outbox.Push(EncodeFrame(VoteOf(1'000)))) {
  }
  EXPECT_LE(outbox.bytes(), 1U << 20U);
}

TEST(Pieces, RandomFramesArriveWholeAndRecordsKeepTheirOrder) {
  std::mt19937 random(1);
  Outbox outbox(64 << 20);
  PieceAssembly assembly;
  std::vector<std::string> sent, received;
  size_t vote_bytes = 0;
  for (int step = 0; step < 600 || !outbox.empty(); ++step) {
    if (step < 600 && random() % 3 == 0) {
      const size_t bytes = random() % 4 * kPieceBytes + 20;  // sizes around the limits of pieces
      const bool vote = random() % 2 == 0;
      const Frame frame =
          vote ? VoteOf(bytes) : Bulk(bytes - random() % 20 - (bytes > 20 ? 15 : 0));
      vote_bytes += vote ? bytes : 0;
      if (!vote) sent.push_back(frame.record().part());
      ASSERT_TRUE(outbox.Push(EncodeFrame(frame)));
    } else if (!outbox.empty()) {
      Frame frame = Next(outbox);
      if (frame.has_piece()) frame = assembly.Add(frame.piece()).value().value_or(Frame());
      if (frame.has_record()) received.push_back(frame.record().part());
      for (const auto& one : frame.envelopes().envelopes()) vote_bytes -= one.body().size();
    }
  }
  EXPECT_TRUE(sent == received);
  EXPECT_EQ(vote_bytes, 0U);
  EXPECT_EQ(outbox.bytes(), 0U);
}

TEST(Pieces, AQueryDoesNotOvertakeTheRequestOfItsDraft) {
  Outbox outbox(1 << 20);
  Frame notice;
  notice.mutable_notice()->set_body("draft");
  EncodedFrame request = EncodeFrame(notice);
  request.precedes_envelopes = true;
  ASSERT_TRUE(outbox.Push(EncodeFrame(Bulk(9 * kPieceBytes))));
  ASSERT_TRUE(outbox.Push(request));
  ASSERT_TRUE(outbox.Push(EncodeFrame(VoteOf(20))));
  EXPECT_TRUE(Next(outbox).has_notice());
  EXPECT_TRUE(Next(outbox).has_piece());
  EXPECT_TRUE(Next(outbox).has_envelopes());
}

TEST(Pieces, WrongPiecesAreRejected) {
  const std::string full(kPieceBytes, 'x');
  Frame ping, nested;
  ping.mutable_ping()->set_id(1);
  *nested.mutable_piece() = PieceWith(1, "x");
  const std::vector<std::vector<peer::v1::Piece>> cases = {
      {PieceWith(limits::kMaxFrameBytes + 1, full)},
      {PieceWith(0, "")},
      {PieceWith(100, "short")},
      {PieceWith(2, "long")},
      {PieceWith(3 * kPieceBytes, full), PieceWith(4 * kPieceBytes, full)},
      {PieceWith(kPieceBytes + 1, full), PieceWith(kPieceBytes + 1, full)},
      {PieceWith(3, "\xff\xff\xff")},
      {PieceWith(ping.ByteSizeLong(), ping.SerializeAsString())},
      {PieceWith(nested.ByteSizeLong(), nested.SerializeAsString())}};
  for (size_t i = 0; i < cases.size(); ++i) {
    PieceAssembly assembly;
    for (const peer::v1::Piece& piece : cases[i]) {
      EXPECT_EQ(assembly.Add(piece).ok(), &piece != &cases[i].back()) << "case " << i;
    }
  }
}

}  // namespace
}  // namespace decentd
