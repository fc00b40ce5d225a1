// The rounds that `rounds delete` removes, united over the operator's nodes on this machine.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/council/deletion.h"
#include "node/questions/client/operator_client.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

// A running node of the operator.
struct OwnNode {
  OperatorClient client;
  NodeStatus status;
  std::string folder;
};

// UNAVAILABLE if one of them is stopped. FAILED_PRECONDITION if the council has none here.
absl::StatusOr<std::vector<OwnNode>> ConnectToOwnNodes(const OnlineOptions& options,
                                                       const Roster* trusted);

struct DeletionPlan {
  // A node that has a named round comes late, so that a repetition still finds the conversation.
  std::vector<OwnNode> nodes;
  std::vector<SelectedRound> rounds{};  // oldest first
  std::vector<RoundToDelete> without_text{};
  uint64_t similar = 0;  // as in Selection

  // Returns when the files of all nodes lack the rounds.
  absl::Status Execute() const;
};

// Changes nothing. NOT_FOUND if no node knows an id, and INVALID_ARGUMENT if it fits several
// rounds.
absl::StatusOr<DeletionPlan> PlanDeletion(std::vector<OwnNode> nodes, const DeletionWish& wish);

}  // namespace decentd
