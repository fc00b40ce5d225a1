// Reads a round that this node has decided itself, without encoding and verifying its proof.
#pragma once

#include "node/core/round.h"
#include "node/proof/disposition.h"

namespace decentd {

// A class only so that it can give the round the form of a proof, which never leaves it.
class OwnRound {
 public:
  // Equal to the disposition of the round's proof. REQUIRES: the round has finished.
  static Disposition DispositionOf(const Round& round);
};

}  // namespace decentd
