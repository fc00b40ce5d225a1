// Decodes messages and checks limits, author, role and signature. Only this class creates
// Verified<T>. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "crypto/signer.h"
#include "node/core/fault.h"
#include "node/core/roster.h"
#include "node/core/verified.h"

namespace decentd {

using AnyVerified = std::variant<Verified<Query>, Verified<Sponsor>, Verified<Propose>,
                                 Verified<Votes>, Verified<Decision>, Verified<Heartbeat>>;

class Verifier {
 public:
  // The cache remembers valid envelopes, so a repeated envelope costs one hash and returns the same
  // shared value. It keeps at least half and at most all of `cache_entries`, within
  // limits::kMaxVerifierCacheBytes. The roster must outlive the verifier.
  Verifier(const Roster& roster, const SignatureScheme& scheme, size_t cache_entries = 1 << 14);
  ~Verifier();

  // Checks size, author, signature, body and role, in this order. A query's body is checked before
  // its signature, because the body contains the key.
  std::variant<AnyVerified, FaultKind> Verify(Envelope envelope) const;

  // For a statement that this node has just signed. Decodes it without checking the signature.
  // REQUIRES: made by SignStatement with this roster.
  AnyVerified TrustOwn(Envelope envelope) const;

  // A certificate of a slot consists of exactly quorum() Votes by distinct authors of this round.
  // Each must contain an Echo of the digest.
  std::variant<VerifiedCertificate, FaultKind> VerifyCertificate(const RoundId& round,
                                                                 const Slot& slot,
                                                                 const Digest& digest,
                                                                 std::vector<Envelope> votes) const;

  // Does the same with verified votes. Returns no value if they are not a certificate.
  std::optional<VerifiedCertificate> AssembleCertificate(const RoundId& round, const Slot& slot,
                                                         const Digest& digest,
                                                         std::vector<Verified<Votes>> votes) const;

  // No value for a wrong signature, and under a roster without cancellations.
  std::optional<VerifiedCancellation> VerifyCancellation(const RoundId& round,
                                                         const Cancellation& cancellation) const;

  uint64_t signatures_verified() const { return signatures_verified_.load(); }
  const Roster& roster() const { return roster_; }
  const SignatureScheme& scheme() const { return scheme_; }

 private:
  class Cache;

  std::optional<FaultKind> CheckShape(const Envelope& envelope) const;
  std::variant<AnyVerified, FaultKind> Decode(std::shared_ptr<const Envelope> envelope,
                                              const Digest& body_digest) const;
  bool IsSigned(const PublicKey& key, const Envelope& envelope) const;

  const Roster& roster_;
  const SignatureScheme& scheme_;
  std::unique_ptr<Cache> cache_;
  mutable std::atomic<uint64_t> signatures_verified_{0};
};

}  // namespace decentd
