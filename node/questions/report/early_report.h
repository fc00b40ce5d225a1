// The object "decent" for a client whose wait ends before its round. It has the fields of a failed
// round, with `certificate: false` and no signers. Pure, thread-safe.
#pragma once

#include "node/proof/round_so_far.h"
#include "node/questions/report/json.h"

namespace decentd {

// A class only because CheckedBundle names it as a friend.
class EarlyReport {
 public:
  static Json Of(const RoundSoFar& round);
};

}  // namespace decentd
