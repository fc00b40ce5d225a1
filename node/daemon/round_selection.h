// Finds the rounds that a deletion means, among those of all rosters and the local ones. Only reads
// the store. Thread-safe.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "node/council/deletion.h"
#include "node/questions/asking/own_nodes.h"
#include "storage/store.h"

namespace decentd {

// Equal for the rounds of one API key, and for all that a client has signed itself.
using KeysOfRounds = std::map<RoundId, PublicKey>;

struct SelectionSources {
  Store& store;
  OwnNodes own_nodes;
  // For rounds of one signer. Only the node that has signed a round knows its key.
  std::function<absl::StatusOr<KeysOfRounds>(const PublicKey& signer, const std::vector<RoundId>&)>
      keys_of;
};

// An id that the node does not know selects nothing. DATA_LOSS if a proof is damaged.
absl::StatusOr<Selection> SelectRounds(const SelectionSources& sources, const DeletionWish& wish);

// As DeletionActions::passes_of.
absl::StatusOr<std::vector<RoundId>> PassesOfRound(const SelectionSources& sources,
                                                   const RoundId& round);

}  // namespace decentd
