// The error for a proof whose roster is not the trusted one. After each change of the roster, this
// happens to valid proofs, so the error names the remedy.
#pragma once

#include <string>
#include <string_view>

#include "crypto/digest.h"
#include "node/base/text/text.h"

namespace decentd {

inline constexpr std::string_view kPassEarlierRoster =
    "If it belongs to an earlier roster of your council, pass that file with --roster. Members "
    "keep such files in the folder roster.yaml.earlier. A proof of another council needs that "
    "council's roster";

// `kind`: "bundle" or "receipt".
inline std::string OtherRosterOfProof(std::string_view kind, const Digest& of_proof,
                                      const Digest& trusted) {
  return Concat("the ", kind, " is of cluster ", of_proof.Hex(),
                ", the trusted roster is of cluster ", trusted.Hex(), ". ", kPassEarlierRoster);
}

}  // namespace decentd
