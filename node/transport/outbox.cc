#include "node/transport/outbox.h"

#include <string>
#include <utility>
#include <vector>

#include "node/transport/pieces.h"

namespace decentd {
namespace {

bool IsLarge(const EncodedFrame& frame) { return frame.bytes.size() > kPieceBytes; }

}  // namespace

EncodedFrame EncodeFrame(const peer::v1::Frame& frame) {
  auto* bytes = new std::string(frame.SerializeAsString());
  return {grpc::Slice(
              bytes->data(), bytes->size(),
              [](void* owner) { delete static_cast<std::string*>(owner); }, bytes),
          frame.has_envelopes(), frame.envelopes().has_cancellation()};
}

EncodedFrame FrameEncoder::Encode(const FramePtr& frame) {
  {
    std::lock_guard lock(mutex_);
    if (last_.lock() == frame) return encoded_;
  }
  EncodedFrame encoded = EncodeFrame(*frame);
  std::lock_guard lock(mutex_);
  last_ = frame;
  encoded_ = encoded;
  return encoded;
}

bool Outbox::Push(EncodedFrame frame) {
  const bool large = IsLarge(frame);
  // Large frames leave room for votes.
  const size_t limit = large ? max_bytes_ - max_bytes_ / 16 : max_bytes_;
  const size_t size = frame.bytes.size();
  if (bytes_ + size > limit || frames_.size() + overtaking_.size() == kMaxFrames) return false;
  const bool is_urgent = frame.envelopes || frame.precedes_envelopes;
  const bool overtakes = is_urgent && !large && (large_frames_ > 0 || !overtaking_.empty());
  bytes_ += size;
  large_frames_ += large;
  (overtakes ? overtaking_ : frames_).push_back(std::move(frame));
  return true;
}

grpc::ByteBuffer Outbox::Pop(size_t& frames) {
  frames = 0;
  if (!control_.empty()) {
    grpc::Slice slice = std::move(control_.front().bytes);
    control_.pop_front();
    return grpc::ByteBuffer(&slice, 1);
  }
  overtook_ = !overtaking_.empty() && (!overtook_ || frames_.empty());
  if (overtook_) return PopMerged(overtaking_, frames);
  return IsLarge(frames_.front()) ? PopPiece(frames) : PopMerged(frames_, frames);
}

grpc::ByteBuffer Outbox::PopMerged(std::deque<EncodedFrame>& queue, size_t& frames) {
  std::vector<grpc::Slice> slices;
  size_t merged = 0;
  do {
    EncodedFrame& front = queue.front();
    const bool mergeable = front.envelopes && !front.ends_merge;
    merged += front.bytes.size();
    bytes_ -= front.bytes.size();
    slices.push_back(std::move(front.bytes));
    queue.pop_front();
    if (!mergeable) break;
  } while (!queue.empty() && queue.front().envelopes &&
           merged + queue.front().bytes.size() <= kPieceBytes);
  frames = slices.size();
  return grpc::ByteBuffer(slices.data(), slices.size());
}

grpc::ByteBuffer Outbox::PopPiece(size_t& frames) {
  const grpc::Slice& whole = frames_.front().bytes;
  const EncodedFrame piece = EncodeFrame(PieceOf(whole, cut_bytes_));
  cut_bytes_ += kPieceBytes;
  if (cut_bytes_ >= whole.size()) {
    frames = 1;
    bytes_ -= whole.size();
    cut_bytes_ = 0;
    --large_frames_;
    frames_.pop_front();
  }
  return grpc::ByteBuffer(&piece.bytes, 1);
}

void Outbox::Clear() {
  control_.clear();
  ClearFrames();
}

void Outbox::ClearFrames() {
  frames_.clear();
  overtaking_.clear();
  bytes_ = large_frames_ = cut_bytes_ = 0;
}

}  // namespace decentd
