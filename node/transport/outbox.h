// The queue of frames for one peer. It has a maximum size in bytes. It merges small Envelopes
// frames, and cuts large frames into pieces.
#pragma once

#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/slice.h>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>

#include "node/transport/links.h"

namespace decentd {

// An encoded frame. Copies share the bytes.
struct EncodedFrame {
  grpc::Slice bytes;
  bool envelopes = false;  // can be merged with adjacent frames
  bool ends_merge = false;  // a later frame would overwrite its cancellation
  bool precedes_envelopes = false;  // later Envelopes must not overtake it
};

EncodedFrame EncodeFrame(const peer::v1::Frame& frame);

// Encodes a frame only once if it is sent to several peers in a row. Thread-safe.
class FrameEncoder {
 public:
  EncodedFrame Encode(const FramePtr& frame);

 private:
  std::mutex mutex_;
  std::weak_ptr<const peer::v1::Frame> last_;
  EncodedFrame encoded_;
};

// Not thread-safe. Frames leave in order, but control frames leave first. Small
// Envelopes frames also overtake a queue with a large frame. They then alternate with that queue.
class Outbox {
 public:
  // A tiny frame needs several times its size in memory.
  static constexpr size_t kMaxFrames = 65'536;

  explicit Outbox(size_t max_bytes) : max_bytes_(max_bytes) {}

  // Returns false if the queue has no room for the frame.
  bool Push(EncodedFrame frame);
  // For frames of the link itself. The caller limits their number.
  void PushControl(EncodedFrame frame) { control_.push_back(std::move(frame)); }

  bool empty() const { return control_.empty() && frames_.empty() && overtaking_.empty(); }
  size_t control_frames() const { return control_.size(); }
  size_t bytes() const { return bytes_; }

  // Returns the next message of the stream. Frames with Envelopes are merged by joining their
  // bytes, because a protobuf parser merges repeated message fields. `frames` is the number of
  // frames that end in the message, or 0 for a control frame. REQUIRES: not empty().
  grpc::ByteBuffer Pop(size_t& frames);

  void Clear();
  void ClearFrames();  // control frames stay

 private:
  grpc::ByteBuffer PopMerged(std::deque<EncodedFrame>& queue, size_t& frames);
  grpc::ByteBuffer PopPiece(size_t& frames);

  const size_t max_bytes_;
  size_t bytes_ = 0;         // size of frames_ and overtaking_
  size_t large_frames_ = 0;  // in frames_
  size_t cut_bytes_ = 0;     // of the first of frames_
  bool overtook_ = false;    // the latest message came from overtaking_
  std::deque<EncodedFrame> control_;
  std::deque<EncodedFrame> frames_, overtaking_;
};

}  // namespace decentd
