// The values of a deletion, between decentctl, the API and the node (SPEC.md, "Deletion").
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/ids.h"

namespace decentd {

// All that a node needs for a tombstone, even if it lacks the round.
struct RoundToDelete {
  Digest cluster_id{};
  RoundId round{};
  int64_t expiry_unix_ms = 0;
  bool local = false;
};

// A user's description of the rounds. Invariant: exactly one of both is set.
struct DeletionWish {
  std::vector<std::string> ids{};  // or their beginnings; each means its whole conversation
  std::string containing{};
};

// A round with the facts that a person needs for the decision.
struct SelectedRound : RoundToDelete {
  int64_t started_unix_ms = 0;
  std::string question{};  // cut for display
  uint32_t turn = 0;
  bool is_check = false;
  bool must_end_first = false;  // it is open, and leaving it would be a fault in a shared council
  bool has_evidence = false;    // which can quote an answer, and stays
  bool is_row = false;          // of a table
  Digest messages{};            // as ConversationDigests::asked
  std::vector<std::string> models{};  // of the asked members
};

// One node's rounds for a DeletionWish.
struct Selection {
  std::vector<SelectedRound> rounds{};
  std::vector<RoundId> named{};               // by the ids
  std::vector<RoundToDelete> without_text{};  // of these: abandoned, discarded or deleted here
  uint64_t similar = 0;                       // other rounds that begin with the same question
};

// Called on any thread. They can wait for the disk and for peers.
struct DeletionActions {
  std::function<absl::StatusOr<Selection>(const DeletionWish&)> select{};
  // Returns when the tombstones are durable. FAILED_PRECONDITION if a round must end first.
  std::function<absl::Status(const std::vector<RoundToDelete>&)> remove{};
  // Returns when the database's files lack all deleted rounds.
  std::function<absl::Status()> purge{};
  // Deletes a round that this node has signed, at its own peers and then here. NOT_FOUND if none of
  // them has it, and PERMISSION_DENIED if another key has signed it.
  std::function<absl::Status(const RoundId&)> remove_signed{};
  // The rounds of the same request, such as both passes of a merge. This round comes last.
  std::function<absl::StatusOr<std::vector<RoundId>>(const RoundId&)> passes_of{};
};

}  // namespace decentd
