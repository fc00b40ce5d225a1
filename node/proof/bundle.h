// A bundle is the proof of a round in bytes, which anyone can verify offline (SPEC.md, section
// 9). Each bundle has exactly one encoding, which ends with the SHA-256 of all bytes before.
// Thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/message.h"
#include "node/core/roster.h"
#include "node/core/verified.h"

namespace decentd {

// A slot that was decided with 1.
struct BundleSlot {
  Slot slot;
  std::shared_ptr<const Envelope> proposal;
  std::vector<std::shared_ptr<const Envelope>> certificate;  // q Votes envelopes
};

struct Bundle {
  std::string roster;  // canonical bytes
  std::shared_ptr<const Envelope> query;
  std::vector<BundleSlot> slots;                           // ascending: answers, then sheets
  std::vector<std::shared_ptr<const Envelope>> decisions;  // ascending by author, equal verdicts
};

// Stores each envelope once. Certificates refer to envelopes by index. The order of votes in a
// certificate and of decisions does not matter. The slots keep their order. REQUIRES: all pointers
// are set, all signatures have 64 bytes, and all lists are within the limits.
std::string EncodeBundle(const Bundle& bundle);
// INVALID_ARGUMENT names the byte offset and the expected content. Accepts only bytes that
// EncodeBundle creates: the result is encoded again and compared. VerifyBundle checks the
// envelopes.
absl::StatusOr<Bundle> DecodeBundle(std::string_view bytes);

// The size of the bundle with which the bytes begin, if another one follows it. Otherwise their
// whole size. Only DecodeBundle checks the bytes.
size_t FirstBundleSize(std::string_view bytes);

}  // namespace decentd
