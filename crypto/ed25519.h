// Ed25519 (RFC 8032) over raw bytes. Only this folder and its tests use this header. Other code
// signs and verifies with crypto/signer.h, which separates the message kinds and clusters.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "crypto/secret_bytes.h"
#include "crypto/signer.h"

namespace decentd {

// Move-only. Const members are thread-safe.
class Ed25519Key {
 public:
  static constexpr size_t kSeedSize = 32;
  static constexpr size_t kSignatureSize = 64;

  static Ed25519Key Generate();
  static Ed25519Key FromSeed(std::span<const uint8_t, kSeedSize> seed);

  const PublicKey& public_key() const { return public_key_; }
  // The secret key of RFC 8032. Valid as long as this object.
  std::span<const uint8_t, kSeedSize> seed() const;
  std::string SignRaw(std::string_view message) const;

 private:
  Ed25519Key();
  SecretBytes secret_;  // libsodium's format: the seed, then the public key
  PublicKey public_key_;
};

// True if the signature is valid according to SPEC.md, section 2.
bool Ed25519VerifyRaw(const PublicKey& key, std::string_view message, std::string_view signature);

}  // namespace decentd
