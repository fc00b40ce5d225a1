// Authenticates links with the Ed25519 identities of the roster, without a certificate authority
// (SPEC.md, section 10). Some TLS libraries do not support Ed25519 keys. At each start, a node
// therefore creates a P-256 key and a certificate (leaf) for it, and signs the leaf with its
// identity. Both stay in memory. Peers build the trust anchor from the identity's public key.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "crypto/ed25519_signer.h"
#include "crypto/signer.h"

namespace decentd {

// The DNS name in every leaf. It identifies no node. Dialling nodes override the target name with
// it.
inline constexpr char kTlsName[] = "peer.decentd.invalid";

struct TlsIdentity {
  std::string private_key_pem;  // a temporary P-256 key; never written to disk
  // Signed by the identity. Valid from 1970 to 9999, so that a wrong clock cannot cut links.
  std::string certificate_pem;
};

// INTERNAL if OpenSSL fails.
absl::StatusOr<TlsIdentity> MakeTlsIdentity(const Ed25519Identity& identity);

// Returns a certificate authority that accepts only leaves of this identity. The text is always the
// same for the same key. The certificate's own signature is invalid, because TLS does not check it
// for trust anchors. INVALID_ARGUMENT if OpenSSL rejects the key.
absl::StatusOr<std::string> TrustAnchorPem(const PublicKey& key);

// Returns the candidate whose identity signed this leaf. Names in the certificate are ignored.
// INVALID_ARGUMENT if the text is not a certificate, UNAUTHENTICATED if no candidate signed it. The
// caller must verify that the peer owns the leaf's private key; TLS does this.
absl::StatusOr<PublicKey> IdentifyLeaf(std::string_view leaf_pem,
                                       std::span<const PublicKey> candidates);

}  // namespace decentd
