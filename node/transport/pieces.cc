#include "node/transport/pieces.h"

#include <grpcpp/support/byte_buffer.h>

#include <algorithm>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "node/core/limits.h"
#include "node/transport/frame_parser.h"

namespace decentd {

peer::v1::Frame PieceOf(const grpc::Slice& encoded, size_t offset) {
  peer::v1::Frame frame;
  frame.mutable_piece()->set_total(static_cast<uint32_t>(encoded.size()));
  frame.mutable_piece()->set_data(encoded.begin() + offset,
                                  std::min(kPieceBytes, encoded.size() - offset));
  return frame;
}

absl::StatusOr<std::optional<peer::v1::Frame>> PieceAssembly::Add(const peer::v1::Piece& piece) {
  if (bytes_.empty()) total_ = piece.total();
  if (total_ > limits::kMaxFrameBytes) {
    return absl::InvalidArgumentError(
        absl::StrCat("a frame of ", total_, " bytes; the limit is ", limits::kMaxFrameBytes));
  }
  // Each piece but the last is full, so that a frame cannot have millions of pieces.
  if (piece.total() != total_ ||
      piece.data().size() != std::min(kPieceBytes, total_ - bytes_.size())) {
    return absl::InvalidArgumentError("a piece of a wrong size");
  }
  if (bytes_.empty()) bytes_.reserve(total_);
  bytes_ += piece.data();
  if (bytes_.size() < total_) return std::optional<peer::v1::Frame>();
  std::string whole;
  whole.swap(bytes_);
  const grpc::Slice slice(whole.data(), whole.size(), grpc::Slice::STATIC_SLICE);
  grpc::ByteBuffer message(&slice, 1);
  absl::StatusOr<peer::v1::Frame> frame = ParseFrame(message);
  if (!frame.ok()) return frame.status();
  if (frame->has_hello() || frame->has_ping() || frame->has_pong() || frame->has_piece()) {
    return absl::InvalidArgumentError("a frame of the link itself in pieces");
  }
  return std::optional(*std::move(frame));
}

}  // namespace decentd
