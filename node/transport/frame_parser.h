// Parses the frames of peers with limited memory.
#pragma once

#include <grpcpp/support/byte_buffer.h>

#include "absl/status/statusor.h"
#include "decentd/peer/v1/peer.pb.h"

namespace decentd {

// The message of an error describes the frame, as in "a frame of 5000000 bytes; ...".
absl::StatusOr<peer::v1::Frame> ParseFrame(grpc::ByteBuffer& message);

}  // namespace decentd
