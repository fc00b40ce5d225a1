// The roster of a plan with everybody's keys. Immutable.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "crypto/ed25519_signer.h"
#include "node/core/message.h"
#include "node/core/roster.h"
#include "tests/sim/counting_signatures.h"
#include "tests/sim/plan.h"

namespace decentd::sim {

// The unix time at which a world begins.
inline constexpr int64_t kEpochMs = 1'700'000'000'000;

class Cluster {
 public:
  // Null: nothing is counted. What is counted for outlives the cluster.
  explicit Cluster(const Plan& plan, SignatureCounts* counts = nullptr);
  // Has the roster of this node's twin.
  Cluster(const Plan& plan, NodeIndex only_voter) : Cluster(plan) {
    roster_ = std::make_unique<const Roster>(roster_->Twin(only_voter));
  }
  // The nodes make stand-in signatures for the keys of this roster.
  explicit Cluster(const Roster& roster);

  const Roster& roster() const { return *roster_; }
  const SignatureScheme& scheme() const { return *scheme_; }
  const Signer& signer(NodeIndex node) const { return *signers_[node.value]; }
  const Signer& client() const { return *client_; }
  int n() const { return roster_->n(); }

  std::vector<std::string> NamesOf(const std::vector<int>& nodes) const;  // as in Query::members

  // A client's question, signed; `number` makes it differ from others.
  Envelope SignQuery(const std::string& question, uint64_t number, int64_t expiry_unix_ms,
                     const Question& options = {}) const;

 private:
  std::unique_ptr<const SignatureScheme> counting_;
  const SignatureScheme* scheme_;
  std::vector<std::unique_ptr<Signer>> signers_;
  std::unique_ptr<Signer> client_;
  std::unique_ptr<const Roster> roster_;
};

std::unique_ptr<Ed25519Identity> IdentityOf(uint64_t number);

inline NodeIndex Index(int node) { return NodeIndex{static_cast<uint16_t>(node)}; }

}  // namespace decentd::sim
