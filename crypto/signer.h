// Signatures of nodes and clients. Each signature covers the message kind and the cluster
// (SPEC.md, section 2).
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/digest.h"

namespace decentd {

struct PublicKey {
  static constexpr size_t kSize = 32;
  std::array<uint8_t, kSize> bytes{};
  friend auto operator<=>(const PublicKey&, const PublicKey&) = default;
  std::string_view View() const { return {reinterpret_cast<const char*>(bytes.data()), kSize}; }
  std::string Hex() const;
  static std::optional<PublicKey> FromBytes(std::string_view raw);
  static std::optional<PublicKey> FromHex(std::string_view hex);
};

// The signed bytes: "decentd/v1/" kind 0x00 cluster_id body. `kind` is the lower-case name of the
// message, for example "votes".
std::string SignedBytes(std::string_view kind, const Digest& cluster_id, std::string_view body);

// Owns a secret key, which the destructor wipes. Thread-safe.
class Signer {
 public:
  virtual ~Signer() = default;
  virtual const PublicKey& public_key() const = 0;
  // Returns 64 bytes, which sign SignedBytes(kind, cluster_id, body).
  virtual std::string Sign(std::string_view kind, const Digest& cluster_id,
                           std::string_view body) const = 0;
};

// Verifies signatures. Thread-safe. This is an interface so that long simulations can use a faster
// scheme. The daemon and the tools only use Ed25519Scheme.
class SignatureScheme {
 public:
  virtual ~SignatureScheme() = default;
  virtual bool Verify(const PublicKey& key, std::string_view kind, const Digest& cluster_id,
                      std::string_view body, std::string_view signature) const = 0;
};

const SignatureScheme& Ed25519Scheme();
// The same for a daemon. It remembers the latest valid signatures, so that verifying one again
// costs a hash.
const SignatureScheme& RememberingEd25519Scheme();

}  // namespace decentd
