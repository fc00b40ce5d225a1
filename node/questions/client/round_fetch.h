// Follows a round at nodes that are not trusted, until a proof is verified locally.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <variant>

#include "absl/status/statusor.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "node/proof/verify.h"
#include "node/questions/client/council_client.h"

namespace decentd {

struct FetchedBundle {
  CheckedBundle bundle;
  std::string from;  // the node's address
};

struct FetchFailure {
  enum class Kind {
    kInvalidProof, kNotThere, kGivenUp, kRefused, kTimedOut, kUnreachable, kCancelled, kObstacle,
    kKeyRejected  // by all nodes, after the submission
  };
  Kind kind = Kind::kNotThere;
  absl::Status status;  // lists each node and its problem
  std::string node{};  // the address of a node that lacks a quorum
};

// Asks the nodes in turn, beginning with `first`, for the round's bundle, and verifies it. If a bundle is
// invalid, `on_invalid` is called, and the node is added to `distrusted` and not asked again.
std::variant<FetchedBundle, FetchFailure> FetchChecked(
    const CouncilClients& clients, size_t first, const RoundId& round, const Roster* trusted,
    std::set<size_t>& distrusted, const std::function<void(const std::string&)>& on_invalid);

// Called on the asking thread. Texts can come from nodes, and are not safe to print.
struct AskProgress {
  // Without `taken`, a node may have the question, but has not replied in time.
  std::function<void(bool taken)> on_submitted = [](bool) {};
  std::function<void(const RoundEvent&)> on_event = [](const RoundEvent&) {};
  std::function<void(const std::string&)> on_note = [](const std::string&) {};
  // A node has accepted the question with a warning: for example, it cannot enforce a budget.
  std::function<void(const std::string&)> on_warning = [](const std::string&) {};
  std::function<void()> on_restart = [] {};  // the events start again, from another node
  // If set, it receives the watched node's status every 2 s, and if members are missing at the end.
  std::function<void(const NodeStatus&)> on_status{};
  // If set, it receives all drafts of the watched node after each change.
  std::function<void(const ShownDrafts&)> on_drafts{};
  // Polled as in HttpCall. No further node then gets the question, but its round continues.
  std::function<bool()> cancelled = [] { return false; };
  bool needs_quorum = false;  // without one, the nodes reject the question
  absl::Duration wait_for_quorum = absl::Seconds(6);  // then kRefused, with the status ABORTED
  bool needs_proof = false;  // of a failure too, so the client waits for slow members
};

struct AskedWith {
  const Envelope& query;
  bool taken;       // a node has accepted it
  bool may_resend;  // each of the nodes may read it
};

// Watches the round until a node has a valid proof. If a node disconnects, abandons the round or sends an
// invalid proof, the next node is watched. If a node does not know the round, the query is submitted to it
// again. kGivenUp if all nodes have abandoned the round; kRefused if no node has accepted the query and
// all reject it now.
std::variant<FetchedBundle, FetchFailure> WatchToProof(const CouncilClients& clients,
                                                       const RoundId& round, const AskedWith& asked,
                                                       const Roster* trusted, absl::Time deadline,
                                                       const AskProgress& progress);

// Finds a round by its id, or by at least the first 4 digits. INVALID_ARGUMENT if several rounds match,
// NOT_FOUND, UNAVAILABLE, or the error with which the nodes reject the request.
absl::StatusOr<RoundId> FindRound(const CouncilClients& clients, const std::string& id);

}  // namespace decentd
