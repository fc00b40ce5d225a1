// A receipt is the short proof of a round: its verdict with the signatures of f + 1 nodes, of which
// at least one is honest (SPEC.md, section 9). Pure, thread-safe.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/proof/verify.h"

namespace decentd {

inline constexpr std::string_view kReceiptMark = "decentd receipt";

// Not verified. An empty attachment is absent.
struct Receipt {
  std::string bytes{};
  std::string roster{};    // canonical bytes
  std::string query{};     // body of the Query
  std::string winner{};    // body of the winning Propose
  std::string delivery{};  // the CouncilReply, if the verdict signs it
};

struct CheckedReceipt {
  Roster roster;
  bool authenticated = false;  // the caller trusts the roster
  RoundId round{};
  Verdict verdict{};
  std::vector<NodeIndex> signers{};
  // As far as the attachments show them:
  std::optional<Query> query{};
  // If the verdict signs the reply: only from this attachment, and empty if calls are withheld.
  std::optional<Answer> winner{};
  std::optional<Withheld> withheld{};  // known only from a signed reply
  std::optional<size_t> candidate{};   // the winner's position among the candidates of the query
  std::vector<Check> checks{};
  // A judge's sheet is missing, and the guard can have allowed this. Only the bundle shows whether
  // the judge was over its budget, which holds the calls although the signed reply delivers them.
  bool may_be_held = false;
};

// With all attachments that the round has, except a signed reply whose calls are held.
Receipt MakeReceipt(const CheckedBundle& bundle);

// Runs the checks encoding, roster and decisions, then query, winner and delivery if their parts
// are attached. The first failure returns INVALID_ARGUMENT with the message "check: detail". If
// `trusted` is null, the attached roster is used.
absl::StatusOr<CheckedReceipt> VerifyReceipt(const Receipt& receipt, const Roster* trusted);

}  // namespace decentd
