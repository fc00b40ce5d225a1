// The offline verifier. decentctl, nodes that fetch records, and tests use it. Thread-safe.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "node/core/aggregate.h"
#include "node/core/message.h"
#include "node/core/reply.h"
#include "node/core/roster.h"
#include "node/core/verdict.h"
#include "node/core/verified.h"

namespace decentd {

// A passed check. The detail is for people, for example "12 slot certificates of 3 signatures
// each".
struct Check {
  std::string name;  // stable: "encoding", "roster", "query_signature", ...
  std::string detail;
};

// A bundle that passed all checks. Only the functions below create it.
class CheckedBundle {
 public:
  Roster roster;               // with the panels of this round
  bool authenticated = false;  // the caller trusts the roster
  RoundId round;
  Query query;
  // Of set A, with Abstains, ascending. If the query has candidates, these.
  std::vector<std::pair<NodeIndex, Propose>> answers;
  std::vector<std::pair<NodeIndex, Propose>> sheets;   // of set S, with Abstains, ascending
  std::vector<Verified<Decision>> decisions;           // all have the same verdict
  Verdict verdict;
  std::optional<AggregateInput> input;       // of the aggregation; empty unless decided
  std::optional<AggregateResult> aggregate;  // computed by the verifier
  std::optional<CouncilReply> reply;         // if the verdict signs it
  std::string bytes;
  std::vector<Check> checks;

 private:
  explicit CheckedBundle(Roster r) : roster(std::move(r)) {}
  friend class EarlyReport;  // prints an open round in this form, and never passes the value on
  friend class OwnRound;     // reads a node's certified round in this form, with the same promise
  friend class BundleReader;
};

// Runs the checks encoding, roster, query_signature, proposals, certificates, decisions,
// answer_set, sheet_set, sheets, verdict and aggregate, in this order. The first failure returns
// INVALID_ARGUMENT with the message "check: detail". If `trusted` is null, `authenticated` is
// false. `decisions_needed`: f+1 proves that the result is final, q is the round's certificate. 0
// means q. Rejects the proof of a local round, so a result proves a decision of the council.
absl::StatusOr<CheckedBundle> VerifyBundle(std::string_view bytes, const Roster* trusted,
                                           int decisions_needed = 0,
                                           const SignatureScheme& scheme = Ed25519Scheme());

// Also accepts the proof of a local round, which only its member has signed. The result then has
// `query.local`, and proves nothing about other nodes or about its roster.
absl::StatusOr<CheckedBundle> VerifyBundleOrLocal(std::string_view bytes, const Roster* trusted,
                                                  const SignatureScheme& scheme = Ed25519Scheme());

}  // namespace decentd
