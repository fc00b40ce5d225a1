// The nodes of one operator, and the questions that must stay on one of them (SPEC.md, section 7).
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "crypto/signer.h"
#include "node/core/message.h"
#include "node/core/roster.h"
#include "node/questions/asking/choice.h"

namespace decentd {

struct OwnNodes {
  PublicKey self{};
  std::vector<PublicKey> peers{};  // peers.own

  bool Has(const PublicKey& key) const;
  // Whether the roster has a node of another operator.
  bool IsShared(const Roster& roster) const;
  // Whether the roster is shared, and this node is the query's only member.
  bool NeedsLocal(const Roster& roster, const Query& query) const;
  // PERMISSION_DENIED if other operators would read a question whose only member is an own node.
  absl::Status Check(const Roster& roster, const Query& query) const;
  // INVALID_ARGUMENT if a word is the name of another operator's member, but also fits the model of
  // an own node. A newcomer could otherwise attract private questions with its name.
  absl::Status CheckNames(const Roster& roster, const Choice& choice) const;
};

// Proves to a client that an API belongs to a roster's node. The value is hexadecimal.
std::string SignChallenge(const Signer& node, const Digest& challenge);
bool IsSignedChallenge(std::string_view value, const PublicKey& node, const Digest& challenge);

}  // namespace decentd
