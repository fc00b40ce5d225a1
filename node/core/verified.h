// Verified<T> proves by its type that a message was checked. Only the codec's Verifier creates it,
// and the core accepts nothing else. Cheap to copy, because copies share the immutable value and
// bytes.
#pragma once

#include <memory>
#include <utility>

#include "node/core/message.h"

namespace decentd {

template <class T>
class Verified {
 public:
  const T& operator*() const { return *value_; }
  const T* operator->() const { return value_.get(); }
  const std::shared_ptr<const T>& shared() const { return value_; }
  // The author's index. Undefined for a Query, which a client signs.
  NodeIndex author() const { return NodeIndex{static_cast<uint16_t>(envelope_->author)}; }
  const std::shared_ptr<const Envelope>& envelope() const { return envelope_; }
  const Digest& body_digest() const { return body_digest_; }  // SHA-256 of the signed body

 private:
  friend class Verifier;
  Verified(std::shared_ptr<const T> value, std::shared_ptr<const Envelope> envelope,
           const Digest& body_digest)
      : value_(std::move(value)), envelope_(std::move(envelope)), body_digest_(body_digest) {}

  std::shared_ptr<const T> value_;
  std::shared_ptr<const Envelope> envelope_;
  Digest body_digest_;
};

// The key has signed it for this round. The round checks whether this key has asked.
class VerifiedCancellation {
 public:
  const RoundId& round() const { return round_; }
  const Cancellation& operator*() const { return value_; }

 private:
  friend class Verifier;
  VerifiedCancellation(RoundId round, Cancellation value)
      : round_(round), value_(std::move(value)) {}
  RoundId round_;
  Cancellation value_;
};

// q Votes by distinct authors. Each contains an Echo of `digest` for `slot`.
class VerifiedCertificate {
 public:
  const RoundId& round() const { return round_; }
  const Slot& slot() const { return slot_; }
  const Digest& digest() const { return digest_; }
  const std::vector<Verified<Votes>>& votes() const { return votes_; }

 private:
  friend class Verifier;
  VerifiedCertificate(RoundId round, Slot slot, Digest digest, std::vector<Verified<Votes>> votes)
      : round_(round), slot_(slot), digest_(digest), votes_(std::move(votes)) {}
  RoundId round_;
  Slot slot_;
  Digest digest_;
  std::vector<Verified<Votes>> votes_;
};

}  // namespace decentd
