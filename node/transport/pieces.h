// Cuts large frames into pieces, and joins them again (SPEC.md, section 10).
#pragma once

#include <grpcpp/support/slice.h>

#include <cstddef>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "decentd/peer/v1/peer.pb.h"

namespace decentd {

// A link of 20 kbit/s delivers a piece before it counts as silent.
inline constexpr size_t kPieceBytes = 16 * 1024;

// The piece of an encoded frame that begins at `offset`.
peer::v1::Frame PieceOf(const grpc::Slice& encoded, size_t offset);

// Holds at most one frame. Not thread-safe.
class PieceAssembly {
 public:
  // Returns the whole frame after its last piece. Errors are worded as those of ParseFrame.
  absl::StatusOr<std::optional<peer::v1::Frame>> Add(const peer::v1::Piece& piece);

 private:
  std::string bytes_;
  size_t total_ = 0;
};

}  // namespace decentd
