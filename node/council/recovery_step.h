// The result of one request of `decentctl rounds recover`. A step takes seconds, so that the
// operator sees progress and can interrupt. The node keeps no state between the steps.
#pragma once

#include <cstdint>
#include <string>

namespace decentd {

struct RecoveryStep {
  uint64_t recovered = 0;   // verified and stored; retention can discard them again
  uint64_t rejected = 0;    // proofs that are invalid, or of a roster that the node cannot trust
  std::string rejection{};  // the reason for the last of these
  std::string cursor{};     // for the next step with this peer; empty at the end of its list
};

}  // namespace decentd
