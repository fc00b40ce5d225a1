// Identifies the peer of an accepted connection by the identity key that signed its TLS
// certificate.
#pragma once

#include <grpcpp/security/auth_metadata_processor.h>
#include <grpcpp/security/credentials.h>

#include <vector>

#include "absl/status/statusor.h"
#include "crypto/signer.h"

namespace decentd {

// The identity keys of all active rosters. Peers with these keys may connect. Thread-safe.
class PeerKeys {
 public:
  virtual ~PeerKeys() = default;
  virtual std::vector<PublicKey> Keys() const = 0;
};

// Runs once for each connection, before its first call, and stores the result in the connection's
// properties. Unknown peers are rejected later by the service, which knows their address. Names in
// certificates are ignored.
class PeerAuthenticator final : public grpc::AuthMetadataProcessor {
 public:
  explicit PeerAuthenticator(const PeerKeys& keys) : keys_(keys) {}

  bool IsBlocking() const override { return false; }
  grpc::Status Process(const InputMetadata&, grpc::AuthContext* context, OutputMetadata*,
                       OutputMetadata*) override;

  // Returns the result of Process. UNAUTHENTICATED, with the reason, for an unknown peer.
  // UNAVAILABLE if no roster was active.
  static absl::StatusOr<PublicKey> KeyOf(const grpc::AuthContext& context);

 private:
  const PeerKeys& keys_;
};

}  // namespace decentd
