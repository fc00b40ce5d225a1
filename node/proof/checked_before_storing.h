// The signature scheme for reading a node's own records.
#pragma once

#include <string_view>

#include "crypto/signer.h"

namespace decentd {

// Accepts each signature. The node verified each record before it stored it, and the store has
// checksums. Use it only for lists and sums, which clients take as this node's word anyway.
class CheckedBeforeStoring final : public SignatureScheme {
 public:
  bool Verify(const PublicKey& /*key*/, std::string_view /*kind*/, const Digest& /*cluster_id*/,
              std::string_view /*body*/, std::string_view /*signature*/) const override {
    return true;
  }
};

}  // namespace decentd
